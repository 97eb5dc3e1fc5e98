/** Builds the function from options to a `Protocol` that a module of `impl` exports by default. */
import { optionsOf, type Schema as S } from "./codec.ts";
import { type Boot, type Core, type Output, output, type Protocol, type Types } from "./core.ts";

export interface Definition<Options, T extends Types, C> extends Omit<Protocol<T>, "start"> {
  readonly options: S.Schema<Options>;
  readonly defaults: Options;
  /** Set it if a node that has forgotten its state must not take part again. */
  readonly isCrashStop?: true;
  /** Builds a node. Its method `begin`, if it has one, gives the first output. */
  readonly core: (boot: Boot<T>, options: Options) => C & { begin?(): Output<T> };
}

export const define =
  <Options extends object, T extends Types, C extends Core<T>>(
    definition: Definition<Options, T, C>,
  ) =>
  (given: Partial<Options> = {}): Protocol<T, C> => {
    const { name, codecs, links, defaults, isCrashStop } = definition;
    const options = optionsOf(name, definition.options, defaults, given);
    const start = (boot: Boot<T>) => {
      if (isCrashStop && boot.incarnation > 1)
        throw new Error(`${name} keeps no records, so node ${boot.self} cannot restart`);
      const core = definition.core(boot, options);
      return { core, output: core.begin?.() ?? output<T>() };
    };
    return { name, codecs, links, start };
  };

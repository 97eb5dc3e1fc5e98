/** Replaces functions of the platform inside hosts, and leaves them unchanged for all other code. */
import { currentIncarnation } from "./context.ts";
import type { Incarnation } from "./run.ts";

/** The original of a patched function. */
export type Real = (...args: unknown[]) => unknown;

const ORDINARY = { writable: true, enumerable: true, configurable: true };

const replaced = new WeakSet<object>();

/** Whether a function is an original, which hosts bypass the simulator by calling. */
export const wasPatched = (real: Function): boolean => replaced.has(real);

/** Collects the changes to globals and built-ins, so that the end of a search can undo them. */
export class Patches {
  readonly #undo: (() => void)[] = [];

  /** Registers more work for `restore`. */
  add(undo: () => void): void {
    this.#undo.push(undo);
  }

  /** Sets a property, whether it was a value, an accessor, inherited or missing. */
  set(target: object, key: PropertyKey, value: unknown): void {
    const own = Object.getOwnPropertyDescriptor(target, key);
    if (typeof own?.value === "function") replaced.add(own.value);
    const enumerable = own?.enumerable ?? false;
    const configurable = own?.configurable ?? true;
    Object.defineProperty(target, key, { value, writable: true, enumerable, configurable });
    this.add(() => {
      if (own === undefined) Reflect.deleteProperty(target, key);
      else Object.defineProperty(target, key, own);
    });
  }

  /** Sets an accessor, in the same way. */
  accessor(target: object, key: PropertyKey, accessor: PropertyDescriptor): void {
    this.set(target, key, undefined);
    Object.defineProperty(target, key, accessor);
  }

  /** Like `method`, but `wrapped` also receives the original, bound to the receiver of the call. */
  // oxlint-disable-next-line no-unnecessary-type-parameters
  wrap<Args extends unknown[]>(
    target: object,
    key: PropertyKey,
    wrapped: (incarnation: Incarnation, real: Real, ...args: Args) => unknown,
  ): void {
    const real: Real = Reflect.get(target, key);
    this.method(target, key, function (this: unknown, incarnation, ...args: Args) {
      return wrapped.call(this, incarnation, real.bind(this), ...args);
    });
  }

  /**
   * Replaces a method by one that calls `simulated` in a host, and the original elsewhere. The
   * original's own properties, such as `promisify.custom`, are copied.
   */
  // oxlint-disable-next-line no-unnecessary-type-parameters
  method<Args extends unknown[]>(
    target: object,
    key: PropertyKey,
    simulated: (incarnation: Incarnation, ...args: Args) => unknown,
  ): void {
    const real: (...args: Args) => unknown = Reflect.get(target, key);
    const patched = function (this: unknown, ...args: Args): unknown {
      const incarnation = currentIncarnation();
      return incarnation === null
        ? Reflect.apply(real, this, args)
        : simulated.call(this, incarnation, ...args);
    };
    for (const own of Reflect.ownKeys(real)) {
      if (own === "prototype" || own === "arguments" || own === "caller") continue;
      const descriptor = Object.getOwnPropertyDescriptor(real, own);
      Object.defineProperty(patched, own, { ...descriptor, configurable: true });
    }
    this.set(target, key, patched);
  }

  /** Refuses, in hosts, those of the named methods that this version of Node has. */
  refuseCalls(target: object, names: readonly string[], message: string): void {
    for (const name of names)
      if (name in target) this.method(target, name, (incarnation) => incarnation.refuse(message));
  }

  /**
   * Refuses, in hosts, the creation of an instance, even through a reference that was taken before
   * the search: the first assignment to one of its fields reaches a setter on the prototype.
   * With `exact`, instances of subclasses are spared.
   */
  refuseInstances(prototype: object, field: string, message: string, { exact = false } = {}): void {
    const inherited: unknown = Reflect.get(prototype, field);
    this.accessor(prototype, field, {
      get: () => inherited,
      set(this: object, value: unknown) {
        const isSpared = exact && Object.getPrototypeOf(this) !== prototype;
        if (!isSpared) currentIncarnation()?.refuse(message);
        Object.defineProperty(this, field, { value, ...ORDINARY });
      },
    });
  }

  restore(): void {
    for (const undo of this.#undo.splice(0).toReversed()) undo();
  }
}

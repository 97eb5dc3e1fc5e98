/**
 * Patches Node's globals and built-in functions, so that the code of a simulated host gets
 * simulated behaviour, while all other code still gets the original.
 */
import { currentIncarnation } from "./context.ts";
import type { Incarnation } from "./interfaces.ts";
import type { RefusalReason } from "./refusal-reason.ts";

/** The original of a patched function. */
export type Real = (...args: unknown[]) => unknown;

const ORDINARY_FIELD = { writable: true, enumerable: true, configurable: true };

const replaced = new WeakSet<object>();

/**
 * Whether a patch has replaced this function. A host that still calls it, through a reference from
 * before the search, bypasses the simulator.
 */
export const wasPatched = (real: Function): boolean => replaced.has(real);

/** Collects the changes to globals and built-ins, so that the end of a search can undo them. */
export class Patches {
  readonly #undo: (() => void)[] = [];

  /** Registers a function that `restore` calls. The function that is added last is called first. */
  add(undo: () => void): void {
    this.#undo.push(undo);
  }

  /** Sets a property until `restore`, whether it was a value, an accessor, inherited or missing. */
  set(target: object, key: PropertyKey, value: unknown): void {
    const original = Object.getOwnPropertyDescriptor(target, key);
    if (typeof original?.value === "function") replaced.add(original.value);

    const enumerable = original?.enumerable ?? false;
    const configurable = original?.configurable ?? true;
    Object.defineProperty(target, key, { value, writable: true, enumerable, configurable });

    this.add(() => {
      if (original === undefined) Reflect.deleteProperty(target, key);
      else Object.defineProperty(target, key, original);
    });
  }

  /** Replaces a property by a getter and setter, or by any other descriptor, until `restore`. */
  accessor(target: object, key: PropertyKey, accessor: PropertyDescriptor): void {
    this.set(target, key, undefined);
    Object.defineProperty(target, key, accessor);
  }

  /**
   * Patches a method so that calls from simulated hosts go to `wrapped`, which also receives the
   * original method, bound to the receiver of the call.
   */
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

    for (const property of Reflect.ownKeys(real)) {
      if (property === "prototype" || property === "arguments" || property === "caller") continue;
      const descriptor = Object.getOwnPropertyDescriptor(real, property);
      Object.defineProperty(patched, property, { ...descriptor, configurable: true });
    }

    this.set(target, key, patched);
  }

  /**
   * Makes a host's call of any named method end the search for `reason`. Missing methods are
   * skipped, since minor releases of Node add some.
   */
  refuseCalls(target: object, names: readonly string[], reason: RefusalReason): void {
    for (const name of names)
      if (name in target) this.method(target, name, (incarnation) => incarnation.refuse(reason));
  }

  /** Calls `check` before a host constructs the exported class `key`, if there is one. */
  beforeConstruction(
    target: object,
    key: string,
    check: (incarnation: Incarnation, ...args: unknown[]) => void,
  ): void {
    if (!(key in target)) return;
    const construct = (real: Function, args: unknown[], newTarget: Function): object => {
      const incarnation = currentIncarnation();
      if (incarnation !== null) check(incarnation, ...args);
      return Reflect.construct(real, args, newTarget);
    };
    this.set(target, key, new Proxy(Reflect.get(target, key), { construct }));
  }

  /**
   * Ends the search for `reason` if a host constructs an instance of a class. This works even if
   * the host got the class before the search: the constructor's assignment to `field` reaches a
   * setter on the prototype. With `exact`, instances of subclasses are allowed.
   */
  refuseInstances(
    prototype: object,
    field: string,
    reason: RefusalReason,
    { exact = false } = {},
  ): void {
    const inherited: unknown = Reflect.get(prototype, field);
    this.accessor(prototype, field, {
      get: () => inherited,
      set(this: object, value: unknown) {
        const isSpared = exact && Object.getPrototypeOf(this) !== prototype;
        if (!isSpared) currentIncarnation()?.refuse(reason);
        Object.defineProperty(this, field, { value, ...ORDINARY_FIELD });
      },
    });
  }

  restore(): void {
    for (const undo of this.#undo.splice(0).toReversed()) undo();
  }
}

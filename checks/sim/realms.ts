/**
 * Supports worlds that are defined in a `vm` context, as all tests of Jest are. The simulator and
 * the modules of `host.import` stay in Node's main realm. While a host runs, the context's globals
 * forward to the patched globals of the main realm, so that each clock and each source of
 * randomness is simulated only once.
 */
import process from "node:process";
import { patchTemporal } from "./builtins/clock.ts";
import { patchLocale } from "./builtins/locale.ts";
import { currentIncarnation } from "./kernel/context.ts";
import type { Patches } from "./kernel/patch.ts";
import { HIDDEN_GLOBALS, NODE_GLOBALS } from "./modules/globals.ts";
import { LANGUAGE_GLOBALS } from "./modules/shared-objects.ts";

/** A JavaScript realm (Node's main context or a `vm` context), represented by its global object. */
export type Realm = typeof globalThis;

/** The realm in which a function was created. */
export const realmOf = (code: Function): Realm =>
  Object.prototype.isPrototypeOf.call(Function.prototype, code)
    ? globalThis
    : code.constructor.constructor("return globalThis")();

const objectPrototypes = new WeakSet<object>([Object.prototype]);

/**
 * Whether a prototype is `Object.prototype`. Each `vm` context has its own, so this also accepts
 * those of the contexts in which worlds were defined, as under Jest.
 */
export const isObjectPrototype = (prototype: object): boolean => objectPrototypes.has(prototype);

/** Forwards the globals of a `vm` context to the main realm, which must be patched already. */
export const patchRealm = (patches: Patches, realm: Realm): void => {
  objectPrototypes.add(realm.Object.prototype);
  shareInstances(patches, realm);
  shareMethods(patches, realm);
  shareProcess(patches, realm);
  patchTemporal(patches, realm);
  patchLocale(patches, realm);
  for (const name of [...NODE_GLOBALS, ...HIDDEN_GLOBALS, "console", "Date", "WeakRef"])
    if (name !== "global") shareGlobal(patches, realm, name);
};

/**
 * Makes `instanceof` work between a `vm` context, such as a Jest test, and Node's main context.
 * Each has its own `Error`, `Map`, `Promise` and so on, which normally reject the other's
 * instances.
 */
const shareInstances = (patches: Patches, realm: Realm): void => {
  for (const name of LANGUAGE_GLOBALS) {
    const inMain = Reflect.get(globalThis, name);
    const inContext = Reflect.get(realm, name);
    if (!inMain?.prototype || !inContext?.prototype || inMain.prototype === inContext.prototype)
      continue;
    acceptInstances(patches, inMain, inContext);
    acceptInstances(patches, inContext, inMain);
  }
};

const acceptInstances = (patches: Patches, builtIn: Function, twin: Function): void => {
  const hasInstance = builtIn[Symbol.hasInstance];
  // Subclasses inherit this `Symbol.hasInstance`, so only the built-in itself accepts the other
  // realm's instances. Otherwise every `Error` from there would be `instanceof MyError`.
  patches.set(builtIn, Symbol.hasInstance, function (this: Function, value: object): boolean {
    if (hasInstance.call(this, value)) return true;
    const isBuiltInItself = this.prototype === builtIn.prototype;
    return isBuiltInItself && Object.prototype.isPrototypeOf.call(twin.prototype, value);
  });
};

/**
 * The standard methods that the simulator patches. They work on the objects of any realm, so a `vm`
 * context can use the main realm's patched methods as they are.
 */
const METHODS: readonly (readonly [owner: (realm: Realm) => object | undefined, ...string[]])[] = [
  [(realm) => realm.Math, "random"],
  [(realm) => realm.Date, "now"],
  [(realm) => realm.Intl.DateTimeFormat.prototype, "format", "formatToParts"],
  [(realm) => realm.Atomics, "wait", "waitAsync"],
  [(realm) => realm.FinalizationRegistry.prototype, "register"],
  [(realm) => Reflect.get(realm, "WebAssembly"), "compile", "compileStreaming"],
  [(realm) => Reflect.get(realm, "WebAssembly"), "instantiate", "instantiateStreaming"],
];

const shareMethods = (patches: Patches, realm: Realm): void => {
  for (const [ownerIn, ...names] of METHODS) {
    const inMain = ownerIn(globalThis);
    const inContext = ownerIn(realm);
    if (inMain === undefined || inContext === undefined) continue;
    for (const name of names)
      patches.accessor(inContext, name, Object.getOwnPropertyDescriptor(inMain, name)!);
  }
};

/**
 * Jest gives each test its own copy of `process`, even through `node:process`, and the clocks of
 * that copy are real. While a simulated host runs, this redirects the copy's methods, such as
 * `hrtime`, to the simulator's versions.
 */
const shareProcess = (patches: Patches, { process: copy }: Realm): void => {
  if (copy === undefined || copy === process) return;
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(process)))
    if (typeof value === "function" && typeof Reflect.get(copy, name) === "function")
      patches.method(copy, name, (_, ...args: unknown[]) => Reflect.apply(value, process, args));
};

/**
 * Redirects one global of a `vm` context, such as `setTimeout` in a Jest test, to the simulator's
 * version in Node's main context. The redirection applies only while a simulated host runs.
 */
const shareGlobal = (patches: Patches, realm: Realm, name: string): void => {
  const real = Object.getOwnPropertyDescriptor(realm, name);
  let assigned: { readonly value: unknown } | undefined;

  const contextValue = (): unknown => {
    if (assigned !== undefined || real?.get === undefined) return (assigned ?? real)?.value;
    const value: unknown = real.get.call(realm);
    // Jest's lazy globals replace themselves by their value when they are read. That overwrites the
    // forwarding accessor, so install it again.
    Object.defineProperty(realm, name, accessor);
    return value;
  };

  const accessor = {
    get: (): unknown => {
      if (currentIncarnation() === null) return contextValue();
      const shared: unknown = Reflect.get(globalThis, name);
      // `shared` is Node's real `process` only in the world's setup function and properties, since
      // hosts get a simulated `process`. Return the `vm` context's copy instead, which has the
      // test's environment variables.
      return shared === process ? (contextValue() ?? shared) : shared;
    },
    set: (value: unknown): void => {
      if (currentIncarnation() === null) assigned = { value };
      else Reflect.set(globalThis, name, value);
    },
    enumerable: real?.enumerable ?? false,
    configurable: true,
  };

  // A concurrent test may assign to this global during the search, for example a fake timer.
  // Undoing the simulator's patches would overwrite that value, so this cleanup assigns it again
  // afterwards.
  patches.add(() => void (assigned && Reflect.set(realm, name, assigned.value)));
  patches.accessor(realm, name, accessor);
};

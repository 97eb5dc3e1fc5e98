/**
 * Undoes what hosts do to the built-in objects, which all runs share: `Reflect`, `Array.prototype`,
 * the exports of `node:events` and so on. A polyfill or a registry that one run leaves there would
 * change the next run, and keep all modules of its own run alive.
 *
 * The properties of each object are recorded before a search begins, and compared after a run.
 * Comparing all objects takes longer than a small run, so callers may ask for only those that some
 * run has changed before.
 */
import { EventEmitter } from "node:events";
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from "node:stream";
import { inspect } from "node:util";
import { runInNewContext } from "node:vm";
import { isCompound } from "../../base/values.ts";
import type { WorldAssumption } from "../kernel/caveats.ts";
import { currentIncarnation } from "../kernel/context.ts";
import type { Patches } from "../kernel/patch.ts";

/** The state of a built-in object before any host has changed it. */
interface Snapshot {
  /** The object's name for reports, such as `Array.prototype`. */
  readonly name: string;
  readonly prototype: object | null;
  readonly isExtensible: boolean;
  readonly properties: ReadonlyMap<PropertyKey, PropertyDescriptor>;
  /** The object's writable data properties with their original values, for a quick comparison. */
  readonly writable: readonly (readonly [key: PropertyKey, value: unknown])[];
}

const originals = new Map<object, Snapshot>();
/**
 * The built-in objects that have a snapshot, for a test by identity. `originals.has` cannot serve: the
 * test may run inside a model's rule, where `Map` is patched to compare keys by value (`by-value.ts`).
 */
const builtIns = new WeakSet<object>();
/** The built-in objects that some run of the current search has changed. */
const changed = new Set<object>();

/**
 * Reads process-wide defaults of Node that simulated code can change, such as
 * `EventEmitter.defaultMaxListeners`, so that they can be restored after a run. Node keeps them in
 * private variables, so the snapshots of built-in objects do not cover them.
 */
const readDefaults = () => ({
  maxListeners: EventEmitter.defaultMaxListeners,
  bufferedBytes: getDefaultHighWaterMark(false),
  bufferedObjects: getDefaultHighWaterMark(true),
});

let originalDefaults = readDefaults();

const restoreDefaults = (): void => {
  EventEmitter.defaultMaxListeners = originalDefaults.maxListeners;
  setDefaultHighWaterMark(false, originalDefaults.bufferedBytes);
  setDefaultHighWaterMark(true, originalDefaults.bufferedObjects);
};

export const LANGUAGE_GLOBALS: readonly string[] = runInNewContext(
  "Object.getOwnPropertyNames(globalThis)",
);

/** Creates instances of the built-in types that have no global name, to reach their prototypes. */
const samples = (): Readonly<Record<string, object>> => ({
  ArrayIterator: [].values(),
  MapIterator: new Map().values(),
  SetIterator: new Set().values(),
  StringIterator: ""[Symbol.iterator](),
  Generator: function* () {}.prototype,
  AsyncGenerator: async function* () {}.prototype,
});

const isObject = (value: unknown): value is object =>
  isCompound(value) || typeof value === "function";

const isPlainObject = (value: unknown): boolean =>
  isCompound(value) && [null, Object.prototype].includes(Reflect.getPrototypeOf(value));

/**
 * Takes a snapshot of a built-in object, so that it can be restored after a run. It also covers the
 * object's prototypes, and the classes and plain objects among its properties.
 */
export const recordBuiltIn = (name: string, value: unknown): void => {
  if (!isObject(value) || originals.has(value)) return;

  const prototype = Reflect.getPrototypeOf(value);
  const properties = new Map(
    Reflect.ownKeys(value).map((key) => [key, Reflect.getOwnPropertyDescriptor(value, key)!]),
  );
  const writable = [...properties].flatMap(([key, descriptor]) =>
    descriptor.writable === true ? [[key, descriptor.value] as const] : [],
  );
  const isExtensible = Reflect.isExtensible(value);
  builtIns.add(value);
  originals.set(value, { name, prototype, isExtensible, properties, writable });

  recordBuiltIn(`the prototype of ${name}`, prototype);
  for (const [key, { value: member }] of properties) {
    const isClass = typeof member === "function" && /^[A-Z]/.test(String(key));
    const isNamespace = typeof key === "string" && isPlainObject(member);
    if (isClass || isNamespace || key === "prototype")
      recordBuiltIn(`${name}.${String(key)}`, member);
  }
};

/** Discards all snapshots, and takes new snapshots of the named globals of each global object. */
export const recordGlobals = (namesByRealm: ReadonlyMap<object, readonly string[]>): void => {
  originals.clear();
  originalDefaults = readDefaults();

  for (const [realm, names] of namesByRealm)
    for (const name of names) {
      const value: unknown = Reflect.get(realm, name);
      // The global object and `process` need no snapshot, since hosts get their own.
      if (value !== realm && name !== "process") recordBuiltIn(name, value);
    }
  for (const [name, sample] of Object.entries(samples()))
    recordBuiltIn(`${name}.prototype`, Reflect.getPrototypeOf(sample));
  recordBuiltIn("util.inspect.defaultOptions", inspect.defaultOptions);
};

/** The number of built-in objects that hosts are known to have changed in the current search. */
export const changedBuiltInCount = (): number => changed.size;

/** The names of the built-in objects that hosts have changed in the current search. */
export const changedBuiltInNames = (): readonly string[] =>
  [...changed].flatMap((object) => originals.get(object)?.name ?? []);

/**
 * Undoes the changes that hosts have made to built-in objects. Must be called between runs.
 * @param scope all objects, or only those that have been found changed before.
 * @returns an assumption for each object that cannot be restored, as after `Object.freeze`.
 */
export const restoreBuiltIns = (scope: "all" | "changed"): readonly WorldAssumption[] => {
  const assumptions: WorldAssumption[] = [];
  restoreDefaults();

  for (const object of scope === "all" ? originals.keys() : changed) {
    const original = originals.get(object);
    if (original === undefined) continue;
    if ((changed.has(object) ? isUnchanged : looksUnchanged)(object, original)) continue;

    changed.add(object);
    restore(object, original);
    if (!isUnchanged(object, original))
      assumptions.push({ kind: "unrestored-built-in", name: original.name });
  }
  return assumptions;
};

/**
 * Compares an object with its snapshot quickly, without reading property descriptors. It can miss a
 * change by `defineProperty`, but the patched `defineProperty` marks its target as changed anyway.
 */
const looksUnchanged = (object: object, original: Snapshot): boolean =>
  Reflect.ownKeys(object).length === original.properties.size &&
  Reflect.getPrototypeOf(object) === original.prototype &&
  Reflect.isExtensible(object) === original.isExtensible &&
  original.writable.every(([key, value]) => Object.is(Reflect.get(object, key), value));

const isUnchanged = (object: object, original: Snapshot): boolean =>
  Reflect.ownKeys(object).every((key) =>
    isSameDescriptor(Reflect.getOwnPropertyDescriptor(object, key)!, original.properties.get(key)),
  ) && looksUnchanged(object, original);

const isSameDescriptor = (
  actual: PropertyDescriptor,
  expected: PropertyDescriptor | undefined,
): boolean =>
  expected !== undefined &&
  Object.is(actual.value, expected.value) &&
  actual.get === expected.get &&
  actual.set === expected.set &&
  actual.writable === expected.writable &&
  actual.enumerable === expected.enumerable;

/**
 * Resets an object to its snapshot. Only properties that differ are written, since V8 gives up
 * optimisations when a built-in is redefined.
 */
const restore = (object: object, { prototype, properties }: Snapshot): void => {
  Reflect.setPrototypeOf(object, prototype);

  for (const key of Reflect.ownKeys(object))
    if (!properties.has(key)) Reflect.deleteProperty(object, key);

  for (const [key, expected] of properties) {
    const actual = Reflect.getOwnPropertyDescriptor(object, key);
    if (actual === undefined || !isSameDescriptor(actual, expected))
      Reflect.defineProperty(object, key, expected);
  }
};

/**
 * Patches `defineProperty` and its relatives, so that what hosts define on built-ins can be undone.
 */
export const protectBuiltIns = (patches: Patches): void => {
  hideReflectRegistries(patches);

  const { defineProperty, defineProperties } = Object;
  const { defineProperty: tryDefineProperty } = Reflect;
  const definers = {
    defineProperty: (target: object, key: PropertyKey, descriptor: PropertyDescriptor) =>
      defineProperty(target, key, trackDefinition(target, key, descriptor)),
    defineProperties: (target: object, descriptors: PropertyDescriptorMap) => {
      if (!isSharedWithHost(target)) return defineProperties(target, descriptors);
      const adjusted: Record<PropertyKey, PropertyDescriptor> = { ...descriptors };
      for (const key of Reflect.ownKeys(adjusted))
        adjusted[key] = trackDefinition(target, key, adjusted[key]!);
      return defineProperties(target, adjusted);
    },
  };
  for (const [name, define] of Object.entries(definers)) patches.set(Object, name, define);
  patches.set(
    Reflect,
    "defineProperty",
    (target: object, key: PropertyKey, descriptor: PropertyDescriptor) =>
      tryDefineProperty(target, key, trackDefinition(target, key, descriptor)),
  );
};

/** Restores all built-ins and drops the snapshots. Call it before a search's patches are undone. */
export const releaseBuiltIns = (): void => {
  restoreBuiltIns("all");
  originals.clear();
  changed.clear();
};

const isSharedWithHost = (target: object): boolean =>
  builtIns.has(target) && currentIncarnation() !== null;

/**
 * If a host defines a property on a built-in object, marks the object as changed. Returns the
 * descriptor to use, which is made configurable so that the property can be deleted after the run.
 */
const trackDefinition = (
  target: object,
  key: PropertyKey,
  descriptor: PropertyDescriptor,
): PropertyDescriptor => {
  if (!isSharedWithHost(target) || !isObject(descriptor)) return descriptor;
  changed.add(target);

  const isPermanent = Reflect.getOwnPropertyDescriptor(target, key)?.configurable === false;
  return isPermanent ? descriptor : Object.create(descriptor, { configurable: { value: true } });
};

/**
 * Prevents a memory leak through the package reflect-metadata. Each time it is loaded, it adds
 * itself to a registry under a symbol key of `Reflect`. If the test process has already created
 * that registry, the copies that simulated hosts load would pile up in it. So this replaces
 * `Reflect`, during the search, by a copy without the registry.
 */
const hideReflectRegistries = (patches: Patches): void => {
  const properties: Record<PropertyKey, PropertyDescriptor> =
    Object.getOwnPropertyDescriptors(Reflect);
  const added = Object.getOwnPropertySymbols(Reflect).filter((key) => key !== Symbol.toStringTag);
  if (added.length === 0) return;

  for (const key of added) Reflect.deleteProperty(properties, key);
  patches.set(globalThis, "Reflect", Object.defineProperties({}, properties));
};

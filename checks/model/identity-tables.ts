/**
 * Recognises the sets and maps in which general-purpose code keeps track of objects. These compare
 * by identity even while a model runs (`by-value.ts`). For example, a deep copy maps each object to
 * its copy. By value, two equal records would get one copy, and a write would change both.
 *
 * The question arises only if a lookup misses by identity and hits by value, and only for a
 * collection that is not frozen. A collection of the state always compares by value.
 */
import { equal, ownKey } from "../../models/language/collections.ts";
import { mergeWatch } from "../../models/language/merged-votes.ts";
import { isCalledByLibrary, isCalledInRecursion } from "../base/host/host.ts";
import { isCompound } from "../base/values.ts";
import { refuseCacheOfCertificates } from "./merged-counts.ts";

type Table = Set<unknown> | Map<unknown, unknown>;

const setHas: (this: Table, key: unknown) => boolean = Reflect.get(Set.prototype, "has");
const mapHas: (this: Table, key: unknown) => boolean = Reflect.get(Map.prototype, "has");
const mapGet: (this: Table, key: unknown) => unknown = Reflect.get(Map.prototype, "get");

/** Whether a library made the first lookup of an equal key in a table. Reading the stack is slow. */
const isOfLibrary = new WeakMap<Table, boolean>();

/** The maps that were asked for a key which they lacked, as a table of copies is. */
const askedMaps = new WeakSet<Table>();

/**
 * Returns the key that a lookup stands for: a stored key of equal value, or else `key` itself.
 * @param method the running method of the table, whose callers may be examined.
 * @param isMapQuery whether that method is `has` or `get` of a map.
 */
export const storedKey = (
  table: Table,
  key: object,
  method: Function,
  isMapQuery: boolean,
): unknown => {
  if (Object.isFrozen(table)) return ownKey(table, key);
  // A library's table may be large, as a cache is, and need not be searched. The model may get it too.
  if (isOfLibrary.get(table) === true && isCalledByLibrary(method)) return key;

  const { reads } = mergeWatch;
  const stored = ownKey(table, key) as object;
  if (mergeWatch.reads !== reads && table instanceof Map) refuseCacheOfCertificates(table);
  if (stored === key && isMapQuery && !holds(table, key)) askedMaps.add(table);
  if (stored === key || holds(table, key)) return key;
  if (!isOfLibrary.has(table)) {
    isOfLibrary.set(table, isCalledByLibrary(method));
    if (isOfLibrary.get(table) === true) return key;
  }

  const isWalk = isTableOfCopies(table, stored, key, method) || holdsMixedParts(table, key);
  return isWalk ? key : stored;
};

const holds = (table: Table, key: unknown): boolean =>
  (table instanceof Map ? mapHas : setHas).call(table, key);

const kindOf = (value: object): "list" | "collection" | "record" => {
  if (Array.isArray(value)) return "list";
  return value instanceof Set || value instanceof Map ? "collection" : "record";
};

const partsOf = (value: object): readonly object[] => {
  if (value instanceof Map) return [...value.keys(), ...value.values()].filter(isCompound);
  return (value instanceof Set ? [...value] : Object.values(value)).filter(isCompound);
};

/**
 * Whether a map is filled on demand with writable copies of its keys, by code that descends into
 * them. Such code has noted the parent of `key` already, or else calls itself.
 */
const isTableOfCopies = (table: Table, stored: object, key: object, method: Function): boolean => {
  const copy = askedMaps.has(table) ? mapGet.call(table, stored) : null;
  if (!isCompound(copy) || copy === stored || Object.isFrozen(copy)) return false;
  if (kindOf(copy) !== kindOf(stored)) return false;

  // With a worklist, the copy may still be incomplete.
  if (Object.keys(copy).every((name) => name in stored) && holdsParent(table, key)) return true;
  return equal(copy, stored) && isCalledInRecursion(method);
};

const holdsParent = (table: Table, key: object): boolean =>
  table.keys().some((parent) => isCompound(parent) && partsOf(parent).includes(key));

/**
 * Whether a table holds an object and also a part of it that is of another kind, such as a list and
 * a record in it. A walk over any data does that, and a model's own table has keys of one kind.
 */
const holdsMixedParts = (table: Table, key: object): boolean => {
  const kind = kindOf(key);
  const keys = [...table.keys()].filter(isCompound);
  if (keys.every((other) => kindOf(other) === kind)) return false;

  return keys.some((parent) =>
    partsOf(parent).some(
      (part) => kindOf(part) !== kindOf(parent) && (part === key || holds(table, part)),
    ),
  );
};

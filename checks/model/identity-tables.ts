/**
 * Keeps comparison by value (`by-value.ts`) from joining two copies. If a map gives each object a
 * writable copy, then by value two equal records get one copy, and a write changes both.
 *
 * The question arises only if a lookup in a map misses by identity, and finds a copy by value:
 * - In a deep copy, the map also holds the key's parent, with a copy that still lacks parts. This is
 *   the only lookup that compares by identity. The code must then insert the key.
 * - Any other lookup compares by value. If the copy is changed, the call is repeated by identity.
 *   It is refused if both meanings make sense, and their results differ.
 */
import { equal, ownKey } from "../../models/language/collections.ts";
import { mergeWatch } from "../../models/language/merged-votes.ts";
import { WrongCall } from "../base/errors.ts";
import { onTermination } from "../base/host/host.ts";
import { isCompound, orNull } from "../base/values.ts";
import { firstDifference } from "./first-difference.ts";
import { refuseCacheOfCertificates } from "./merged-counts.ts";

type Table = Map<unknown, unknown>;

const mapHas: (this: Table, key: unknown) => boolean = Reflect.get(Map.prototype, "has");
const mapGet: (this: Table, key: unknown) => unknown = Reflect.get(Map.prototype, "get");

/** These bypass the getters with which `watchListing` shadows a map's members. */
const keysOf = (table: Table): Iterable<unknown> => Map.prototype.keys.call(table);
const entriesOf = (table: Table) => Map.prototype.entries.call(table);

/** A lookup of `key` that has found the `copy` of another, equal key. */
interface CopyLookup {
  readonly table: Table;
  readonly key: object;
  readonly copy: object;
  readonly isInDeepCopy: boolean;
  /** Has the stack of the lookup. Only a repeated call takes the time to create it. */
  readonly refusal: Error | null;
}

const AMBIGUOUS =
  "it keeps copies of records in a Map, and its result depends on whether two equal records share " +
  "one copy, as they do in a model; use a WeakMap to give each record its own copy, or a text or " +
  "a number as the key to share it";

/** The lookups of the running calls. `confirmCopyLookups` takes those of one call. */
export const copyLookups: CopyLookup[] = [];

/** The maps of copies that a call has used while it is repeated by identity. */
interface Repetition {
  readonly tables: Table[];
  hasListed: boolean;
}

let repetition: Repetition | null = null;

/** The values that were equal to their keys when they were inserted. */
const insertedCopies = new WeakSet<object>();

/**
 * Returns the key that a lookup stands for: a stored key of equal value, or else `key` itself.
 * @param value what is inserted, if the lookup is a map's `set`.
 */
export const storedKey = (table: Set<unknown> | Table, key: object, value: unknown): unknown => {
  if (!(table instanceof Map) || Object.isFrozen(table)) return ownKey(table, key);

  const { reads } = mergeWatch;
  const stored = ownKey(repetition === null ? table : { keys: () => keysOf(table) }, key);
  if (mergeWatch.reads !== reads) refuseCacheOfCertificates(table);
  // An empty list under an empty key is rather the start of a group.
  if (isWritable(value, key) && isEqual(value, key) && Object.keys(key).length > 0)
    insertedCopies.add(value);
  if (stored === key || mapHas.call(table, key)) return key;

  const copy = mapGet.call(table, stored);
  return isWritable(copy, key) && copy !== stored && needsOwnCopy(table, key, copy) ? key : stored;
};

/** Decides a lookup that has found a value under another, equal key, and notes it if it is a copy. */
const needsOwnCopy = (table: Table, key: object, copy: object): boolean => {
  const isExact = isEqual(copy, key);
  const isCopy = isExact || insertedCopies.has(copy);
  if (!isCopy && !Object.keys(copy).every((name) => name in key)) return false;

  const parents = [...entriesOf(table)].filter(
    (entry): entry is [object, object] =>
      isCompound(entry[0]) && isWritable(entry[1], entry[0]) && partsOf(entry[0]).includes(key),
  );
  // Below a parent, a copy may also be incomplete or converted.
  if (!isCopy && parents.length === 0) return false;

  const isInDeepCopy =
    isExact && parents.some(([parent, begun]) => partsOf(begun).length < partsOf(parent).length);
  const refusal = repetition === null ? null : new WrongCall(AMBIGUOUS);
  copyLookups.push({ table, key, copy, isInDeepCopy, refusal });
  if (repetition !== null && !isInDeepCopy) watchListing(table, repetition);
  return isInDeepCopy || repetition !== null;
};

/**
 * Like `equal`, but false for values that are not plain data, such as a date or a revoked proxy.
 */
const isEqual = (copy: object, key: object): boolean => orNull(() => equal(copy, key)) === true;

/** Whether a value is another object of the same kind as `key`, and is not frozen. */
const isWritable = (value: unknown, key: object): value is object =>
  isCompound(value) &&
  value !== key &&
  orNull(() => kindOf(value) === kindOf(key) && !Object.isFrozen(value)) === true;

const kindOf = (value: object): "list" | "collection" | "record" => {
  if (Array.isArray(value)) return "list";
  return value instanceof Set || value instanceof Map ? "collection" : "record";
};

const partsOf = (value: object): readonly object[] => {
  if (value instanceof Map) return [...value.keys(), ...value.values()].filter(isCompound);
  return (value instanceof Set ? [...value] : Object.values(value)).filter(isCompound);
};

/** The members of a `Map` that a `WeakMap` lacks. */
const LISTING_MEMBERS = ["size", "keys", "values", "entries", "forEach", Symbol.iterator];

const watchListing = (table: Table, watched: Repetition): void => {
  if (watched.tables.includes(table)) return;

  watched.tables.push(table);
  for (const name of LISTING_MEMBERS) {
    const get = (): unknown => {
      watched.hasListed = true;
      return Reflect.get(Object.getPrototypeOf(table), name, table);
    };
    Reflect.defineProperty(table, name, { get, configurable: true });
  }
};

const isInserted = ({ table, key }: CopyLookup): boolean => mapHas.call(table, key);

/**
 * Checks the meaning that the lookups of a finished call were given.
 * @param first the length of `copyLookups` before the call.
 * @throws WrongCall with the stack of a lookup whose meaning is open.
 */
export const confirmCopyLookups = (first: number, result: unknown, call: () => unknown): void => {
  if (repetition !== null) return;

  const lookups = copyLookups.splice(first);
  const isFalseDeepCopy = (lookup: CopyLookup) => lookup.isInDeepCopy && !isInserted(lookup);
  const hasFalseDeepCopy = lookups.some(isFalseDeepCopy);
  const isChanged = ({ isInDeepCopy, copy, key }: CopyLookup) =>
    !isInDeepCopy && !isEqual(copy, key);
  if (!hasFalseDeepCopy && !lookups.some(isChanged)) return;

  const differs = differsByIdentity(result, call);
  const repeated = copyLookups.splice(first);
  if (hasFalseDeepCopy) throw repeated.find(isFalseDeepCopy)?.refusal ?? new WrongCall(AMBIGUOUS);
  // Code that does not insert a key which it misses expects to find it by value.
  if (differs && repeated.every(isInserted))
    throw repeated.find(({ isInDeepCopy }) => !isInDeepCopy)?.refusal ?? new WrongCall(AMBIGUOUS);

  // The checker's closure may store its result outside, so the last call must be by value.
  call();
  copyLookups.length = first;
};

/**
 * Whether a call has another result if its maps of copies compare by identity. False if it then
 * throws, or lists or counts such a map, since a `WeakMap` could not take the map's place.
 */
const differsByIdentity = (result: unknown, call: () => unknown): boolean => {
  const watched: Repetition = { tables: [], hasListed: false };
  repetition = watched;
  const differs = orNull(() => firstDifference(result, call()) !== null);
  endRepetition();
  return differs === true && !watched.hasListed;
};

const endRepetition = (): void => {
  for (const table of repetition?.tables ?? [])
    for (const name of LISTING_MEMBERS) Reflect.deleteProperty(table, name);
  repetition = null;
};

onTermination(endRepetition);

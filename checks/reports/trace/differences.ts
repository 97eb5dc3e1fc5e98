/** Diffs two JSON values field by field, to show how a step changes the state of a node. */
import { isRecord } from "../../base/values.ts";
import { isList } from "../../model/schema/to-json.ts";
import type { ArrayKinds, Json } from "../../results/trace.ts";

export interface ValueDifference {
  /**
   * Path of the changed value: field names and map keys joined by dots, list indices in brackets.
   * Empty for the root.
   */
  readonly path: string;
  /** The old value; undefined if the path was added. */
  readonly before: Json | undefined;
  /** The new value; undefined if the path was removed. */
  readonly after: Json | undefined;
  /** Members added to a set or list whose other members are unchanged. */
  readonly added: readonly Json[];
  /** Members removed from a set or list whose other members are unchanged. */
  readonly removed: readonly Json[];
}

/**
 * Returns the differences between two JSON values.
 * @param kinds which arrays are lists or maps. If absent, this is guessed from the contents.
 */
export const valueDifferences = (
  before: Json,
  after: Json,
  kinds?: ArrayKinds,
): readonly ValueDifference[] => diffAt({ path: "", pattern: "", kinds }, before, after);

interface ValuePath {
  readonly path: string;
  /**
   * The value's path with `*` for any index or map key, used to look up whether a JSON array
   * encodes a list or a map.
   */
  readonly pattern: string;
  readonly kinds: ArrayKinds | undefined;
}

const diffAt = (
  place: ValuePath,
  before: Json | undefined,
  after: Json | undefined,
): readonly ValueDifference[] => {
  const { path } = place;
  const whole = [{ path, before, after, added: [], removed: [] }];
  if (before === undefined || after === undefined) return whole;
  if (textOf(before) === textOf(after)) return [];
  const [fields, changed] = [fieldsOf(place, before), fieldsOf(place, after)];
  if (fields !== null && changed !== null) return diffFields(place, fields, changed);
  if (!isList(before) || !isList(after)) return whole;
  if (kindAt(place) === "list") return diffList(place, before, after) ?? whole;
  const members = queueChange(before, after) ?? setChange(before, after);
  return members === null ? whole : [{ path, before, after, ...members }];
};

const kindAt = ({ kinds, pattern }: ValuePath): ArrayKinds[string] | undefined => kinds?.[pattern];

/** @param path the suffix to append to the parent's path, such as `.name` or `[0]`. */
const childPath = (place: ValuePath, name: string, path: string): ValuePath => {
  const part = kindAt(place) === undefined ? name : "*";
  const pattern = place.pattern === "" ? part : `${place.pattern}.${part}`;
  return { ...place, path: place.path + path, pattern };
};

const diffFields = (
  place: ValuePath,
  before: ReadonlyMap<string, Json>,
  after: ReadonlyMap<string, Json>,
): readonly ValueDifference[] =>
  [...new Set([...before.keys(), ...after.keys()])].flatMap((name) =>
    diffAt(
      childPath(place, name, place.path === "" ? name : `.${name}`),
      before.get(name),
      after.get(name),
    ),
  );

/**
 * Returns the entries of a record, or of a map, which is an array of pairs; null for other values.
 */
const fieldsOf = (place: ValuePath, value: Json): ReadonlyMap<string, Json> | null => {
  if (isRecord(value)) return new Map(Object.entries(value));
  const isMap = kindAt(place) === "map";
  const mayBe = isMap || (place.kinds === undefined && isList(value) && value.length > 0);
  if (!isList(value) || !mayBe) return null;
  const pairs = value.flatMap((item) => {
    if (!isList(item)) return [];
    const [key, held, ...more] = item;
    const isPair = isKey(key) && held !== undefined && more.length === 0;
    return isPair ? [[String(key), held] as const] : [];
  });
  const fields = new Map(pairs);
  return fields.size === value.length ? fields : null;
};

const isKey = (key: Json | undefined): key is string | number =>
  typeof key === "string" || typeof key === "number";

/**
 * Diffs two lists index by index. Returns null if more than half of the items differ: the list then
 * counts as replaced.
 */
const diffList = (
  place: ValuePath,
  before: readonly Json[],
  after: readonly Json[],
): readonly ValueDifference[] | null => {
  const members = queueChange(before, after);
  if (members !== null) return [{ path: place.path, before, after, ...members }];
  const places = Array.from({ length: Math.max(before.length, after.length) }, (_, at) => at);
  const changed = places.filter((at) => textOf(before[at]) !== textOf(after[at]));
  if (changed.length * 2 > places.length) return null;
  return changed.flatMap((at) =>
    diffAt(childPath(place, String(at), `[${at}]`), before[at], after[at]),
  );
};

interface Members {
  readonly added: readonly Json[];
  readonly removed: readonly Json[];
}

/**
 * Returns the items that were appended to a list, or taken from its head; null for other changes.
 */
const queueChange = (before: readonly Json[], after: readonly Json[]): Members | null => {
  const [was, is] = [before.map(textOf), after.map(textOf)];
  if (was.every((text, at) => text === is[at]))
    return { added: after.slice(before.length), removed: [] };
  const gone = before.length - after.length;
  return gone > 0 && is.every((text, at) => text === was[at + gone])
    ? { added: [], removed: before.slice(0, gone) }
    : null;
};

/**
 * Returns the members that were added to a set and removed from it. Returns null if the array
 * cannot be a set, since members repeat or change their order, or if no member has stayed.
 */
const setChange = (before: readonly Json[], after: readonly Json[]): Members | null => {
  const [was, is] = [before.map(textOf), after.map(textOf)];
  const [old, now] = [new Set(was), new Set(is)];
  if (old.size < was.length || now.size < is.length) return null;
  const stayed = was.filter((text) => now.has(text));
  const kept = is.filter((text) => old.has(text));
  if (stayed.length === 0 && before.length > 0 && after.length > 0) return null;
  return stayed.every((text, at) => text === kept[at])
    ? {
        added: after.filter((_, at) => !old.has(is[at] ?? "")),
        removed: before.filter((_, at) => !now.has(was[at] ?? "")),
      }
    : null;
};

/** Serialises a value for comparison: the engine writes equal values as equal JSON. */
const textOf = (value: Json | undefined): string => JSON.stringify(value) ?? "";

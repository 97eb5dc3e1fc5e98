/** Converts Jepsen's operation maps to events: one per invocation and one per completion. */
import { UsageError } from "../../base/errors.ts";
import type { Json } from "../../results/trace.ts";
import { responseTo, callNamed } from "./calls.ts";
import type { Event, Completion } from "./event.ts";
import { briefly, keyOf, nameOf, type Entry } from "./entry.ts";

const OUTCOMES: ReadonlyMap<Json, Completion["kind"]> = new Map([
  ["ok", "answered"],
  ["fail", "failed"],
  ["info", "unknown"],
]);

/**
 * @param entries yields records with `process`, `type`, `f`, `value` and optionally `key`. They are
 * read twice, and buffered only if they need sorting.
 */
export function* eventsOfJepsen(entries: () => Iterable<Entry>): Generator<Event> {
  let [isKeyed, isSorted, last] = [false, true, -Infinity];
  for (const entry of withoutNemesis(entries())) {
    isKeyed ||= hasIndependentKey(entry);
    if (indexOf(entry) < last) isSorted = false;
    last = indexOf(entry);
  }
  for (const entry of isSorted
    ? withoutNemesis(entries())
    : inOrder([...withoutNemesis(entries())]))
    yield eventOf(isKeyed ? withKey(entry) : entry);
}

/** Drops operations of the nemesis (Jepsen's fault injector), which may also use `:invoke`. */
function* withoutNemesis(entries: Iterable<Entry>): Generator<Entry> {
  for (const entry of entries) if (wordIn(entry, "process") !== "nemesis") yield entry;
}

const indexOf = ({ fields }: Entry): number => Number(fields["index"] ?? Number.NaN);

/**
 * Sorts Jepsen operations by `index` if all have a distinct one: files may be concatenated in any
 * order.
 */
const inOrder = (entries: readonly Entry[]): readonly Entry[] => {
  const indexes = new Set(entries.map(indexOf));
  if (indexes.has(Number.NaN) || indexes.size < entries.length) return entries;
  return entries.toSorted((one, other) => indexOf(one) - indexOf(other));
};

const wordIn = (entry: Entry, field: string): string =>
  nameOf(entry.fields[field] ?? "")
    .replace(/^:/, "")
    .toLowerCase();

/**
 * Whether an invocation reads `[KEY nil]` or swaps `[KEY [FROM TO]]`, the form that Jepsen uses for
 * independent keys.
 */
const hasIndependentKey = (entry: Entry): boolean => {
  const { value } = entry.fields;
  if (wordIn(entry, "type") !== "invoke" || !Array.isArray(value) || value.length !== 2)
    return false;
  const [key, own] = value;
  if (wordIn(entry, "f") === "read") return own === null;
  return wordIn(entry, "f") === "cas" && !Array.isArray(key) && Array.isArray(own);
};

const withKey = (entry: Entry): Entry => {
  const { value } = entry.fields;
  if (!Array.isArray(value) || value.length !== 2) return entry;
  return { ...entry, fields: { ...entry.fields, key: value[0], value: value[1] } };
};

const eventOf = (entry: Entry): Event => {
  const { fields, written, line } = entry;
  const { process, key = null, value = null } = fields;
  const type = wordIn(entry, "type");
  const kind = type === "invoke" ? "call" : OUTCOMES.get(type);
  if (process === undefined && fields["type"] === undefined)
    throw new UsageError(
      `${line}: expected {"client": "ann", "do": "write", "value": 1}, then ` +
        `{"client": "ann", "answer": null}, or a history of Jepsen; actual ${briefly(written)}`,
    );
  if (process === undefined || kind === undefined)
    throw new UsageError(
      `${line}: expected process, type (invoke, ok, fail or info), f and value; ` +
        `actual ${briefly(written)}`,
    );
  const client = nameOf(process);
  const f = wordIn(entry, "f");
  if (kind === "call")
    return {
      client,
      line,
      index: line - 1,
      kind,
      key: keyOf(key),
      call: callNamed(f, value, line),
    };
  return {
    client,
    line,
    index: line - 1,
    kind,
    answer: kind === "answered" ? responseTo(f, value, line) : null,
  };
};

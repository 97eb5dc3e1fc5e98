/**
 * Converts a node's state to labelled marks, which are easier to read than JSON. The stage (the
 * animation on a trace page) draws the marks at the node.
 */
import { isCompound, isRecord } from "../../../base/values.ts";
import { quote } from "../../../model/schema/print.ts";
import { isList } from "../../../model/schema/to-json.ts";
import type { ArrayKinds, Json } from "../../../results/trace.ts";

/** One field of a node's state, in the form in which the trace animation draws it. */
export type Mark = { readonly label: string } & (
  | { readonly kind: "word"; readonly text: string }
  | { readonly kind: "countdown"; readonly left: number; readonly max: number }
  /** The members of a set, or the pairs of a map. */
  | { readonly kind: "set"; readonly items: readonly string[] }
  /**
   * A list. If the list is a replicated log with a commit index, `committed` is the number of
   * committed entries; otherwise it is null.
   */
  | { readonly kind: "log"; readonly items: readonly string[]; readonly committed: number | null }
);

/** The types of a state's fields, where the JSON values alone are ambiguous. */
export interface FieldKinds {
  readonly arrays: ArrayKinds;
  /** The maximum of each field that is a countdown. */
  readonly countdowns?: Readonly<Record<string, number>>;
}

/** The text that is shown for null and for an empty collection. */
export const NOTHING = "–";

/** Matches the field names by which a replicated log is recognised in a node's state. */
export const LOG_FIELD_NAME = /^(?:log|history)$/;
const COMMIT_INDEX = /^commit(?:ted|Index)?$/;

export const stateMarksOf = (
  state: Json,
  { arrays, countdowns = {} }: FieldKinds,
): readonly Mark[] => {
  if (state === null) return [];

  const fields = Object.entries(isRecord(state) ? state : { state });
  const commit = fields.find(([name]) => COMMIT_INDEX.test(name))?.[1];
  return fields.map(([name, value]): Mark => {
    const label = wordsOf(name);
    if (typeof value === "number" && Object.hasOwn(countdowns, name))
      return { label, kind: "countdown", left: value, max: countdowns[name]! };
    if (!isList(value)) return { label, kind: "word", text: wordsOf(value) };
    if (arrays[name] === "map") return { label, kind: "set", items: value.map(pairText) };
    const items = value.map(itemText);
    if (arrays[name] !== "list") return { label, kind: "set", items };
    const committed = LOG_FIELD_NAME.test(name) && typeof commit === "number" ? commit : null;
    return { label, kind: "log", items, committed };
  });
};

/**
 * Formats a value without brackets or quotes: `term 2, entries 1 2`. Invisible characters are
 * escaped.
 */
export const wordsOf = (value: Json): string => {
  if (value === null) return NOTHING;
  if (typeof value === "string") return quote(value).slice(1, -1).replaceAll('\\"', '"');
  if (typeof value === "boolean") return value ? "yes" : "no";
  if (typeof value === "number") return String(value);
  if (!isList(value)) return fieldTexts(value).join(", ") || NOTHING;
  return value.map(itemText).join(value.some(isCompound) ? ", " : " ") || NOTHING;
};

/** Formats each non-empty field of a record as its name and value: `term 2`. */
const fieldTexts = (record: Readonly<Record<string, Json>>): readonly string[] =>
  Object.entries(record).flatMap(([name, field]) => {
    const text = wordsOf(field);
    return text === NOTHING ? [] : [`${wordsOf(name)} ${text}`];
  });

/**
 * Formats an item of a collection compactly. A record shows only its values, with the field `term`
 * first: `{value: "x", term: 2}` becomes `2·x`.
 */
const itemText = (item: Json): string => {
  if (!isRecord(item)) return wordsOf(item);
  const { term = null, ...others } = item;
  const texts = [term, ...Object.values(others)].map(itemText);
  return texts.filter((text) => text !== NOTHING).join("·") || NOTHING;
};

const pairText = (pair: Json): string =>
  isList(pair) ? pair.map(itemText).join("→") : itemText(pair);

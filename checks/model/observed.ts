/**
 * Calls the observations and predicates of properties. Observed values are canonical: equal ones
 * get the same string and representation, whatever the insertion order of their sets and maps.
 */
import type { Observed, Standing } from "../../models/language/protocol.ts";
import { type DefectLocation, InvalidModel, notDeterministic } from "../base/errors.ts";
import { callModel } from "./apply.ts";
import { deepFreeze } from "./freeze.ts";
import { describeValue, print } from "./schema/print.ts";

/**
 * Calls a function that projects a state for a property, and returns its canonicalized result.
 * @throws InvalidModel if it throws, or returns a value that cannot be compared.
 */
export const observedBy = (look: () => unknown, place: DefectLocation): Observed =>
  readBy(look, place).value;

export interface Seen {
  readonly text: string;
  readonly value: Observed;
}

/**
 * Calls a function that projects a state for a property; returns the result and its canonical
 * string.
 * @throws InvalidModel
 */
export const readBy = (look: () => unknown, place: DefectLocation): Seen =>
  callModel(() => read(look(), place, () => ""), place);

export const textOf = (value: Observed): string =>
  read(value, { rule: "observation" }, () => "").text;

/** Canonicalizes a value recursively. `at` returns its path, for error messages. */
const read = (part: unknown, place: DefectLocation, at: () => string): Seen => {
  if (part === null || typeof part === "string" || typeof part === "boolean")
    return { text: JSON.stringify(part), value: part };
  // Adding 0 turns -0 into 0.
  if (typeof part === "number" && Number.isFinite(part))
    return { text: `${part}`, value: part + 0 };
  if (Array.isArray(part)) {
    const items = Array.from(part, (item, index) => read(item, place, () => `${at()}[${index}]`));
    return { text: `[${textsOf(items)}]`, value: items.map(({ value }) => value) };
  }
  if (part instanceof Set) {
    const members = inOrder([...part].map((member) => read(member, place, at)));
    return { text: `set[${textsOf(members)}]`, value: new Set(members.map(({ value }) => value)) };
  }
  if (part instanceof Map) return readMap(part, place, at);
  if (typeof part === "object" && isPlain(part)) return readRecord(part, place, at);
  const why = `it returns ${describeValue(part)}, which is not plain data: ${EXPECTED}`;
  throw new InvalidModel(why, at() === "" ? place : { ...place, field: at().replace(/^\./, "") });
};

const readMap = (
  map: ReadonlyMap<unknown, unknown>,
  place: DefectLocation,
  at: () => string,
): Seen => {
  const entries = [...map].map(([key, item]) => {
    const name = read(key, place, at);
    const { text, value } = read(item, place, () => `${at()}.${print(key)}`);
    return { text: `${name.text}:${text}`, value: [name.value, value] as const };
  });
  const ordered = inOrder(entries);
  return { text: `map[${textsOf(ordered)}]`, value: new Map(ordered.map(({ value }) => value)) };
};

/** Canonicalizes a record: the value keeps its field order, while the string sorts the fields. */
const readRecord = (record: object, place: DefectLocation, at: () => string): Seen => {
  const fields = Object.entries(record).map(([name, field]) => {
    const { text, value } = read(field, place, () => `${at()}.${name}`);
    return { text: `${JSON.stringify(name)}:${text}`, value: [name, value] as const };
  });
  return {
    text: `{${textsOf(inOrder(fields))}}`,
    value: Object.fromEntries(fields.map(({ value }) => value)),
  };
};

const textsOf = (parts: readonly { readonly text: string }[]): string =>
  parts.map(({ text }) => text).join();

/** Sorts values by their canonical string and removes duplicates. */
const inOrder = <T extends { readonly text: string }>(parts: readonly T[]): readonly T[] =>
  [...new Map(parts.map((part) => [part.text, part])).values()].toSorted((a, b) =>
    a.text < b.text ? -1 : 1,
  );

const isPlain = (value: object): boolean => {
  const prototype: object | null = Object.getPrototypeOf(value);
  return prototype === null || prototype.constructor === Object;
};

const EXPECTED =
  "expected text, finite numbers, booleans, null, and lists, records, sets and maps of these";

/** An observation function: projects a value onto the part that a property inspects. */
export type ObserveFunction = (value: object, context: object) => Observed;

/**
 * Evaluates a predicate. Calls it twice on frozen input, to detect hidden state.
 * @param of the property's name, for error messages.
 * @throws InvalidModel if it throws, mutates, is not deterministic, or returns a non-boolean.
 */
export const evaluatePredicate = (
  holds: (...seen: readonly object[]) => unknown,
  seen: readonly object[],
  of: string,
): boolean => {
  const place = { rule: of };
  deepFreeze(seen);
  const result = callModel(() => holds(...seen), place);
  if (result !== callModel(() => holds(...seen), place) && typeof result === "boolean")
    throw notDeterministic(place, "calls");
  if (typeof result === "boolean") return result;
  throw new InvalidModel(`expected true or false, actual ${describeValue(result)}`, place);
};

/** Like `evaluatePredicate`, but faster: it neither freezes the input nor repeats the call. */
export const evaluateOnce: typeof evaluatePredicate = (holds, seen, of) => {
  const result = callModel(() => holds(...seen), { rule: of });
  return typeof result === "boolean" ? result : evaluatePredicate(holds, seen, of);
};

/** All that an observation can be told about its node, besides the state. */
export const ALL_STANDINGS: readonly Standing[] = [true, false].flatMap((up) =>
  [true, false].map((inboxEmpty) => ({ up, inboxEmpty })),
);

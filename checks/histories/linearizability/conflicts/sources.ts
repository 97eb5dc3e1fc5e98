/**
 * Tells what a reader looks for beside an answer: the operation that it may come from. Without it a
 * conflict would name a read alone, although its value was written.
 */
import { groupedBy } from "../../../base/grouped.ts";
import type { Json } from "../../../results/trace.ts";
import { isObservation } from "../calls.ts";
import type { Operation, Question } from "../history.ts";
import { byKey, observedBy, textOf, writtenBy } from "../values.ts";

export type Groups = readonly (readonly Operation[])[];
export type GroupsOf = (operation: Operation) => Groups;

/** Returns a group of operations for each part of an answer: any of a group may have caused it. */
export const sourcesIn = (
  all: readonly Operation[],
  { object, initial }: Question,
  writersOf: GroupsOf,
): GroupsOf => {
  if (object === "lock") return forEachKey(all, acquiresIn);
  // A value that was observed was written, unless it was there from the start.
  return (operation) => {
    const observed = observedBy(operation);
    return observed === undefined || textOf(observed) === textOf(initial)
      ? []
      : writersOf(operation);
  };
};

/**
 * The sources of which a conflict shows one for each group, the latest first. Those that came too
 * late count only if there are no others.
 */
export const shownBeside = (operation: Operation, sourcesOf: GroupsOf): Groups =>
  sourcesOf(operation).flatMap((group) => {
    const others = group.filter((other) => other !== operation);
    const early = others.filter(({ start }) => start < (operation.end ?? Infinity));
    return others.length === 0 ? [] : [(early.length > 0 ? early : others).toReversed()];
  });

/** Builds an index for each key, and asks the one of an operation's key. */
export const forEachKey = (
  all: readonly Operation[],
  indexOf: (part: readonly Operation[]) => GroupsOf,
): GroupsOf => {
  const indexes = new Map(byKey(all).map((part) => [part[0]!.key, indexOf(part)]));
  return (operation) => indexes.get(operation.key)!(operation);
};

/** Some operations with their groups, those of the operations in these groups, and so on. */
export const closureOf = (some: Iterable<Operation>, groupsOf: GroupsOf): Set<Operation> => {
  const all = new Set(some);
  const added = new Set<readonly Operation[]>();
  // A set also returns what is added to it meanwhile.
  for (const operation of all)
    for (const group of groupsOf(operation)) {
      if (!added.has(group)) for (const other of group) all.add(other);
      added.add(group);
    }
  return all;
};

/** A client has acquired the lock that it releases. */
const acquiresIn = (part: readonly Operation[]): GroupsOf => {
  const acquires = part.filter(({ call }) => call.do === "acquire");
  const byClient = groupedBy(acquires, ({ client }) => client);
  return ({ client, call }) => (call.do === "release" ? [byClient.get(client) ?? []] : []);
};

/** Returns the writes of the value that an operation has observed. It must have observed one. */
export const writersIn = (all: readonly Operation[]): GroupsOf =>
  forEachKey(all, (part) => {
    const writesOf = writesIn(part);
    return (operation) => writesOf(observedBy(operation)!);
  });

/** Returns the writes of a value; where clients append, those of each part of a text. */
export const writesIn = (part: readonly Operation[]): ((value: Json) => Groups) => {
  const writes = part.filter((one) => writtenBy(one) !== undefined && !isObservation(one));
  const byValue = groupedBy(writes, (write) => textOf(writtenBy(write)!));
  const inside = writes.some(({ call }) => call.do === "append") ? textsInside(writes) : null;
  return (value) =>
    inside !== null && typeof value === "string"
      ? inside(value)
      : [byValue.get(textOf(value)) ?? []];
};

/** Returns the writes of each text that occurs in another, in one pass over that. */
const textsInside = (writes: readonly Operation[]): ((text: string) => Groups) => {
  const ofTexts = writes.filter((write) => typeof writtenBy(write) === "string");
  const byText = groupedBy(ofTexts, (write) => writtenBy(write) as string);
  const lengths = [...new Set([...byText.keys()].map(({ length }) => length))].filter(Boolean);
  const longest = Math.max(0, ...lengths);
  const known = new Map<string, Groups>([["", []]]);
  let last = "";
  return (text) => {
    if (known.has(text)) return known.get(text)!;
    // A text that was read has mostly grown from the one before.
    const begun = text.startsWith(last) ? last : "";
    const found = new Set(known.get(begun));
    for (let at = Math.max(0, begun.length - longest); at < text.length; at++)
      for (const length of lengths) {
        const group = byText.get(text.slice(at, at + length));
        if (group !== undefined) found.add(group);
      }
    last = text;
    return known.set(text, [...found]).get(text)!;
  };
};

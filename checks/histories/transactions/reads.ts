/** Finds non-cycle anomalies, which show in a single read or in two reads of the same list. */
import { type Finding, listText } from "./finding.ts";
import type { Name, Transaction } from "./history.ts";
import type { List, Read } from "./lists.ts";

/** Finds the non-cycle anomalies in the reads of one list. */
export const findingsInReads = (
  list: List,
  transactions: readonly Transaction[],
): readonly Finding[] => {
  const inLongest = invalidElements(list.longest, list, transactions);
  return [
    ...list.reads.flatMap((read) => {
      const invalid = read.isPrefix
        ? inLongest.filter(({ at }) => at < read.elements.length)
        : invalidElements(read.elements, list, transactions);
      return [
        ...invalid.map((element) => findingOf(element, read, list)),
        ...intermediate(read, list),
        ...(read.isPrefix ? [] : [incompatible(read, list)]),
      ];
    }),
    ...disordered(list),
    ...lostUpdates(list),
  ];
};

interface InvalidElement {
  readonly name: "garbage-read" | "repeated-element" | "G1a";
  readonly at: number;
  readonly element: Name;
}

/**
 * Finds the first garbage element (never appended), the first duplicate, and the first element
 * appended by an aborted transaction.
 */
const invalidElements = (
  elements: readonly Name[],
  { appenders }: List,
  transactions: readonly Transaction[],
): readonly InvalidElement[] => {
  const found = new Map<InvalidElement["name"], InvalidElement>();
  const seen = new Set<Name>();
  for (const [at, element] of elements.entries()) {
    const by = appenders.get(element);
    const isAborted = by !== undefined && transactions[by]!.outcome === "aborted";
    const invalid = seen.has(element) ? "repeated-element" : isAborted ? "G1a" : null;
    const name = by === undefined ? "garbage-read" : invalid;
    if (name !== null && !found.has(name)) found.set(name, { name, at, element });
    seen.add(element);
  }
  return [...found.values()];
};

const findingOf = (
  { name, element }: InvalidElement,
  { by, elements }: Read,
  list: List,
): Finding => {
  const read = `T1 read ${listText(elements)} in ${list.name}`;
  if (name === "garbage-read")
    return { name, transactions: [by], why: [`${read}, but ${element} was never appended`] };
  if (name === "repeated-element")
    return { name, transactions: [by], why: [`${read}, but ${element} was appended only once`] };
  const why = [`${read}, although T2, which appended ${element}, was aborted`];
  return { name, transactions: [by, list.appenders.get(element)!], why };
};

/** G1b (intermediate read): a read ends with an element that was not its writer's final append. */
const intermediate = (read: Read, list: List): readonly Finding[] => {
  const last = read.elements.at(-1);
  if (last === undefined || read.isOwn) return [];
  const by = list.appenders.get(last);
  const final = by === undefined ? undefined : list.lastOf.get(by);
  if (by === undefined || final === last) return [];
  const why = [
    `T1 read ${listText(read.elements)} in ${list.name}, although T2, which appended ${last}, ` +
      `later appended ${final}`,
  ];
  return [{ name: "G1b", transactions: [read.by, by], why }];
};

const incompatible = ({ by, elements }: Read, { name, longest, longestBy }: List): Finding => {
  const why = [
    `T1 read ${listText(elements)} in ${name}, and T2 read ${listText(longest)}: ` +
      "neither is a prefix of the other",
  ];
  return { name: "incompatible-orders", transactions: [by, longestBy], why };
};

/** Finds appends of one transaction that were read out of order, or with an earlier one missing. */
const disordered = ({ name, appenders, positionOf, longest }: List): readonly Finding[] => {
  const before = new Map<number, { readonly element: Name; readonly place: number }>();
  return [...appenders].flatMap(([element, by]): readonly Finding[] => {
    const place = positionOf.get(element) ?? Infinity;
    const last = before.get(by);
    before.set(by, { element, place });
    if (last === undefined || last.place <= place) return [];
    const why = [
      `T1 appended ${last.element} to ${name} before ${element}, but ${listText(longest)} was read`,
    ];
    return [{ name: "incompatible-orders", transactions: [by], why }];
  });
};

/** Lost update: two transactions read the same version of a list, and both appended to it. */
const lostUpdates = (list: List): readonly Finding[] => {
  const updaters = new Map<number, number>();
  return list.reads.flatMap((read): readonly Finding[] => {
    const { by, elements, isOwn, isPrefix } = read;
    if (!list.lastOf.has(by) || isOwn || !isPrefix) return [];
    const other = updaters.get(elements.length);
    updaters.set(elements.length, other ?? by);
    if (other === undefined || other === by) return [];
    const why = [
      `T1 and T2 both read ${listText(elements)} in ${list.name}, and then both appended to it: ` +
        "one of them did not see what the other did",
    ];
    return [{ name: "lost-update", transactions: [other, by], why }];
  });
};

/** Finds non-cycle anomalies, which show in a single read or in two reads of the same list. */
import type { Finding } from "./finding.ts";
import type { History } from "./history.ts";
import type { List, Read } from "./lists.ts";
import { listText, type Name, nameText, type Prefix, type Step } from "./steps.ts";

/** Finds the non-cycle anomalies in the reads of one list. */
export function* findingsInReads(list: List, history: History): Generator<Finding> {
  const inLongest = invalidElements(list.longest, list, history);
  for (const read of list.reads) {
    history.poll();
    for (const invalid of read.isPrefix ? inLongest : invalidElements(read, list, history))
      if (invalid.at < read.length) yield findingOf(invalid, read, list);
    yield* intermediate(read, list);
    if (!read.isPrefix) yield incompatible(read, list);
  }
  yield* disordered(list);
  yield* lostUpdates(list);
}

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
  { source, length }: Prefix,
  { writeOf }: List,
  { outcomes }: History,
): readonly InvalidElement[] => {
  const found = new Map<InvalidElement["name"], InvalidElement>();
  const seen = new Set<Name>();
  for (const [at, element] of source.slice(0, length).entries()) {
    const by = writeOf.get(element)?.by;
    const isAborted = by !== undefined && outcomes[by] === "aborted";
    const invalid = seen.has(element) ? "repeated-element" : isAborted ? "G1a" : null;
    const name = by === undefined ? "garbage-read" : invalid;
    if (name !== null && !found.has(name)) found.set(name, { name, at, element });
    seen.add(element);
  }
  return [...found.values()];
};

const findingOf = ({ name, element }: InvalidElement, read: Read, list: List): Finding => {
  const [{ by }, shown] = [read, nameText(element)];
  const start = `T1 read ${listText(read)} in ${list.name}`;
  if (name === "garbage-read")
    return { name, transactions: [by], why: [`${start}, but ${shown} was never appended`] };
  if (name === "repeated-element")
    return { name, transactions: [by], why: [`${start}, but ${shown} was appended only once`] };
  const why = [`${start}, although T2, which appended ${shown}, was aborted`];
  return { name, transactions: [by, list.writeOf.get(element)!.by], why };
};

/** G1b (intermediate read): a read ends with an element that was not its writer's final append. */
const intermediate = (read: Read, list: List): readonly Finding[] => {
  const append = read.last === undefined || read.isOwn ? undefined : list.writeOf.get(read.last);
  const final = append && list.lastOf.get(append.by)!;
  if (append === undefined || final === append) return [];
  const why = [
    `T1 read ${listText(read)} in ${list.name}, although T2, which appended ` +
      `${nameText(append.value)}, later appended ${nameText(final!.value)}`,
  ];
  return [{ name: "G1b", transactions: [read.by, append.by], why }];
};

const incompatible = (read: Read, { name, longest, longestBy }: List): Finding => {
  const why = [
    `T1 read ${listText(read)} in ${name}, and T2 read ${listText(longest)}: ` +
      "neither is a prefix of the other",
  ];
  return { name: "incompatible-orders", transactions: [read.by, longestBy], why };
};

/** Finds appends of one transaction that were read out of order, or with an earlier one missing. */
function* disordered({ name, writeOf, positionOf, longest }: List): Generator<Finding> {
  const placeOf = ({ value }: Step): number => positionOf.get(value) ?? Infinity;
  let last: Step | null = null;
  for (const append of writeOf.values()) {
    if (last?.by === append.by && placeOf(last) > placeOf(append)) {
      const why = [
        `T1 appended ${nameText(last.value)} to ${name} before ${nameText(append.value)}, ` +
          `but ${listText(longest)} was read`,
      ];
      yield { name: "incompatible-orders", transactions: [append.by], why };
    }
    last = append;
  }
}

/** Lost update: two transactions read the same version of a list, and both appended to it. */
function* lostUpdates(list: List): Generator<Finding> {
  const updaters = new Map<number, number>();
  for (const read of list.reads) {
    const { by, length, isOwn, isPrefix } = read;
    if (!list.lastOf.has(by) || isOwn || !isPrefix) continue;
    const other = updaters.get(length) ?? by;
    updaters.set(length, other);
    if (other === by) continue;
    const why = [
      `T1 and T2 both read ${listText(read)} in ${list.name}, and then both appended to it: ` +
        "one of them did not see what the other did",
    ];
    yield { name: "lost-update", transactions: [other, by], why };
  }
}

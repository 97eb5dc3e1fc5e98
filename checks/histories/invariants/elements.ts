/** Traces each element of a set through the adds and reads of a history. */
import type { Json } from "../../results/trace.ts";
import { byInvocation, type Operation } from "../linearizability/history.ts";
import { byKey, mapKey } from "../linearizability/values.ts";

export interface Element {
  readonly value: Json;
  /** The earliest-invoked add of this element; null if the element was read but never added. */
  add: Operation | null;
  /** The successful add of this element that completed first; null if none succeeded. */
  acknowledged: Operation | null;
  /** Among the reads that returned this element, the one that completed first. */
  seen: Operation | null;
  /** The first completed add or read that proves that the element is in the set. */
  known: Operation | null;
  /** The last-invoked read that returned this element. */
  lastPresent: Operation | null;
  /** The last-invoked read that did not return this element. */
  lastAbsent: Operation | null;
  /** A read that has the element twice. */
  twice: Operation | null;
}

export type Elements = ReadonlyMap<unknown, Element>;

/** The successful reads, in invocation order. */
export const successfulReads = (operations: readonly Operation[]): readonly Operation[] =>
  byInvocation(operations.filter(({ call, end }) => call.do === "read" && end !== null));

/**
 * Records for each element of a set when it was added, and when `reads` returned or missed it.
 * Takes time linear in the size of the history, however many elements a read lacks.
 */
export const elementsOf = (part: readonly Operation[], reads: readonly Operation[]): Elements => {
  const elements = new Map<unknown, Element>();
  const elementOf = (value: Json): Element =>
    elements.getOrInsertComputed(mapKey(value), () => createElement(value));

  for (const add of part) {
    if (add.call.do !== "add") continue;
    const element = elementOf(add.call["value"]!);
    if (element.add === null || add.start < element.add.start) element.add = add;
    if (add.end !== null) element.acknowledged = firstToEnd(element.acknowledged, add);
  }

  for (const [at, read] of reads.entries())
    for (const value of read.answer as readonly Json[]) {
      const element = elementOf(value);
      if (element.lastPresent === read) element.twice ??= read;
      else if (at > 0 && element.lastPresent !== reads[at - 1]) element.lastAbsent = reads[at - 1]!;
      element.lastPresent = read;
      element.seen = firstToEnd(element.seen, read);
    }

  const last = reads.at(-1) ?? null;
  for (const element of elements.values()) {
    if (element.lastPresent !== last) element.lastAbsent = last;
    element.known = firstToEnd(element.acknowledged, element.seen);
  }
  return elements;
};

const createElement = (value: Json): Element => ({
  value,
  add: null,
  acknowledged: null,
  seen: null,
  known: null,
  lastPresent: null,
  lastAbsent: null,
  twice: null,
});

const firstToEnd = (left: Operation | null, right: Operation | null): Operation | null =>
  left === null || (right !== null && right.end! < left.end!) ? right : left;

/**
 * Jepsen's stable latencies: for each element that the last read has, the time from its
 * acknowledgement or first sighting to the start of the last read that lacks it, or 0.
 * @param timeOf the time of a position in the history, such as an operation's `start`.
 */
export const stableLatencies = (
  operations: readonly Operation[],
  timeOf: (position: number) => number,
): readonly number[] =>
  byKey(operations).flatMap((part) => {
    const reads = successfulReads(part);
    return [...elementsOf(part, reads).values()]
      .filter(({ lastPresent }) => lastPresent !== null && lastPresent === reads.at(-1))
      .map(({ known, lastAbsent }) =>
        lastAbsent === null ? 0 : Math.max(0, timeOf(lastAbsent.start) - timeOf(known!.end!)),
      );
  });

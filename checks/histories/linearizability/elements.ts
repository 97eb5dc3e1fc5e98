/**
 * Judges a queue at once if no value is put in twice. After Henzinger, Sezgin and Vafeiadis,
 * "Aspect-Oriented Linearizability Proofs" (2013): there are four ways to go wrong, each of which
 * shows in the times of a few operations.
 */
import { isLostDequeue } from "./calls.ts";
import { inOrder, type Operation } from "./history.ts";
import { textOf } from "./values.ts";

/** The times of an operation: never is infinity. */
interface Span {
  readonly start: number;
  readonly end: number;
}

/** The times at which an element came in and went out. */
interface Element extends Span {
  out: Span | null;
}

/** Whether a queue is linearizable; null if that takes a search. */
export const isOrderedByElements = (operations: readonly Operation[]): boolean | null => {
  const elements = new Map<string, Element>();
  for (const { call, start, end } of operations) {
    if (call.do !== "enqueue") continue;
    const text = textOf(call["value"]!);
    if (elements.has(text)) return null;
    elements.set(text, { start, end: end ?? Infinity, out: null });
  }
  const empty: Operation[] = [];
  for (const operation of operations) {
    const { call, answer, start, end } = operation;
    if (call.do !== "dequeue" || end === null) continue;
    if (answer === null) {
      empty.push(operation);
      continue;
    }
    const element = elements.get(textOf(answer!));
    if (element === undefined || element.out !== null || end < element.start) return false;
    element.out = { start, end };
  }
  const all = [...elements.values()];
  takeOldest(all, operations);
  return !isOvertaken(all) && !isNeverEmpty(all, empty);
};

/**
 * Lets dequeues without an answer take the elements that no other has taken, the earliest the
 * oldest: whatever a younger element holds up, an older one does too.
 */
const takeOldest = (elements: readonly Element[], operations: readonly Operation[]): void => {
  const left = elements
    .filter(({ out, end }) => out === null && end < Infinity)
    .toSorted((one, other) => one.end - other.end);
  const takers = inOrder(operations.filter(isLostDequeue));
  for (const [at, { start }] of takers.slice(0, left.length).entries())
    left[at]!.out = { start, end: Infinity };
};

/** Whether an element left before one that was in the queue first. */
const isOvertaken = (elements: readonly Element[]): boolean => {
  const latestOut = latestStart(
    elements.map(({ end, out }) => ({ start: out?.start ?? Infinity, end })),
  );
  return elements.some(({ start, out }) => out !== null && latestOut(start) > out.end);
};

/** Whether there was always some element while a client was told that there is none. */
const isNeverEmpty = (elements: readonly Element[], empty: readonly Operation[]): boolean => {
  const filled: { readonly from: number; to: number }[] = [];
  const inside = elements.map(({ end, out }) => ({ from: end, to: out?.start ?? Infinity }));
  for (const { from, to } of inside.toSorted((one, other) => one.from - other.from)) {
    if (from >= to) continue;
    const last = filled.at(-1);
    if (last !== undefined && from < last.to) last.to = Math.max(last.to, to);
    else filled.push({ from, to });
  }
  const filledUntil = latestStart(filled.map(({ from, to }) => ({ start: to, end: from })));
  return empty.some(({ start, end }) => filledUntil(start) > end!);
};

/** Returns, for a time, the latest start of an operation that has ended before. */
const latestStart = (operations: readonly Span[]): ((time: number) => number) => {
  const ended = operations.toSorted((one, other) => one.end - other.end);
  const starts: number[] = [];
  for (const { start } of ended) starts.push(Math.max(start, starts.at(-1) ?? -Infinity));
  return (time) => {
    let [low, high] = [0, ended.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (ended[middle]!.end < time) low = middle + 1;
      else high = middle;
    }
    return starts[low - 1] ?? -Infinity;
  };
};

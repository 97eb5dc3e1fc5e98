/** Fast paths: decide linearizability without search, if the values of a history are distinct. */
import { firstIndex } from "../../base/collections.ts";
import type { Json } from "../../results/trace.ts";
import { byInvocation, type Operation } from "./history.ts";
import { isPendingDequeue } from "./validate.ts";
import { mapKey, isRead, isRelative, sortedJson } from "./values.ts";

// Fast path: checks a queue for linearizability without search if all enqueued values are distinct.
// After Henzinger, Sezgin and Vafeiadis, "Aspect-Oriented Linearizability Proofs" (2013): there are
// four kinds of violation, each visible in the intervals of a few operations.

/** An operation's interval from invocation to completion. The end is infinite while pending. */
interface Span {
  readonly start: number;
  readonly end: number;
}

/** A queue element: the intervals of its enqueue and of its dequeue (`out`), if any. */
interface Element extends Span {
  out: Span | null;
}

/** Whether a queue history is linearizable; null if a value is enqueued twice. */
export const isQueueLinearizable = (operations: readonly Operation[]): boolean | null => {
  const elements = new Map<string, Element>();
  for (const { call, start, end } of operations) {
    if (call.do !== "enqueue") continue;
    const text = sortedJson(call["value"]!);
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
    const element = elements.get(sortedJson(answer!));
    if (element === undefined || element.out !== null || end < element.start) return false;
    element.out = { start, end };
  }
  const all = [...elements.values()];
  matchPendingDequeues(all, operations);
  return !violatesFifo(all) && !hasFalseEmpty(all, empty);
};

/**
 * Matches pending dequeues to the elements never dequeued, the earliest dequeue to the oldest
 * element. Greedy matching suffices: any operation that must wait for a younger element to leave
 * the queue must also wait for an older one.
 */
const matchPendingDequeues = (elements: readonly Element[], all: readonly Operation[]): void => {
  const left = elements
    .filter(({ out, end }) => out === null && end < Infinity)
    .toSorted((one, other) => one.end - other.end);
  const pendingDequeues = byInvocation(all.filter(isPendingDequeue));
  for (const [at, { start }] of pendingDequeues.slice(0, left.length).entries())
    left[at]!.out = { start, end: Infinity };
};

/** Detects a FIFO violation: an element was dequeued before one that was enqueued earlier. */
const violatesFifo = (elements: readonly Element[]): boolean => {
  const latestOut = latestStart(
    elements.map(({ end, out }) => ({ start: out?.start ?? Infinity, end })),
  );
  return elements.some(({ start, out }) => out !== null && latestOut(start) > out.end);
};

/** Whether a dequeue returned "empty" although the queue was non-empty throughout its interval. */
const hasFalseEmpty = (elements: readonly Element[], empty: readonly Operation[]): boolean => {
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

/** Returns a lookup: the latest start among the intervals that end before a given time. */
const latestStart = (operations: readonly Span[]): ((time: number) => number) => {
  const ended = operations.toSorted((one, other) => one.end - other.end);
  const starts: number[] = [];
  for (const { start } of ended) starts.push(Math.max(start, starts.at(-1) ?? -Infinity));
  return (time) => starts[firstIndex(ended, ({ end }) => end >= time) - 1] ?? -Infinity;
};

// Fast path: checks a register for linearizability without search if all written values are
// distinct, so that each read identifies its write. After Gibbons and Korach, "Testing Shared
// Memories" (1997): the operations on one value are contiguous in any linearization, and two values
// conflict only if real time rules out both of their orders.

/** A Gibbons-Korach zone: the time interval determined by one value's write and its reads. */
interface Zone {
  /** The earliest completion and the latest invocation among the operations on this value. */
  end: number;
  start: number;
  /** The invocation time of the value's write. */
  written: number;
}

/** Whether a history of reads and writes is linearizable; null if it needs the general search. */
export const isRegisterLinearizable = (
  operations: readonly Operation[],
  initial: Json,
): boolean | null => {
  if (operations.some((one) => isRelative(one) || one.call.do === "compare-and-set")) return null;
  const zones = new Map<unknown, Zone>([
    [mapKey(initial), { end: -Infinity, start: -Infinity, written: -Infinity }],
  ]);
  const reads = operations.filter(({ call, end }) => isRead(call.do) && end !== null);
  const read = new Set([mapKey(initial), ...reads.map(({ answer }) => mapKey(answer!))]);
  for (const { call, start, end } of operations) {
    if (isRead(call.do)) continue;
    const value = mapKey(call["value"]!);
    if (zones.has(value)) return null;
    // A pending write whose value is never read need not have taken effect.
    if (end !== null || read.has(value))
      zones.set(value, { end: end ?? Infinity, start, written: start });
  }
  for (const { answer, start, end } of reads) {
    const zone = zones.get(mapKey(answer!));
    if (zone === undefined || end! < zone.written) return false;
    zone.end = Math.min(zone.end, end!);
    zone.start = Math.max(zone.start, start);
  }
  return areCompatible([...zones.values()]);
};

/**
 * The zone test. In a forward zone (earliest completion before latest invocation) the register must
 * hold that value throughout. No two forward zones may overlap, and none may contain a backward
 * zone.
 */
const areCompatible = (zones: readonly Zone[]): boolean => {
  const forward = zones
    .filter(({ end, start }) => end < start)
    .toSorted((one, other) => one.end - other.end);
  if (forward.some(({ end }, index) => index > 0 && end < forward[index - 1]!.start)) return false;
  const heldUntil = latestStart(forward);
  return zones.every(({ end, start }) => end < start || end >= heldUntil(start));
};

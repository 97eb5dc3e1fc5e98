/**
 * Judges a register at once if no value is written twice, so that every read tells its write. After
 * Gibbons and Korach, "Testing Shared Memories" (1997): the operations of one value lie together in
 * every order, and two values can be ordered unless their times rule out both ways.
 */
import type { Json } from "../../results/trace.ts";
import { isRead } from "./calls.ts";
import type { Operation } from "./history.ts";
import { textOf } from "./values.ts";

/** The time of a value: all its operations have to take place between them, or at each of both. */
interface Zone {
  /** The first end and the last start of its operations. */
  end: number;
  start: number;
  /** The start of its write. */
  written: number;
}

/** Whether reads and writes are linearizable; null if that takes a search. */
export const isOrderedByZones = (
  operations: readonly Operation[],
  initial: Json,
): boolean | null => {
  if (operations.some(({ call }) => call.do === "append" || call.do === "compare-and-set"))
    return null;
  const zones = new Map<string, Zone>([
    [textOf(initial), { end: -Infinity, start: -Infinity, written: -Infinity }],
  ]);
  const reads = operations.filter(({ call, end }) => isRead(call.do) && end !== null);
  const read = new Set([textOf(initial), ...reads.map(({ answer }) => textOf(answer!))]);
  for (const { call, start, end } of operations) {
    if (isRead(call.do)) continue;
    const text = textOf(call["value"]!);
    if (zones.has(text)) return null;
    // Without an answer and unread it need not have taken effect.
    if (end !== null || read.has(text))
      zones.set(text, { end: end ?? Infinity, start, written: start });
  }
  for (const { answer, start, end } of reads) {
    const zone = zones.get(textOf(answer!));
    if (zone === undefined || end! < zone.written) return false;
    zone.end = Math.min(zone.end, end!);
    zone.start = Math.max(zone.start, start);
  }
  return areApart([...zones.values()]);
};

/**
 * A value whose first operation ends before its last one starts holds the register in between: no
 * other such value may do so at the same time, and no other value may fit in only there.
 */
const areApart = (zones: readonly Zone[]): boolean => {
  const holding = zones
    .filter(({ end, start }) => end < start)
    .toSorted((one, other) => one.end - other.end);
  if (holding.some(({ end }, index) => index > 0 && end < holding[index - 1]!.start)) return false;
  let last = 0;
  return zones
    .filter(({ end, start }) => end >= start)
    .toSorted((one, other) => one.start - other.start)
    .every(({ end, start }) => {
      while (last < holding.length && holding[last]!.end < start) last++;
      return last === 0 || end >= holding[last - 1]!.start;
    });
};

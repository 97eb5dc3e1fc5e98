/**
 * Fast path: checks a register for linearizability without search if all written values are
 * distinct, so that each read identifies its write. After Gibbons and Korach, "Testing Shared
 * Memories" (1997): the operations on one value are contiguous in any linearization, and two values
 * conflict only if real time rules out both of their orders.
 */
import type { Json } from "../../results/trace.ts";
import type { Operation } from "./history.ts";
import { identityOf, isRead, isRelative } from "./values.ts";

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
    [identityOf(initial), { end: -Infinity, start: -Infinity, written: -Infinity }],
  ]);
  const reads = operations.filter(({ call, end }) => isRead(call.do) && end !== null);
  const read = new Set([identityOf(initial), ...reads.map(({ answer }) => identityOf(answer!))]);
  for (const { call, start, end } of operations) {
    if (isRead(call.do)) continue;
    const value = identityOf(call["value"]!);
    if (zones.has(value)) return null;
    // A pending write whose value is never read need not have taken effect.
    if (end !== null || read.has(value))
      zones.set(value, { end: end ?? Infinity, start, written: start });
  }
  for (const { answer, start, end } of reads) {
    const zone = zones.get(identityOf(answer!));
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
  let last = 0;
  return zones
    .filter(({ end, start }) => end >= start)
    .toSorted((one, other) => one.start - other.start)
    .every(({ end, start }) => {
      while (last < forward.length && forward[last]!.end < start) last++;
      return last === 0 || end >= forward[last - 1]!.start;
    });
};

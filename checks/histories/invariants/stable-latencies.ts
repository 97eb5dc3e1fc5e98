/** Measures how long the elements of a set take to reach every replica. */
import type { Operation } from "../linearizability/history.ts";
import { byKey } from "../linearizability/values.ts";
import { elementsOf, readsOf } from "./elements.ts";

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
    const reads = readsOf(part);
    return [...elementsOf(part, reads).values()]
      .filter(({ lastPresent }) => lastPresent !== null && lastPresent === reads.at(-1))
      .map(({ known, lastAbsent }) =>
        lastAbsent === null ? 0 : Math.max(0, timeOf(lastAbsent.start) - timeOf(known!.end!)),
      );
  });

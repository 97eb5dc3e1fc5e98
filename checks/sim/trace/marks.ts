/** Finds the entry of the log in which each deviation takes effect. */
import type { Deviation } from "../kernel/choices.ts";
import type { Log } from "../kernel/log.ts";
import { deviationText, partsOf } from "./deviation-text.ts";

/** The sites whose choice is about the event that is scheduled next. */
const OF_NEXT = new Set(["start", "net", "ipc", "split", "disk"]);
/** The sites of faults that have entries of their own. */
const FAULTS = new Set(["before", "after"]);

/** The deviations in words, by the index of their entry. */
export const marksOf = (log: Log): ReadonlyMap<number, readonly string[]> => {
  const { entries, sendings } = log;
  const marks = new Map<number, readonly string[]>();
  const mark = (deviation: Deviation, chosen: number): void => {
    const [word, host] = partsOf(deviation);
    if (FAULTS.has(word)) return;
    const later = entries.findIndex((entry, at) =>
      word === "timer"
        ? at > chosen && entry.host === host
        : OF_NEXT.has(word) && entry.origin?.deviation === deviation,
    );
    const isInFlight = later < 0 && (word === "net" || word === "ipc");
    const sending = sendings.find(({ origin }) => isInFlight && origin.deviation === deviation);
    const text = deviationText(deviation) + (sending ? `: ${sending.label()}` : "");
    const at = later < 0 ? chosen : later;
    marks.set(at, [...(marks.get(at) ?? []), text]);
  };
  for (const [at, { deviations }] of [log, ...entries].entries())
    for (const deviation of deviations) mark(deviation, at - 1);
  return marks;
};

/** Finds the entries of a log on which its outcome causally depends. */
import { isInjectedEvent } from "../../results/constants.ts";
import type { Recording } from "./recording.ts";

/**
 * Returns for each entry whether it happens before one of `outcomes`. Hosts that share a disk count
 * as one process, and a fault always counts.
 */
export const causalPast = (
  { log, stage }: Recording,
  outcomes: Iterable<number>,
): readonly boolean[] => {
  const { machines } = stage.observer.run;
  const isPast = log.entries.map(({ kind, host }) => isInjectedEvent(kind) || host === null);
  for (const at of outcomes) if (at >= 0) isPast[at] = true;
  const reached = new Set<unknown>();
  for (let at = isPast.length - 1; at >= 0; at--) {
    const { host, origin } = log.entries[at]!;
    const process = machines.get(host?.toLowerCase() ?? "")?.disk ?? host;
    if (!isPast[at] && !reached.has(process)) continue;
    isPast[at] = true;
    reached.add(process);
    if (origin !== null && origin.cause >= 0) isPast[origin.cause] = true;
  }
  return isPast;
};

/** The progress line of a run. */
import type { RunProgress } from "../../harness/run/run-workload.ts";
import { countsText, excerpt } from "./run-summary.ts";

const PHASES = {
  calls: null,
  recovery: "waiting for the nodes to converge",
  "final reads": "final reads",
  check: "checking the history",
} as const;

/** Such as `12 s, 1,170 ok, 23 unknown; fault: partition`. */
export const progressText = (progress: RunProgress): string => {
  const { phase, seconds, fault } = progress;
  const now = fault === null ? PHASES[phase] : `fault: ${excerpt(fault, 40)}`;
  return `${Math.floor(seconds)} s, ${countsText(progress)}${now === null ? "" : `; ${now}`}`;
};

/** Marks: the notable steps of a run, such as a vote or a commit, at which the search aims faults. */
import { increase } from "../../base/collections.ts";
import type { Incarnation, Machine, Run } from "./interfaces.ts";

/** The kind of mark for a request to add a node to a cluster, or to remove one. */
export const MEMBERSHIP_REQUEST = "membership-request";

/** The tally of the stalls of goroutines. Storms aim at them as at marks, but no trace shows a mark. */
export const GOROUTINE_STALL = "goroutine stall";

interface Marks {
  /** How many marks of each kind the run has had. */
  readonly counts: Map<string, number>;
  onMark: ((kind: string, machine: Machine) => void) | null;
}

const createMarks = (): Marks => ({ counts: new Map(), onMark: null });

export const marksOf = (run: Run): Marks => run.extension(createMarks);

/** Marks the current step of a process, or the step that it has just taken. */
export const mark = ({ run, machine, isAlive }: Incarnation, kind: string, text?: string): void => {
  if (!isAlive) return;

  const { counts, onMark } = marksOf(run);
  increase(counts, kind);
  onMark?.(kind, machine);
  run.log?.entries.at(-1)?.marks.push({ host: machine.name, kind, text });
};

/**
 * Counts an event for the report, without marking a step at which faults could be aimed.
 * @param kind has a space, which no kind of `mark` has.
 */
export const tally = (run: Run, kind: `${string} ${string}`): void =>
  increase(marksOf(run).counts, kind);

export const isTally = (kind: string): boolean => kind.includes(" ");

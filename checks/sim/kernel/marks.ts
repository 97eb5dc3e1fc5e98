/** Marks: the notable steps of a run, such as a vote or a commit, at which the search aims faults. */
import { increase } from "../../base/collections.ts";
import type { Incarnation, Run } from "./interfaces.ts";

const createMarks = () => ({
  /** How many marks of each kind the run has had. */
  counts: new Map<string, number>(),
});

export const marksOf = (run: Run) => run.extension(createMarks);

/** Marks the current step of a process, or the step that it has just taken. */
export const mark = ({ run, isAlive }: Incarnation, kind: string, text?: string): void => {
  if (!isAlive) return;
  increase(marksOf(run).counts, kind);
  run.log?.entries.at(-1)?.marks.push({ kind, text });
};

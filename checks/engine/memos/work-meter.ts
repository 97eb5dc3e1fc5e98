/**
 * Enforces limits while one state is expanded, which can take millions of rule calls. Memos charge
 * their work to whoever is running on this thread, so they keep no reference to a search.
 */
import { Interrupted } from "../../base/errors.ts";

/** The cost of a rule call, where a partial result of a node's synchronous round costs 1. */
export const RULE_COST = 1 << 6;
/** The work between two limit checks. */
const WORK_APART = 1 << 13;

export interface WorkMeter {
  /** Whether a limit is reached. */
  readonly isOver: () => boolean;
  /** The work since the last limit check. */
  work: number;
}

let running: WorkMeter | null = null;

/** Runs synchronous code, and charges its work to a meter that checks the search limits. */
export const metered = <T>(meter: WorkMeter | null, run: () => T): T => {
  const outer = running;
  running = meter;
  try {
    return run();
  } finally {
    running = outer;
  }
};

/** Counts work towards the next check of the search limits. @throws Interrupted at a limit. */
export const charge = (work: number): void => {
  if (running === null || (running.work += work) < WORK_APART) return;
  running.work = 0;
  if (running.isOver()) throw new Interrupted("a limit was reached while one state was expanded");
};

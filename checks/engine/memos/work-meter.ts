/**
 * Enforces limits while one state is expanded, which can take millions of rule calls. Memos charge
 * their work to whoever is running on this thread, so they keep no reference to a search.
 */
import { Interrupted } from "../../base/errors.ts";

/** The work of one rule call, in units of one partial result of a round's turn. */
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

/** Runs synchronous code, and charges the memo misses in it to a meter. */
export const metered = <T>(meter: WorkMeter | null, run: () => T): T => {
  const outer = running;
  running = meter;
  try {
    return run();
  } finally {
    running = outer;
  }
};

/** @throws Interrupted if the running meter has reached a limit. */
export const charge = (work: number): void => {
  if (running === null || (running.work += work) < WORK_APART) return;
  running.work = 0;
  if (running.isOver()) throw new Interrupted("a limit was reached within one turn");
};

/**
 * Enforces time and memory limits while one state is expanded, which can take millions of rule
 * calls. Memoised functions report their work to this thread's current meter, so they need no
 * reference to a search.
 */
import { Interrupted } from "../../base/errors.ts";
import { onTermination } from "../../base/host/host.ts";

/** The work units charged for a rule call. A cheap operation, such as a cache hit, costs 1. */
export const RULE_COST = 1 << 6;
/** The number of work units between two checks of the time and memory limits. */
export const WORK_PER_POLL = 1 << 13;

export interface WorkMeter {
  /** Whether the search has reached a limit, such as that of time or memory, and must stop. */
  readonly isOver: () => boolean;
  /** The work units charged since the time and memory limits were last checked. */
  work: number;
}

let currentMeter: WorkMeter | null = null;
onTermination(() => {
  currentMeter = null;
});

/** Runs synchronous code, and charges its work to a meter that checks the search limits. */
export const runMetered = <T>(meter: WorkMeter | null, run: () => T): T => {
  const outer = currentMeter;
  currentMeter = meter;
  try {
    return run();
  } finally {
    currentMeter = outer;
  }
};

let workListener: ((work: number) => void) | null = null;

/** Tells a listener of the work of all searches on this thread, just before they check their limits. */
export const observingWork = async <T>(
  listener: (work: number) => void,
  run: () => Promise<T>,
): Promise<T> => {
  workListener = listener;
  try {
    return await run();
  } finally {
    workListener = null;
  }
};

/** Counts work towards the next check of the search limits. @throws Interrupted at a limit. */
export const charge = (work: number): void => {
  if (currentMeter === null) return;
  currentMeter.work += work;
  if (currentMeter.work < WORK_PER_POLL) return;

  workListener?.(currentMeter.work);
  currentMeter.work = 0;
  if (currentMeter.isOver())
    throw new Interrupted("a limit was reached while one state was expanded");
};

/** The resource limits of a search, and their enforcement inside one long-running step. */
import { Interrupted } from "../../base/errors.ts";

export interface Limits {
  readonly maxStates: number;
  readonly maxDepth: number;
  /** The memory limit for the whole process, in bytes. */
  readonly maxMemory: number;
  /** The time limit, in seconds. */
  readonly timeout: number;
}

/** The work between two limit checks, in units of one partial result of a round's turn. */
const WORK_APART = 1 << 13;

/**
 * Returns a callback that enforces limits during a long-running step. It takes the work done since
 * its last call, and throws `Interrupted` once `isOver` returns true.
 */
export const pacing = (isOver: () => boolean): ((work: number) => void) => {
  let done = 0;
  return (work) => {
    done += work;
    if (done < WORK_APART) return;
    done = 0;
    if (isOver()) throw new Interrupted("a limit was reached within one turn");
  };
};

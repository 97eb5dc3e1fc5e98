/** Limits of a search, and how long work inside a single turn notices them. */
import { Interrupted } from "../../base/errors.ts";

export interface Limits {
  readonly maxStates: number;
  readonly maxDepth: number;
  /** Memory of the whole process, in bytes. */
  readonly maxMemory: number;
  /** In seconds. */
  readonly timeout: number;
}

/** Work between two checks of the limits, in turn drafts. */
const WORK_APART = 1 << 13;

/**
 * Returns a callback for work that may take very long inside one turn. It is called with the work
 * done since its last call, and throws `Interrupted` once `isOver` returns true.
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

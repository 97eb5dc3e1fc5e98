/** Limits the work of a search that verifies a pass in rounds, where one turn can take very long. */
import { TooManyReadings } from "../../../engine/rounds/sequences.ts";
import type { CheckTask } from "../task.ts";

/** How many partial results of turns a verifying search may always compute, in about a second. */
export const MAX_READINGS = 100_000;

/**
 * Returns how many partial results of turns a verifying search may compute.
 * @param work that of the first search, which the verification may match.
 */
export const maxReadingsOf = ({ options }: CheckTask, work: number): number =>
  options.verifyReductions === true ? Infinity : Math.max(MAX_READINGS, work);

export const unlessTooManyReadings = <T>(search: Promise<T>): Promise<T | null> =>
  search.catch((error: unknown) => {
    if (error instanceof TooManyReadings) return null;
    throw error;
  });

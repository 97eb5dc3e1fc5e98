/** The reader's warnings about timestamps, which some checks of a history can settle. */

const BACKWARDS = "time runs backwards";

export const SORTED_BY_TIME = `${BACKWARDS}, so the events are ordered by time, which is right only if all clients share a clock`;
export const LINES_OVER_TIME = `${BACKWARDS}, but the order of the lines is used`;
export const OVERLAPPING_CALLS =
  "two calls of one client overlap, so the times may be too coarse or in different units";

/** Whether a warning concerns only the real-time order of calls. */
export const isAboutTime = (warning: string): boolean =>
  warning.includes(BACKWARDS) || warning.endsWith(OVERLAPPING_CALLS);

/** Whether a warning says that the timestamps give another order than the one that was read. */
export const isAboutRivalOrder = (warning: string): boolean => warning.endsWith(LINES_OVER_TIME);

/** The heading above the cycle of a lasso, in terminal and HTML reports. */
export const LOOP_HEADING = "loop, repeats forever:";

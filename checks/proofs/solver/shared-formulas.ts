/** Keeps queries small by reusing formulas that differ only in the names of their own variables. */
import type { Formula } from "./formula.ts";

/**
 * Returns a function that calls `build` with a new prefix for the names of its solver variables, such
 * as `g3_`. If an earlier formula differs only in that prefix, it returns the earlier formula instead.
 */
export const createFormulaSharer = () => {
  const shared = new Map<string, Formula>();
  return (build: (prefix: string) => Formula): Formula =>
    shared.getOrInsertComputed(JSON.stringify(build("")), () => build(`g${shared.size}_`));
};

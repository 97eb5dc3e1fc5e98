/** Finds the state of Jest's `expect` without importing Jest, which a project may not have. */

interface JestState {
  readonly suppressedErrors: Error[];
  /** Returns a name only within `test.concurrent`. */
  readonly currentConcurrentTestName?: () => string | undefined;
}

/** Undefined under any other runner. */
export const jestState = (): JestState | undefined => {
  const state = (globalThis as Record<symbol, { state?: Partial<JestState> } | undefined>)[
    Symbol.for("$$jest-matchers-object")
  ]?.state;
  return Array.isArray(state?.suppressedErrors) ? (state as JestState) : undefined;
};

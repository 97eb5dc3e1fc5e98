/** Finds the running Vitest test without importing Vitest, which a project may not have. */

/** The parts of a Vitest test or suite that are needed to wait for its end. */
export interface VitestTask {
  readonly result?: { readonly state: string } | undefined;
  readonly file?: VitestTask;
  readonly tasks?: readonly VitestTask[];
  readonly context?: { readonly onTestFinished: (listener: () => void) => void };
}

/** The test that Vitest has started last; undefined under any other runner. */
export const latestTest = (): VitestTask | undefined =>
  (globalThis as { __vitest_worker__?: { current?: VitestTask } }).__vitest_worker__?.current;

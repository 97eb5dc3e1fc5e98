/**
 * Fails a test that ends before its asynchronous assertion. Without `await`, the runner would report
 * a pass, and might exit before the search has found anything.
 */
import { UsageError } from "../base/errors.ts";
import { failOnEarlyExit } from "../base/host/early-exit.ts";
import { jestState } from "../base/host/jest-state.ts";
import { latestTest, type VitestTask } from "../base/host/vitest-worker.ts";
import { orNull } from "../base/values.ts";

const testsIn = (task: VitestTask): readonly VitestTask[] => task.tasks?.flatMap(testsIn) ?? [task];

/** Makes a runner fail with `error` if it passes before the returned function is called. */
type Watch = (error: () => Error) => () => void;

const inVitest =
  (caller: VitestTask): Watch =>
  (error) => {
    let isPending = true;
    // Outside of a test, as in `beforeAll`, there is no hook, or it throws.
    const watch = (test: VitestTask): void =>
      void orNull(() => test.context?.onTestFinished(() => onEnd(test)));

    const onEnd = (test: VitestTask): void => {
      if (!isPending || test.result?.state !== "pass") return;
      // Among concurrent tests, the caller may be another one, which is still waiting.
      const running = testsIn(test.file ?? test).find((other) => other.result?.state === "run");
      if (running !== undefined) return watch(running);
      throw error();
    };

    watch(caller);
    return () => (isPending = false);
  };

/** Jest adds the suppressed errors of its matchers to the next test that ends. */
const inJest =
  (suppressed: Error[]): Watch =>
  (error) => {
    const added = error();
    suppressed.push(added);
    return () => {
      if (suppressed.includes(added)) suppressed.splice(suppressed.indexOf(added), 1);
    };
  };

const watchOf = (caller: VitestTask | undefined): Watch | undefined => {
  if (caller !== undefined) return inVitest(caller);
  const jest = jestState();
  // Other runners, such as `node:test`, fail on the unhandled rejection of a failed assertion,
  // unless they are told to exit first, as by `--test-force-exit`.
  if (jest === undefined) return failOnEarlyExit;
  // Among concurrent tests, another one could end first, and would get the error.
  return jest.currentConcurrentTestName?.() === undefined
    ? inJest(jest.suppressedErrors)
    : undefined;
};

/**
 * Returns `result`, and fails the test if that passes while `result` is pending.
 * @param call the function before which `await` belongs.
 */
export const requireAwait = <Result>(
  call: string,
  result: Promise<Result>,
  caller = latestTest(),
): Promise<Result> =>
  result.finally(
    watchOf(caller)?.(
      () => new UsageError(`the test ended before its check: put \`await\` before \`${call}\``),
    ),
  );

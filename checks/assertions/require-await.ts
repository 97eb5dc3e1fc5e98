/**
 * Fails a Vitest test that ends before its asynchronous assertion. Without `await`, Vitest would
 * exit before the search has found anything.
 */
import { UsageError } from "../base/errors.ts";
import { latestTest, type VitestTask } from "../base/host/vitest-task.ts";
import { orNull } from "../base/values.ts";

const testsIn = (task: VitestTask): readonly VitestTask[] => task.tasks?.flatMap(testsIn) ?? [task];

/**
 * Returns `result`, and fails the test if that passes while `result` is pending.
 * @param call the function before which `await` belongs.
 */
export const requireAwait = <Result>(
  call: string,
  result: Promise<Result>,
  caller = latestTest(),
): Promise<Result> => {
  let isPending = true;
  // Outside of a test, as in `beforeAll`, there is no hook, or it throws.
  const watch = (test: VitestTask): void =>
    void orNull(() => test.context?.onTestFinished(() => onEnd(test)));

  const onEnd = (test: VitestTask): void => {
    if (!isPending || test.result?.state !== "pass") return;
    // Among concurrent tests, the caller may be another one, which is still waiting.
    const running = testsIn(test.file ?? test).find((other) => other.result?.state === "run");
    if (running !== undefined) return watch(running);
    throw new UsageError(`the test ended before its check: put \`await\` before \`${call}\``);
  };

  if (caller !== undefined) watch(caller);
  return result.finally(() => (isPending = false));
};

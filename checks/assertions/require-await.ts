/**
 * Fails a Vitest test that ends before its asynchronous assertion. Without `await`, Vitest would
 * exit before the search has found anything. This file does not import Vitest, since the plain
 * assertions serve any runner.
 */
import { UsageError } from "../base/errors.ts";
import { orNull } from "../base/values.ts";

/** The parts of a Vitest test or suite that are needed here. */
interface Task {
  readonly result?: { readonly state: string } | undefined;
  readonly file?: Task;
  readonly tasks?: readonly Task[];
  readonly context?: { readonly onTestFinished: (listener: () => void) => void };
}

/** The test that Vitest has started last; undefined under any other runner. */
const latestTest = (): Task | undefined =>
  (globalThis as { __vitest_worker__?: { current?: Task } }).__vitest_worker__?.current;

const testsIn = (task: Task): readonly Task[] => task.tasks?.flatMap(testsIn) ?? [task];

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
  const watch = (test: Task): void =>
    void orNull(() => test.context?.onTestFinished(() => onEnd(test)));

  const onEnd = (test: Task): void => {
    if (!isPending || test.result?.state !== "pass") return;
    // Among concurrent tests, the caller may be another one, which is still waiting.
    const running = testsIn(test.file ?? test).find((other) => other.result?.state === "run");
    if (running !== undefined) return watch(running);
    throw new UsageError(`the test ended before its check: put \`await\` before \`${call}\``);
  };

  if (caller !== undefined) watch(caller);
  return result.finally(() => (isPending = false));
};

/**
 * The public `runWorkload`, which tests a real system with concurrent clients under faults. It
 * validates the user's options, and returns the recorded calls together with the report.
 */
import {
  FUNCTION,
  isFunction,
  isListOf,
  isText,
  NAME_LIST,
  type Rule,
  SIGNAL,
  enforceOptionRules,
  whole,
} from "../../base/options.ts";
import { isRecord } from "../../base/values.ts";
import { validateAccepts } from "../../results/accepts-option.ts";
import { RUN_ACCEPTS } from "../../results/run-caveats.ts";
import { type RecordedCall, Recorder, type Request } from "./recorder.ts";
import type { RunReport } from "./report.ts";
import { type DriveOptions, driveWorkload } from "./run-workload.ts";

/**
 * The options of `runWorkload`: which calls to make, how to perform them, and which faults to
 * inject.
 * @category Running a test
 * @interface
 */
export type RunOptions<R extends Request = Request> = Omit<
  DriveOptions<R>,
  "recorder" | "beforeFinalReads" | "readsEveryNode" | "onUnansweredRead" | "beforeCheck"
>;

/**
 * The result of `runWorkload`: its report, and every call that was made.
 * @category Results
 */
export interface WorkloadRun {
  /** The verdict and the statistics of the run. */
  readonly report: RunReport;
  /** Every call that the clients made, in invocation order. */
  readonly calls: readonly RecordedCall[];
}

/**
 * Tests a real system by making concurrent calls through your client while injecting your faults.
 * Then it ends all faults, reads back the data that was written, and checks the history of calls
 * against the workload's guarantee.
 *
 * @throws UsageError for invalid options.
 * @example
 * ```ts
 * import { assertPassed, counter, runWorkload } from "strategos/harness";
 *
 * declare const likes: { add(amount: number): Promise<void>; read(): Promise<number> };
 *
 * const run = await runWorkload({
 *   workload: counter(),
 *   invoke: (call) => (call.do === "add" ? likes.add(call.amount) : likes.read()),
 *   seconds: 5,
 * });
 * assertPassed(run);
 * ```
 * @category Running a test
 */
export const runWorkload = async <R extends Request>(
  options: RunOptions<R>,
): Promise<WorkloadRun> => {
  const valid = enforceOptionRules(options, "runWorkload", RULES, ["workload", "invoke"]);
  validateAccepts(valid.accepts, RUN_ACCEPTS);
  const recorder = new Recorder();
  return { report: await driveWorkload({ ...valid, recorder }), calls: recorder.calls };
};

const isBetween = (value: unknown, min: number, max: number): boolean =>
  typeof value === "number" && value >= min && value <= max;

/**
 * The largest value of any option that is a duration in seconds. Node would fire a timer of more
 * than 2^31 ms immediately.
 */
const MAX_SECONDS = 1_000_000;

const seconds = (min: number): Rule => [
  `a number of seconds from ${min} to ${MAX_SECONDS}`,
  (value) => isBetween(value, min, MAX_SECONDS),
];

const RULES: Readonly<Record<keyof RunOptions, Rule>> = {
  workload: [
    "a workload, such as listAppend()",
    (value) =>
      isRecord(value) &&
      isText(value["name"]) &&
      isRecord(value["check"]) &&
      isFunction(value["start"]),
  ],
  invoke: ["a function that performs a call", isFunction],
  nodes: ["a list of names or addresses", (value) => isListOf(value, isText)],
  seconds: seconds(0.001),
  rate: ["a number of calls a second", (value) => isBetween(value, 0, Infinity)],
  concurrency: whole(1),
  timeout: seconds(0.001),
  faults: [
    "functions by name, as in { pause }",
    (value) => isRecord(value) && Object.values(value).every(isFunction),
  ],
  interval: seconds(0.001),
  faultTimeout: seconds(0.001),
  recovery: seconds(0),
  seed: whole(0),
  availability: ["a fraction from 0 to 1", (value) => isBetween(value, 0, 1)],
  checkSeconds: seconds(0.001),
  accepts: NAME_LIST,
  signal: SIGNAL,
  onProgress: FUNCTION,
};

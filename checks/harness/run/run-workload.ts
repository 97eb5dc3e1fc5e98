/** Runs a workload against a real system: calls under faults, healing, final reads, the check. */
import { setMaxListeners } from "node:events";
import { Random } from "../../base/random.ts";
import { runCaveat } from "../../results/run-caveats.ts";
import type { CallCounts } from "../../results/test-report.ts";
import { defaultInterval, runNemesis, type Fault } from "../nemesis/schedule.ts";
import { abortableSleep } from "../processes/sleep.ts";
import {
  assumptionsOfRun,
  caveatsOfNodes,
  dropAssumptionsUnlessPassed,
  withCaveats,
} from "./assumptions.ts";
import { checkRun, WORKLOAD_INTERRUPTED, type CheckRunOptions } from "./check-run.ts";
import { Clients, type Invoke } from "./clients.ts";
import { Recorder, type Request } from "./recorder.ts";
import type { RunReport } from "./report.ts";
import { countsOf } from "./statistics.ts";
import type { Workload } from "./workload.ts";

export interface DriveOptions<R extends Request = Request> extends CheckRunOptions {
  /** Which calls the clients make and how they are checked, such as `keyValue()`. */
  readonly workload: Workload<R>;
  /** Performs one call on the real system, and returns its response. */
  readonly invoke: Invoke<R>;
  /** Names or addresses of the servers, among which the clients are spread. */
  readonly nodes?: readonly string[];
  /** How long clients make calls. Default: 10. */
  readonly seconds?: number;
  /** Calls a second, of all clients together; may be `Infinity`. Default: 100. */
  readonly rate?: number;
  /** The number of clients. Default: two for each node, and at least 4. */
  readonly concurrency?: number;
  /** Seconds after which the outcome of a call is unknown. Default: 5. */
  readonly timeout?: number;
  /** The faults to inject, by name, one at a time. */
  readonly faults?: Readonly<Record<string, Fault>>;
  /**
   * The mean duration in seconds of a fault, and of the quiet period before it. The default is
   * short enough for every kind of fault to occur.
   */
  readonly interval?: number | undefined;
  /**
   * The time limit in seconds for injecting a fault, and separately for healing it. Default: 60.
   */
  readonly faultTimeout?: number;
  /**
   * The seconds that the system gets to recover after the last fault. A final read that fails is
   * retried for this long. An eventually consistent workload also waits this long before its final
   * reads. Default: 10.
   */
  readonly recovery?: number | undefined;
  /** The random seed for the schedule of faults and for the generated calls. Default: random. */
  readonly seed?: number;
  /** Records the calls. Pass your own recorder to read the history after the run. */
  readonly recorder?: Recorder;
  /** Ends the run early. What was recorded is still checked, but cannot pass. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Called after the last fault is healed, before the final reads. It may restart the servers, for
   * example.
   */
  readonly beforeFinalReads?: () => unknown;
  /** Whether every node must answer the final reads. Default: the workload's `isEventual`. */
  readonly readsEveryNode?: boolean;
  /** Called if a final read gets no response, despite its retries. */
  readonly onUnansweredRead?: () => void;
  /** Called after the last call, such as to stop the servers while the history is checked. */
  readonly beforeCheck?: () => unknown;
  /** Receives the run's phase and call counts a few times a second. */
  readonly onProgress?: (progress: RunProgress) => void;
}

/**
 * The state of a running `runWorkload`, as `onProgress` gets it: its phase, and how many calls have
 * ended in each way.
 * @category Running a test
 */
export interface RunProgress extends CallCounts {
  /** What the run is doing now. */
  readonly phase: "calls" | "recovery" | "final reads" | "check";
  /** The time since the run began. */
  readonly seconds: number;
  /** The name of the active fault, if any. */
  readonly fault: string | null;
}

const PROGRESS_MS = 250;

/**
 * Makes calls under faults, lets the system recover, makes the final reads, and checks the history.
 * If a fault, the generator or `onProgress` throws, it heals the active fault and then rejects.
 */
export const driveWorkload = async <R extends Request>(
  options: DriveOptions<R>,
): Promise<RunReport> => {
  const { workload, invoke, nodes = [], faults = {}, recorder = new Recorder() } = options;
  const { seconds = 10, rate = 100, timeout = 5, recovery = 10, faultTimeout = 60 } = options;
  const { concurrency = Math.max(4, 2 * nodes.length), seed = randomSeed() } = options;
  const faultNames = Object.keys(faults);
  const { interval = defaultInterval(seconds, faultNames.length) } = options;

  const stop = new AbortController();
  const { signal } = stop;
  setMaxListeners(0, signal);
  const abort = (): void => {
    stop.abort();
    recorder.abandon();
  };
  const errors: unknown[] = [];
  const fail = (error: unknown): [] => {
    errors.push(error);
    abort();
    return [];
  };
  if (options.signal?.aborted) abort();
  options.signal?.addEventListener("abort", abort);

  const startedAt = recorder.now();
  let phase: RunProgress["phase"] = "calls";
  let fault: string | null = null;
  const showProgress = async (): Promise<void> =>
    options.onProgress?.({
      phase,
      fault,
      ...countsOf(recorder.calls.filter(({ completion }) => completion !== null)),
      seconds: (recorder.now() - startedAt) / 1000,
    });
  const progressTimer = setInterval(() => void showProgress().catch(fail), PROGRESS_MS);

  try {
    const clientOptions = { invoke, nodes, concurrency, timeout, workload, recorder, signal };
    const clients = new Clients({ ...clientOptions, generator: workload.start(new Random(seed)) });
    const nemesis = { faults, seed, seconds, interval, faultTimeout };
    const [periods] = await Promise.all([
      runNemesis(nemesis, recorder, signal, (active) => (fault = active)).catch(fail),
      clients.run(seconds, rate, new Random(seed, -2)).catch(fail),
    ]);

    const isEventual = workload.isEventual === true;
    phase = "recovery";
    if (!signal.aborted) await options.beforeFinalReads?.();
    if (isEventual) await abortableSleep(recovery * 1000, signal);

    phase = "final reads";
    const { readsEveryNode = isEventual } = options;
    const incomplete = await clients
      .runFinalReads(readsEveryNode, recovery, options.onUnansweredRead)
      .catch(fail);
    if (errors.length > 1) throw new AggregateError(errors, errors.map(String).join("; then "));
    if (errors.length > 0) throw errors[0];
    await options.beforeCheck?.();
    const unfinished = signal.aborted ? [WORKLOAD_INTERRUPTED] : incomplete;

    phase = "check";
    const uninjected = faultNames.filter((name) => !periods.some((period) => period.name === name));
    const rateLimit = rate === Infinity ? null : rate;
    // If the signal has already ended the run, do not let it abort the check too: the calls
    // recorded so far should still be checked.
    const interrupt = signal.aborted ? undefined : signal;
    const checked = await checkRun(recorder, options, unfinished, interrupt);

    const run: RunReport = {
      version: 1,
      workload: workload.name,
      ...checked,
      warnings: [],
      bounds: { seed, seconds, rate: rateLimit, concurrency, nodes, faults: faultNames, interval },
      faults: periods,
    };
    const caveats = [
      ...uninjected.map((name) => runCaveat("uninjected-fault", name)),
      ...caveatsOfNodes(nodes, recorder.calls, periods),
    ];
    return dropAssumptionsUnlessPassed({
      ...withCaveats(run, caveats, options.accepts),
      assumptions: assumptionsOfRun(run, []),
    });
  } finally {
    clearInterval(progressTimer);
    options.signal?.removeEventListener("abort", abort);
  }
};

export const randomSeed = (): number => 1 + Math.floor(Math.random() * 999_999);

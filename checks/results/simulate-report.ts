/**
 * The public option and report types of `simulate` (random testing). Scripts rely on these fields.
 */
import type { CheckOptions, CheckReport, Counterexample, Problem } from "./report.ts";

export interface SimulateOptions extends Pick<
  CheckOptions,
  "scenario" | "bug" | "parameters" | "properties" | "timeout" | "maxMemory" | "signal"
> {
  /**
   * Whether schedules continue from rare states that earlier ones have reached, which finds deep
   * bugs and livelocks. The command does so by default. Default here: false.
   */
  readonly guided?: boolean;
  /** The PRNG seed, which determines all schedules. Default: 1. */
  readonly seed?: number;
  /** The number of random schedules to run. Default: 1,000; if guided, 100,000. */
  readonly runs?: number;
  /** The maximum number of steps per schedule. Default: 200; if guided, 1,000. */
  readonly steps?: number;
  /** Progress callback, called about 30 times a second with the number of schedules run so far. */
  readonly onRuns?: (done: number, seconds: number) => void;
}

/** The result of `simulate`. */
export interface SimulateReport extends Pick<
  CheckReport,
  "version" | "model" | "digest" | "scenario" | "bug" | "parameters" | "seconds" | "assumptions"
> {
  readonly verdict: "nothing-found" | "violated" | "budget-exceeded" | "invalid-model";
  /** All properties that were checked. The verdict does not cover any others. */
  readonly properties: readonly { readonly name: string }[];
  /**
   * The liveness properties, which simulation checks only in states where a run can stay forever
   * and, if it is guided, on the fair cycles that a schedule closes.
   */
  readonly partlyChecked: readonly { readonly name: string }[];
  /** Properties that were requested but not checked at all. */
  readonly notChecked: readonly NotChecked[];
  /** The violated property; null if there is none. */
  readonly property: string | null;
  readonly random: {
    readonly seed: number;
    readonly runs: number;
    /** The number of schedules that were run, including the one with the violation. */
    readonly done: number;
    readonly steps: number;
    /** Absent if the schedules were not guided. */
    readonly guided?: true;
  };
  readonly coverage: RunCoverage;
  readonly stopped: "time" | "interrupt" | "memory" | "heap" | null;
  /** The shrunk counterexample. It is only locally minimal: a shorter one may exist. */
  readonly counterexample: Counterexample | null;
  readonly problem: Problem | null;
}

export const NOT_CHECKED_REASONS = [
  "not-quiescent",
  "other-expected",
  "rounds",
  "open-search",
  "stutters",
] as const;

export interface NotChecked {
  readonly name: string;
  /**
   * The reason why the property was not checked:
   * - `not-quiescent`: it is checked in states where a run can stay forever, and no schedule
   *   reached one that decides it;
   * - `other-expected`: the bug or the scenario is known to violate another property;
   * - `rounds`: its kind cannot be checked in synchronous rounds;
   * - `stutters`: it is a refinement, and no step changed the abstract state;
   * - `open-search`: it is `alwaysPossible`, and from some state the search for its goal met a bound
   *   or a limit, or too many states.
   */
  readonly reason: (typeof NOT_CHECKED_REASONS)[number];
}

/** Coverage of all random schedules as generated, before any shrinking. */
export interface RunCoverage {
  /** The total number of steps in all schedules. A prefix that guided ones share counts once. */
  readonly steps: number;
  /** The length of the shortest schedule, in steps. */
  readonly shortest: number;
  readonly median: number;
  readonly longest: number;
  /**
   * The number of distinct global states visited; counting stops at `MAX_STATES`. For guided
   * schedules it is a lower bound: the most that one search has visited.
   */
  readonly states: number;
  /** The number of schedules that ended in a quiescent state, which only a fault could change. */
  readonly ended: number;
  /** The total number of injected faults and Byzantine lies in all schedules. */
  readonly wrongs: number;
  /**
   * The number of times that each rule fired. Schedules skip stuttering steps; such a step counts
   * once for each state in which it is enabled.
   */
  readonly rules: readonly { readonly rule: string; readonly times: number }[];
  /** For each witness (reachability goal), the number of schedules that reached it. */
  readonly witnesses: readonly { readonly property: string; readonly runs: number }[];
}

export const MAX_STATES = 200_000;

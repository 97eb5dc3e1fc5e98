/** Options and report of `simulate`. Scripts rely on the shape of the report. */
import type { CheckOptions, CheckReport, Counterexample, Problem } from "./report.ts";

export interface SimulateOptions extends Pick<
  CheckOptions,
  "scenario" | "bug" | "parameters" | "properties" | "timeout" | "signal"
> {
  /** Determines all schedules; 1 by default. */
  readonly seed?: number;
  /** The number of schedules; 1,000 by default. */
  readonly runs?: number;
  /** The most steps of one schedule; 200 by default. */
  readonly steps?: number;
  /** Called some thirty times a second, with the number of schedules played so far. */
  readonly onRuns?: (done: number, seconds: number) => void;
}

export interface SimulateReport extends Pick<
  CheckReport,
  "version" | "model" | "digest" | "scenario" | "bug" | "parameters" | "seconds" | "assumptions"
> {
  readonly verdict: "nothing-found" | "violated" | "budget-exceeded" | "invalid-model";
  /** All properties that were checked. The verdict says nothing about others. */
  readonly properties: readonly { readonly name: string }[];
  /**
   * The liveness properties among them. They were checked only in states in which a run can stay
   * for ever, and not on cycles.
   */
  readonly partlyChecked: readonly { readonly name: string }[];
  /** Properties that were asked for, and not checked at all. */
  readonly notChecked: readonly NotChecked[];
  /** The violated property. */
  readonly property: string | null;
  readonly random: {
    readonly seed: number;
    readonly runs: number;
    /** Schedules that were played, including the one with the violation. */
    readonly done: number;
    readonly steps: number;
  };
  readonly coverage: RunCoverage;
  readonly stopped: "time" | "interrupt" | null;
  /** Locally minimal: another one may be shorter. */
  readonly counterexample: Counterexample | null;
  readonly problem: Problem | null;
}

export const NOT_CHECKED_REASONS = ["not-quiescent", "other-expected", "rounds"] as const;

export interface NotChecked {
  readonly name: string;
  /**
   * - `not-quiescent`: it is checked in states in which a run can stay for ever, and no schedule
   *   reached one that decides it;
   * - `other-expected`: the bug or the scenario is known to violate another property;
   * - `rounds`: its kind cannot be checked in synchronous rounds.
   */
  readonly reason: (typeof NOT_CHECKED_REASONS)[number];
}

/** Coverage of all schedules as they were drawn, before any was minimised. */
export interface RunCoverage {
  readonly steps: number;
  /** The fewest steps of a schedule; `median` and `longest` count steps, too. */
  readonly shortest: number;
  readonly median: number;
  readonly longest: number;
  /** Distinct global states; counting stops at `MAX_STATES`. */
  readonly states: number;
  /** Schedules that ended at rest: only a fault could have changed anything. */
  readonly ended: number;
  /** Lies and faults in all schedules. */
  readonly wrongs: number;
  /**
   * Every rule of the model, and the number of times it fired. Schedules skip steps that change
   * nothing: such a step counts once for each state in which it is enabled.
   */
  readonly rules: readonly { readonly rule: string; readonly times: number }[];
  /** For each witness, the number of schedules that met it. */
  readonly witnesses: readonly { readonly property: string; readonly runs: number }[];
}

export const MAX_STATES = 200_000;

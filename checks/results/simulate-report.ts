/**
 * The public option and report types of `simulate` (random testing). Scripts rely on these fields.
 */
import { Schema as S } from "@effect/schema";
import { NOT_CHECKED_REASONS } from "./constants.ts";
import { faultyRulesFields } from "./faulty-step-report.ts";
import {
  count,
  type Decoded,
  defaulted,
  described,
  optional,
  struct,
  Text,
  Texts,
} from "./fields.ts";
import type { CheckOptions } from "./check-options.ts";
import {
  caveatFields,
  GivenFaultsSchema,
  ProblemSchema,
  type ReportSubject,
  subjectFields,
  AssumedSchema,
  RefusedSchema,
  WarnedSchema,
  reportFields,
} from "./report.ts";
import { CounterexampleSchema } from "./trace.ts";

/**
 * The options of `simulate` for a model: the scenario, and the number, length and seed of the
 * random runs.
 * @category Random runs
 */
export interface SimulateOptions extends Pick<
  CheckOptions,
  | "scenario"
  | "bug"
  | "parameters"
  | "properties"
  | "probeProperties"
  | "timeout"
  | "maxMemory"
  | "signal"
> {
  /**
   * Whether to guide the simulation by novelty: random runs continue from rare states that earlier
   * runs have reached, which finds deep bugs and livelocks. Default: true.
   */
  readonly guided?: boolean;
  /** The PRNG seed, which determines all schedules. Default: 1. */
  readonly seed?: number;
  /**
   * The number of random schedules to run. Default: 100,000; 10,000 for a large Byzantine design; if
   * unguided, 1,000.
   */
  readonly runs?: number;
  /** The maximum number of steps per schedule. Default: 1,000; if unguided, 200. */
  readonly steps?: number;
  /** Progress callback, called about 30 times a second with the number of schedules run so far. */
  readonly onRuns?: (done: number, seconds: number) => void;
}

const Names = S.Array(S.Struct({ name: S.String }));

const notCheckedFields = {
  name: S.String,
  /**
   * The reason why the property was not checked:
   * - `not-quiescent`: it can only be checked where a run may stay forever, and no random run
   *   reached such a state;
   * - `other-expected`: the bug or the scenario is known to violate another property;
   * - `rounds`: its kind cannot be checked in synchronous rounds;
   * - `stutters`: it is a refinement, and no step changed the abstract state;
   * - `open-search`: it is an `alwaysPossible`, and a search for its goal was inconclusive because
   *   of the scenario's bounds, a limit, or too many states.
   */
  reason: S.Literal(...NOT_CHECKED_REASONS),
};
/** A property that a simulation has not checked, with the reason. */
export interface NotChecked extends Decoded<typeof notCheckedFields> {}

const UnspentBudgetSchema = S.Struct({
  name: S.String,
  budget: described(S.NullOr(count), "What one schedule was allowed; null is unlimited."),
  most: described(count, "The most that one schedule has spent."),
});
export type UnspentBudget = typeof UnspentBudgetSchema.Type;

const runCoverageFields = {
  /**
   * The total number of steps in all random runs. A prefix that several guided runs share is
   * counted once.
   */
  steps: count,
  /** The length of the shortest schedule, in steps. */
  shortest: defaulted(count, 0),
  median: defaulted(count, 0),
  longest: count,
  /**
   * The number of distinct global states visited; counting stops at 200,000. A guided simulation
   * consists of independent searches and reports their largest count, which is a lower bound.
   */
  states: described(
    count,
    "Number of distinct states visited, up to a fixed limit; a lower bound if guided.",
  ),
  /** The number of schedules that ended in a quiescent state, which only a fault could change. */
  ended: described(
    count,
    "Schedules that ended in a quiescent state: only a fault could change it.",
  ),
  /** The total number of injected faults and Byzantine lies in all schedules. */
  wrongs: described(count, "Number of faults and lies in all schedules."),
  /**
   * The number of times that each rule fired. A step that changes nothing is never chosen for a
   * schedule, but still counts as firing once for each state in which it is enabled.
   */
  rules: S.Array(S.Struct({ rule: S.String, times: count })),
  /** For each witness (reachability goal), the number of schedules that reached it. */
  witnesses: S.Array(S.Struct({ property: S.String, runs: count })),
};
/** Coverage of all random schedules as generated, before any shrinking. */
export interface RunCoverage extends Decoded<typeof runCoverageFields> {}

export const simulateReportFields = {
  ...subjectFields,
  /** The overall result. `nothing-found` applies only to the runs that were tried. */
  verdict: S.Literal("nothing-found", "violated", "budget-exceeded", "invalid-model"),
  /** All properties that were checked. The verdict does not cover any others. */
  properties: defaulted(Names, []),
  /**
   * The liveness properties, which a simulation can only partly check: in states where a run can
   * stay forever and, if the simulation is guided, on the fair cycles that its runs complete.
   */
  partlyChecked: defaulted(
    Names,
    [],
    "Liveness properties: checked in quiescent states and, if guided, on the cycles found.",
  ),
  /** Properties that were requested but not checked at all. */
  notChecked: defaulted(
    S.Array(struct<NotChecked>(notCheckedFields)),
    [],
    "Properties that the verdict does not cover.",
  ),
  /** In a pass, the fault budgets that no schedule has used up. Absent if there are none. */
  unspent: optional(
    S.Array(UnspentBudgetSchema),
    "The fault budgets that no schedule has used up; an unlimited one if none has used it.",
  ),
  /** The violated property; null if there is none. */
  property: Text,
  /** Unverified assumptions of the verdict; each completes "assuming that". Absent if none. */
  assumptions: caveatFields.assumptions,
  /** The entries of `assumptions` as data. */
  assumed: AssumedSchema,
  /** Probable errors in the model, which may be why no violation was found. Absent if none. */
  warnings: optional(Texts, "Probable errors in the model, which may be why nothing was found."),
  /** The entries of `warnings` as data. Absent if there are none. */
  warned: WarnedSchema,
  /** In a pass, the properties that are missing, or seem unable to fail. Absent if there are none. */
  unexercised: reportFields.unexercised,
  /**
   * The caveats that keep the verdict from passing, such as a witness that no schedule has met. A
   * report with this field is no pass, whatever its verdict.
   */
  refused: RefusedSchema,
  /** The settings of the random runs, and how many were made. */
  random: S.Struct({
    seed: count,
    runs: count,
    /** The number of schedules that were run, including the one with the violation. */
    done: described(
      count,
      "Number of schedules that ran, up to and including the first violation.",
    ),
    steps: count,
    /** Set if the simulation was guided by novelty (the option `guided`). */
    guided: optional(S.Literal(true)),
  }),
  /** How much of the model the runs exercised. */
  coverage: struct<RunCoverage>(runCoverageFields),
  /** What ended the simulation early; null if nothing did. */
  stopped: S.NullOr(S.Literal("time", "interrupt", "memory", "heap")),
  /** The shrunk counterexample. It is only locally minimal: a shorter one may exist. */
  counterexample: S.NullOr(CounterexampleSchema),
  /** For a declared bug, where the counterexample first differs from the correct rules. */
  faultyStep: faultyRulesFields.faultyStep,
  /** The defect found in the model, if any. */
  problem: S.NullOr(ProblemSchema),
  /** Elapsed wall-clock time, in seconds. */
  seconds: S.NonNegative,
};
/**
 * The result of `simulate` for a model: the verdict, a counterexample if one was found, and what
 * the runs covered.
 * @category Random runs
 */
export interface SimulateReport extends ReportSubject, Decoded<typeof simulateReportFields> {}

export const followedFields = {
  ...subjectFields,
  /** The budgets of the option `faults`, with `"unlimited"` for `Infinity`. Absent without it. */
  faults: GivenFaultsSchema,
  /**
   * Whether the replayed path violates a property, meets a reachability goal (`sometimes`), or does
   * neither (`holds`).
   */
  outcome: S.Literal("violates", "meets", "holds"),
  /**
   * The first declared property violated at the end of the path; otherwise the first witness
   * (reachability property) satisfied there.
   */
  property: Text,
  ...faultyRulesFields,
  /** The run that the path describes. */
  trace: CounterexampleSchema,
  /**
   * Properties that could not be checked on a path without violations: kinds that synchronous
   * models do not support, `alwaysPossible` if too many states are reachable, and liveness that
   * depends on which messages a `lossy` network loses. Absent if empty.
   */
  notChecked: optional(S.Array(S.String), "Properties that could not be checked."),
  /**
   * Set if an `alwaysPossible` property is in `notChecked` because the search for its goal stopped
   * early. The value is the limit that stopped the search.
   */
  stopped: optional(
    S.Literal("states", "time", "interrupt"),
    "Why the search for the goal of an alwaysPossible gave up.",
  ),
};

/**
 * The result of `follow`: the trace of a path through a model, and whether it violates a property.
 * @category Traces
 */
export interface Followed extends ReportSubject, Decoded<typeof followedFields> {}

/** The library: check a model from a program or a test. */
export { bounds, type BoundsOptions, type CellSize } from "./analyses/bounds/bounds.ts";
export type { BoundsReport, Cell } from "./results/bounds-report.ts";
export { check } from "./analyses/check/check.ts";
export { checkAll, type CheckAllOptions, type RunningCheck } from "./analyses/suite/check-all.ts";
export type { CheckAllReport, CheckResult, Shard } from "./results/check-all-report.ts";
export { counts, type Counts } from "./analyses/check/counts.ts";
export { conform, type ConformOptions } from "./analyses/conform/conform.ts";
export type {
  ConformResult,
  Difference,
  Random,
  Reaction,
  ToldEvent,
} from "./results/conform-report.ts";
export { judge } from "./histories/linearizability/judge.ts";
export type {
  Call,
  Guarantee,
  Judgement,
  JudgeOptions,
  ObjectKind,
  Operation,
} from "./histories/linearizability/history.ts";
export { CannotHappen, InvalidModel, UsageError } from "./base/errors.ts";
export { replay, type Replay } from "./replay.ts";
export type { Trace } from "./semantics/traces/recorded.ts";
export type {
  CheckOptions,
  CheckReport,
  Counterexample,
  Json,
  Problem,
  Pile,
  Progress,
  PropertyReport,
  Step,
  Verdict,
} from "./results/report.ts";
export {
  scheduleArbitrary,
  type Schedule,
  type ScheduleChoice,
} from "./analyses/simulate/arbitrary.ts";
export { follow, type Followed, type FollowOptions } from "./analyses/simulate/follow.ts";
export type { SimulateOptions, SimulateReport } from "./results/simulate-report.ts";
export { simulate } from "./analyses/simulate/simulate.ts";
export { scenes } from "./analyses/scenes/scenes.ts";
export type {
  Ballot,
  Case,
  Scene,
  ScenesOptions,
  ScenesReport,
  Told,
} from "./results/scenes-report.ts";
export {
  transactions,
  type Anomaly,
  type TransactionsOptions,
  type TransactionsReport,
} from "./histories/transactions/judge.ts";

/** The result of `test`: a run of a workload against a real system. */
import { Schema as S } from "../../models/language/schema.ts";
import {
  count,
  type Decoded,
  described,
  Finite,
  NonNegative,
  omitting,
  optional,
  recordOf,
  struct,
  Texts,
} from "./fields.ts";
import { historyReportFields } from "./linearize-report.ts";
import { caveatFields, RefusedSchema } from "./report.ts";
import { type TransactionsReport, transactionsReportFields } from "./transactions-report.ts";

const Counts = S.Struct({
  ok: count,
  failed: described(count, "Calls that certainly had no effect."),
  unknown: described(count, "Calls that may or may not have taken effect."),
}).annotations({ identifier: "CallCounts" });
export type CallCounts = typeof Counts.Type;

const Quantiles = S.Struct({
  median: NonNegative,
  p95: NonNegative,
  p99: NonNegative,
  max: NonNegative,
}).annotations({ identifier: "Latencies", description: "Quantiles in ms." });
export type Latencies = typeof Quantiles.Type;

const Bounds = S.Struct({
  /**
   * The random seed. It reproduces the schedule of faults, but not the whole run, since real
   * processes are not deterministic.
   */
  seed: described(Finite, "Repeats the faults, not the whole run."),
  seconds: described(NonNegative, "How long the clients were to make calls."),
  /** The configured rate of the clients' calls, per second; null if unlimited. */
  rate: described(S.NullOr(NonNegative), "Calls a second; null if unlimited."),
  concurrency: described(count, "The number of clients."),
  nodes: Texts,
  faults: Texts,
  interval: described(
    NonNegative,
    "The mean seconds of a fault, and of the quiet period before it.",
  ),
});

const periodFields = {
  name: S.String,
  /** The details of the fault, such as `n0 n1 | n2 n3 n4` for a partition; empty if it has none. */
  description: S.String,
  /** The time just before the fault was injected, in ms on the clock of the recorded history. */
  from: described(NonNegative, "In ms, like the times of history.jsonl."),
  /** The time just after the fault was healed, in ms on the clock of the recorded history. */
  to: NonNegative,
};
/**
 * An injected fault, and the period during which it was active.
 * @category Results
 */
export interface FaultPeriod extends Decoded<typeof periodFields> {}

const Problem = S.Struct({
  node: S.String,
  line: described(
    S.NullOr(count),
    "The line of the node's standard output, from 1; null if no line is at fault.",
  ),
  message: S.String,
  stderr: described(Texts, "The last lines of the node's standard error."),
});
export type ProgramProblem = typeof Problem.Type;

const Messages = S.Struct({
  all: described(count, "All messages, those of clients included."),
  servers: described(count, "Messages between nodes and services."),
  perOperation: described(S.NullOr(NonNegative), "`servers` for each call; null without calls."),
  lost: described(count, "Messages that a fault dropped."),
});

const History = S.Struct({
  ...omitting(historyReportFields, "file", "calls", "clients", "skipped"),
  guarantee: optional(historyReportFields.guarantee),
});

export const testReportFields = {
  version: S.Literal(1),
  workload: S.String,
  program: described(Texts, "The program and its arguments."),
  /**
   * The outcome of the test:
   * - `nothing-found`: the test passed, unless `refused` is set;
   * - `violated`: the system violated its guarantee;
   * - `vacuous`: some kind of call never succeeded;
   * - `budget-exceeded`: the run was interrupted, a final read got no response, or the checker
   *   reached a limit;
   * - `invalid-model`: the program or the client broke its protocol.
   */
  verdict: described(
    S.Literal("nothing-found", "violated", "vacuous", "budget-exceeded", "invalid-model"),
    "Only nothing-found without `refused` is a pass. vacuous: some kind of call never succeeded. " +
      "budget-exceeded: the run or its check is incomplete. invalid-model: see `problem`.",
  ),
  /**
   * Reasons why the test did not pass, other than those that the fields `history`, `transactions`
   * and `validation` report.
   */
  reasons: described(
    Texts,
    "Why the verdict is no pass, where `history`, `transactions` and `validation` do not say it.",
  ),
  /** What limited the test, such as a node on which no call succeeded. */
  warnings: Texts,
  /**
   * Unverified assumptions of a passing test, such as the absence of faults that were not tried.
   */
  assumptions: caveatFields.assumptions,
  /** The caveats that keep the verdict from passing. Absent if there are none. */
  refused: RefusedSchema,
  problem: described(S.NullOr(Problem), "How the program broke the protocol."),
  bounds: Bounds,
  /**
   * The numbers of successful, failed and indeterminate calls, in total and by kind of call. They
   * exclude the final reads, which follow the workload.
   */
  calls: described(
    S.Struct({ ...Counts.fields, byKind: recordOf(Counts) }),
    "The calls before the final reads, in all and for each kind.",
  ),
  finalReads: Counts,
  /** The errors of calls and their counts, the most frequent first; at most 10. */
  errors: described(
    S.Array(S.Struct({ error: S.String, count })),
    "The errors of calls, the most frequent first; at most 10.",
  ),
  /** The latency quantiles of successful calls, in ms; null if no call succeeded. */
  latency: described(S.NullOr(Quantiles), "Of successful calls."),
  stableLatency: described(
    S.NullOr(Quantiles),
    "For sets and broadcast: the time from an add until all later reads include it.",
  ),
  /** The fraction of calls that succeeded, and the minimum fraction that the test required. */
  availability: described(
    S.Struct({ actual: NonNegative, required: S.NullOr(NonNegative) }),
    "The fraction of calls that succeeded, and the fraction that had to.",
  ),
  messages: Messages,
  faults: S.Array(struct<FaultPeriod>(periodFields)),
  history: described(
    S.NullOr(History),
    "The result as `linearize` gives it; null for transactions, or if nothing was checked.",
  ),
  /** The results of checking the transactions, one for each required isolation level. */
  transactions: described(
    S.Array(struct<TransactionsReport>(transactionsReportFields)),
    "The result as `transactions` gives it, for each required isolation level.",
  ),
  /**
   * The calls that together violate the consistency guarantee. Each is identified by the position
   * of its invocation in the history, from 0.
   */
  conflict: described(
    S.Array(count),
    "The calls that violate the guarantee together, by the position of their invocations, from 0.",
  ),
};
/** The result of `test`. */
export interface TestReport extends Decoded<typeof testReportFields> {}

/** The fields of a test report that are only known if the harness started the node processes. */
export type ProgramFacts = Pick<TestReport, "program" | "problem" | "messages" | "stableLatency">;

/** The last part of a node's standard error. `isCut` is true if `file` has more than `text`. */
export interface StderrTail {
  readonly node: string;
  readonly file: string;
  readonly text: string;
  readonly isCut: boolean;
}

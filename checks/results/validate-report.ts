/** The public option and report types of trace validation (`validate`). Scripts rely on them. */
import { Schema as S } from "../../models/language/schema.ts";
import {
  count,
  type Decoded,
  described,
  JsonValue,
  NonNegative,
  optional,
  struct,
  Text,
  Texts,
} from "./fields.ts";
import { LOG_CAVEAT_KINDS } from "./log-caveats.ts";
import type { LogMapping, LogOptions } from "./log.ts";
import {
  ProblemSchema,
  RefusedSchema,
  type ReportSubject,
  type Stop,
  stopFields,
  subjectFields,
} from "./report.ts";
import { type Counterexample, counterexampleFields, type Step, stepFields } from "./trace.ts";

/**
 * The options of `validate`: how the logs relate to the model, and the limits of the search.
 * @category Validating logs
 */
export interface ValidateOptions extends LogOptions {
  /** Translates a log that is not in the standard format. */
  readonly mapping?: LogMapping | undefined;
  /** The name of a bug to inject, from the model's `bugs`. */
  readonly bug?: string | undefined;
  /** The kinds of caveat that may be left open, such as `no-common-clock`. */
  readonly accepts?: readonly string[] | undefined;
  /** Checks only the invariants with these names. */
  readonly properties?: readonly string[] | undefined;
  /**
   * The number of log lines that the search looks back. Within this window it can revise the steps
   * chosen for earlier lines, let a restart undo them, and match a late or duplicated message with
   * its send. Default: 10,000.
   */
  readonly window?: number | undefined;
  /**
   * The maximum number of rule calls that the search may make without matching a further log line.
   * Default: 1,000,000.
   */
  readonly maxStates?: number | undefined;
  /** The memory limit for the whole process, in MiB. */
  readonly maxMemory?: number | undefined;
  /** The time limit in seconds. */
  readonly timeout?: number | undefined;
  /** Interrupts the check when aborted. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Set this to check logs that are still being written, and abort it to stop following them. The
   * logs are then incomplete: if a rejected line might have been explained by a later line, the
   * verdict is `budget-exceeded`.
   */
  readonly follow?: AbortSignal | undefined;
  /** Progress callback, called about 30 times a second with the line counts so far. */
  readonly onLines?: ((lines: LineCounts, seconds: number) => void) | undefined;
}

const ValidateVerdictSchema = S.Literal(
  /** A run of the model explains every line, and satisfies the invariants. */
  "explained",
  /** No run within the bounds explains the log. */
  "not-explained",
  /** The run that explains the log violates an invariant. */
  "violated",
  /** No line made a rule of the model fire. */
  "vacuous",
  "budget-exceeded",
  "invalid-model",
);
/**
 * The overall result of `validate`. Only `explained` is a pass: a run of the model matches every
 * line and satisfies the invariants.
 * @category Validating logs
 */
export type ValidateVerdict = typeof ValidateVerdictSchema.Type;

const placeFields = { file: S.String, line: count };

const reasonFields = {
  /**
   * The way in which the log line contradicts the model:
   * - `guard`: the line's rule is not enabled;
   * - `state`, `sends`: the rule's new state, or its messages, differ from the log;
   * - `unsent`: no node has sent the received message;
   * - `undone`: a node has lost a step in a crash, although another node has received a message of
   *   that step. For example, the node replied before its fsync.
   */
  kind: described(
    S.Literal("guard", "state", "sends", "unsent", "undone"),
    "guard: the rule is not enabled. state, sends: its result differs from the log. unsent: the message cannot be delivered. undone: the restart loses a step whose message was received.",
  ),
  /** The rule of the step that fails, such as `server.Vote`; null if the line has none. */
  rule: Text,
  /** The rule's source location; null if unknown. */
  source: Text,
  /** The section of the protocol's paper that the rule implements, such as "5.4.1", if cited. */
  section: Text,
  /**
   * If the rule is not enabled, the source location at which it last read a field of its arguments
   * before returning null. That is usually the condition that failed.
   */
  guard: described(Text, "For a rule that is not enabled, the source location of its last read."),
  text: S.String,
};
/** A reason why the model cannot take the step that a log line records. */
export interface Reason extends Decoded<typeof reasonFields> {}

const rejectionFields = {
  node: S.String,
  ...placeFields,
  /** The rejected log line as JSON, truncated if it is long. */
  logged: described(S.String, "The line's value as JSON; a long one is cut."),
  /**
   * Why the model cannot produce the line. If the node could be in several states, the reasons are
   * for the state that matches the line best.
   */
  reasons: S.Array(struct<Reason>(reasonFields, "Reason")),
  /**
   * The rules, such as `server.Tick`, that would make the line valid if they had fired once without
   * being logged.
   */
  unlogged: described(Texts, "The rules of which one unlogged step would explain the line."),
};
/**
 * A log line that no run of the model can produce, with the reasons.
 * @category Validating logs
 */
export interface Rejection extends Decoded<typeof rejectionFields> {}

const excerptStepFields = {
  ...stepFields,
  /** The log file and line that record the step; null if the step was inferred. */
  at: described(S.NullOr(S.Struct(placeFields)), "Null if it is not logged."),
  /**
   * Whether the model took the step (`taken`), took it but lost its effect in a restart (`undone`),
   * or cannot take it as it was logged (`rejected`).
   */
  status: S.Literal("taken", "undone", "rejected"),
  /** The state of the node before the step. */
  before: JsonValue,
  /** The number of the step that sent the received message; null if it is not in the excerpt. */
  cause: described(
    S.NullOr(count),
    "The step of the excerpt, from 1, that sent the message that this one receives.",
  ),
};
/**
 * A step in the excerpt of a validated log. Here the action `turn` stands for the start of a node,
 * or for a line that fires no rule and only reports the node's state.
 */
export interface ExcerptStep extends Step, Decoded<typeof excerptStepFields> {}
const ExcerptStepSchema = struct<ExcerptStep>(excerptStepFields, "ExcerptStep");

const lineCountsFields = {
  /** The number of log lines read, excluding the `skipped` lines. */
  read: count,
  /**
   * The number of log lines that a run of the model matches. It includes the lines counted in
   * `undone`, whose steps were lost in a crash.
   */
  explained: count,
  /** The number of logged steps that were not yet durable, and were lost when the node crashed. */
  undone: count,
  /** The number of lines that were skipped as unrelated output. */
  skipped: count,
};
/**
 * How many log lines `validate` has read, explained and skipped.
 * @category Validating logs
 */
export interface LineCounts extends Decoded<typeof lineCountsFields> {}

const ruleUseFields = {
  /** The role and the event, such as `server.Vote`. */
  name: S.String,
  logged: count,
  unlogged: count,
  /** The number of messages for this rule that were received while it was not enabled. */
  ignored: count,
};
/** How often the run that explains the log used a rule. */
export interface RuleUse extends Decoded<typeof ruleUseFields> {}

const invariantReportFields = {
  name: S.String,
  kind: S.String,
  /**
   * The result for the property; `not-judged` means that it was not checked. Only `always`,
   * `alwaysStep` and `refines` can be checked on a log, and only if they do not read `inboxEmpty`.
   * A refinement also counts as unchecked if its abstract state never changes.
   */
  status: S.Literal("holds", "violated", "not-judged"),
  /**
   * Set if the property was skipped because the nodes' logs have no common clock. In a model with
   * time, a property such as "no two nodes hold the lease" needs to know which states were
   * simultaneous.
   */
  needsCommonClock: optional(S.Literal(true), "It reads several nodes of a model with time."),
  /** Set if the property was skipped because a log does not show when the network stabilised. */
  readsTimely: optional(S.Literal(true), "It reads timely under partial synchrony."),
};
export interface InvariantReport extends Decoded<typeof invariantReportFields> {}

const logPlaceFields = { node: S.String, ...placeFields };
export interface LogPlace extends Decoded<typeof logPlaceFields> {}

const logExcerptFields = { ...counterexampleFields, steps: S.Array(ExcerptStepSchema) };
/**
 * The steps of a log that are relevant to a violation or a rejected line, in the format of a trace.
 * Steps in between are omitted, so an excerpt cannot be replayed.
 */
export interface LogExcerpt
  extends Omit<Counterexample, "steps">, Decoded<typeof logExcerptFields> {}

export const validateReportFields = {
  ...subjectFields,
  /** The overall result. Only `explained` is a pass. */
  verdict: ValidateVerdictSchema,
  bounds: S.Struct({ window: count, unlogged: Texts, maxUnlogged: count }),
  /** The assumptions of the verdict, such as `any message may be lost`. */
  assumptions: Texts,
  /** Each of the `assumptions` as data. */
  assumed: optional(
    S.Array(S.Struct({ kind: S.Literal(...LOG_CAVEAT_KINDS), about: Texts })),
    "Each assumption of the report as data: its kind, and the names that its text mentions.",
  ),
  /** The caveats that keep the verdict from passing. Absent if there are none. */
  refused: RefusedSchema,
  /** How many log lines were read, explained and skipped. */
  lines: described(
    struct<LineCounts>(lineCountsFields),
    "`explained` includes `undone`; `skipped` counts the lines of other loggers.",
  ),
  /** The nodes that have a log. */
  nodes: described(
    S.Array(
      S.Struct({
        node: S.String,
        /** The name by which the log refers to the node. */
        name: S.String,
        lines: count,
        /**
         * The fields of the node's state that the log reports, and that were therefore compared
         * with the model.
         */
        compared: Texts,
      }),
    ),
    "`name` is the log's name for a node; `compared` the fields of its state that lines give.",
  ),
  /** How often each rule fired, and how often it was not enabled for a message. */
  rules: described(
    S.Array(struct<RuleUse>(ruleUseFields)),
    "How often each rule fired, and how often it was not enabled for a message.",
  ),
  /** The result for each invariant. */
  properties: S.Array(struct<InvariantReport>(invariantReportFields)),
  /** The violated invariant, and the line at which it first fails. */
  violation: S.NullOr(
    S.Struct({ property: S.String, at: S.NullOr(struct<LogPlace>(logPlaceFields)) }),
  ),
  /**
   * The first log line that no run of the model can produce. If the verdict is `budget-exceeded`,
   * it is the line at which the longest matching run ended.
   */
  rejection: described(
    S.NullOr(struct<Rejection>(rejectionFields, "Rejection")),
    "The first line that no state survives; over budget, where the best run ended.",
  ),
  /** The steps that lead to the violation or to the rejected line, which is the last step. */
  excerpt: described(
    S.NullOr(struct<LogExcerpt>(logExcerptFields)),
    "The steps that matter to the verdict. Others lie between them, so it is no run.",
  ),
  /** Warnings about input that was ignored, such as a truncated last line. */
  warnings: Texts,
  ...stopFields,
  /** The defect found in the model, if any. */
  problem: S.NullOr(ProblemSchema),
  seconds: NonNegative,
};
/**
 * The result of `validate`: whether a run of the model explains the logs, and if not, which line it
 * rejects.
 * @category Validating logs
 */
export interface ValidateReport extends ReportSubject, Stop, Decoded<typeof validateReportFields> {}

/** The public types of `scenes`, which searches for indistinguishability (impossibility) proofs. */
import { Schema as S } from "../../models/language/schema.ts";
import {
  count,
  type Decoded,
  defaulted,
  described,
  JsonValue,
  NonNegative,
  optional,
  recordOf,
  struct,
  Text,
  Texts,
} from "./fields.ts";
import type { CheckOptions, LimitOptions } from "./check-options.ts";
import {
  AdversarySchema,
  RefusedSchema,
  type Stop,
  stopFields,
  VerdictSchema,
  caveatFields,
} from "./report.ts";
import { MessageOrNull, type Read } from "./trace.ts";

/**
 * The options of `scenes`: the model's parameters, and the limits of the search.
 * @category Fault tolerance and proofs
 */
export type ScenesOptions = Pick<
  CheckOptions,
  keyof LimitOptions | "parameters" | "maxStrategies" | "signal" | "onProgress"
>;

const reportedLieFields = {
  round: count,
  from: S.String,
  to: S.String,
  message: MessageOrNull,
  truth: MessageOrNull,
};
/**
 * A lie: a Byzantine node's message, or silence, that differs from what a correct node would send.
 * @category Fault tolerance and proofs
 */
export interface ReportedLie
  extends Pick<Read, "from" | "message" | "truth">, Decoded<typeof reportedLieFields> {}

const sceneMessageFields = {
  round: described(count, "The round in which it arrives."),
  from: S.String,
  to: S.String,
  message: described(MessageOrNull, "Null if a traitor withholds it."),
  lie: S.Boolean,
};
export interface SceneMessage extends Decoded<typeof sceneMessageFields> {}

const sceneFields = {
  traitors: Texts,
  /**
   * The value that the nodes must agree on: the commander's order in the Byzantine generals
   * problem, such as "attack". Null if the commander is a traitor.
   */
  order: described(Text, "The commander's order; null if a commander is a traitor."),
  /** The number of Byzantine lies in this run. */
  lies: count,
  /** The lies that the Byzantine nodes send in this run. */
  told: described(
    S.Array(struct<ReportedLie>(reportedLieFields)),
    "The lies; `truth` is the message that a loyal node would have sent.",
  ),
  messages: defaulted(
    S.Array(struct<SceneMessage>(sceneMessageFields)),
    [],
    "All messages of the run, except those from one traitor to another.",
  ),
  /** Each loyal (non-Byzantine) node's view: all messages that it received. */
  views: described(
    recordOf(JsonValue),
    "The view of each loyal node: all messages that it has read.",
  ),
  /**
   * A correct node that cannot distinguish this run from the next in the chain; null for the last.
   */
  shared: described(
    Text,
    "A node that cannot distinguish this scene from the next; null for the last scene.",
  ),
};
/**
 * One run in the chain that `scenes` finds, summarised by the messages that each node received.
 * @category Fault tolerance and proofs
 */
export interface Scene extends Decoded<typeof sceneFields> {}

const voteTallyFields = {
  /** The votes that the node counted, by sender. */
  counts: recordOf(JsonValue),
  decides: JsonValue,
};
/**
 * The votes that one node counted and its decision, in a report of `scenes`.
 * @category Fault tolerance and proofs
 */
export interface VoteTally extends Decoded<typeof voteTallyFields> {}

const caseFields = {
  runs: described(count, "Number of runs that are symmetric to this one, itself included."),
  traitors: Texts,
  order: described(Text, "The commander's order; null if a commander is a traitor."),
  /** Each loyal (non-Byzantine) node's vote tally and decision. */
  votes: described(
    recordOf(struct<VoteTally>(voteTallyFields)),
    "For each loyal node, the votes that it counted, by sender, and its decision.",
  ),
};
/**
 * A run in a report of `scenes` that stands for all runs which differ from it only in the names of
 * nodes or values, such as "attack" and "retreat".
 * @category Fault tolerance and proofs
 */
export interface Case extends Pick<Scene, "traitors" | "order">, Decoded<typeof caseFields> {}

export const scenesReportFields = {
  version: S.Literal(1),
  model: S.String,
  parameters: recordOf(JsonValue),
  adversary: S.NullOr(AdversarySchema),
  /**
   * The result of the search for an impossibility proof. A *decision rule* maps the messages that a
   * node has received to its decision. `chain`: a chain of indistinguishable runs proves that no
   * decision rule is correct. `no-chain`: some decision rule is correct.
   */
  outcome: S.Literal("chain", "no-chain", "vacuous", "budget-exceeded"),
  /** The verdict of `check` on the model as written, with the decisions that its nodes make. */
  verdict: described(VerdictSchema, "Verdict on the model's own decision rule."),
  /** The properties that the model as written violates, and the witnesses that it misses. */
  failing: described(Texts, "Properties that fail under the model's own decision rule."),
  /** The liveness properties, which `scenes` does not check. Absent if none. */
  notChecked: optional(Texts, "Properties that could not be checked."),
  /** Why `verdict` is `vacuous`. Absent for other verdicts. */
  vacuity: optional(Texts, "Why the verdict on the model is vacuous."),
  /** What `verdict` assumes; each entry completes "assuming that". Absent if nothing. */
  assumptions: caveatFields.assumptions,
  /** The assumptions of a pass that the scenario does not accept. Absent if there are none. */
  refused: RefusedSchema,
  /** The nodes that give the orders (the commanders, in the Byzantine generals problem). */
  givers: described(Texts, "The commanders: nodes whose order must be obeyed."),
  /** The nodes that receive messages and decide (the lieutenants). */
  readers: described(Texts, "The lieutenants: nodes that receive messages and decide."),
  /**
   * The number of distinct runs, identified by their Byzantine nodes, the commander's order and the
   * messages that each node received.
   */
  scenes: count,
  /** The number of distinct views: pairs of a correct node and the messages it received. */
  views: count,
  /** The indistinguishability chain that proves impossibility; null if none was found. */
  chain: described(
    S.NullOr(S.Array(struct<Scene>(sceneFields, "Scene"))),
    "The indistinguishability chain; null if none was found or searched for.",
  ),
  /**
   * Whether the impossibility proof in `chain`, a sequence of runs, is known to be the simplest of
   * its length: no other chain of that length needs fewer lies per run.
   */
  minimal: described(S.Boolean, "Whether no chain of this length needs fewer lies per scene."),
  /**
   * All Byzantine behaviours, grouped into cases up to symmetry. Null unless the model as written
   * is correct, and declares how its nodes vote.
   */
  cases: described(
    S.NullOr(S.Array(struct<Case>(caseFields, "Case"))),
    "All traitor behaviours up to symmetry, if the model's rule holds and it declares votes.",
  ),
  /** Whether the list of Byzantine behaviours (`cases`) is null because there are too many. */
  tooManyCases: described(S.Boolean, "Whether `cases` is null because there are too many."),
  /** The number of distinct global states. */
  states: count,
  /** The number of states excluded by the scenario's state constraint (`within`). */
  cut: count,
  seconds: NonNegative,
  ...stopFields,
};
/**
 * The result of `scenes`: a chain of runs which shows that Byzantine agreement is impossible at
 * this size, if one was found.
 * @category Fault tolerance and proofs
 */
export interface ScenesReport extends Stop, Decoded<typeof scenesReportFields> {}

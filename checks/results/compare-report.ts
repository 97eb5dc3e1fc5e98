/** The results of `compare` and `split-brain`. Scripts rely on these JSON fields. */
import { Schema as S } from "../../models/language/schema.ts";
import { STATUSES } from "./constants.ts";
import {
  recordOf,
  count,
  defaulted,
  described,
  JsonValue,
  optional,
  Text,
  Texts,
} from "./fields.ts";
import { caveatFields } from "./report.ts";
import { CounterexampleSchema } from "./trace.ts";

const RemainingSchema = S.Struct({
  servers: S.Array(Texts),
  decide: described(
    S.Array(S.NullOr(S.Boolean)),
    "Whether these servers can decide if all others crash after 0, 1, 2, ... steps of the run. " +
      "Null if unknown.",
  ),
}).annotations({ identifier: "Remaining" });
/** A set of surviving servers, and whether they can decide once all other servers have crashed. */
export type Remaining = typeof RemainingSchema.Type;

export const ComparedSchema = S.Struct({
  model: S.String,
  because: S.String,
  servers: described(
    S.Array(Texts),
    "The nodes that make up each server; the first server is the leader.",
  ),
  run: described(
    S.NullOr(CounterexampleSchema),
    "A shortest run to a decision without faults. Null if unknown.",
  ),
  messages: described(S.NullOr(count), "Number of messages between servers in that run."),
  chain: described(
    S.NullOr(count),
    "Length of the longest causal chain of these messages (message delays).",
  ),
  next: described(
    S.NullOr(count),
    "Number of messages for the next decision, under the same leader if there is one.",
  ),
  /**
   * For each non-empty proper subset of the servers, smallest first: whether that subset can still
   * decide if all other servers crash.
   */
  remaining: S.Array(RemainingSchema),
  mayStop: described(
    S.NullOr(count),
    "Number of crashes tolerated: the other servers can still decide.",
  ),
  withoutLeader: described(
    S.NullOr(S.Boolean),
    "Whether the other servers can always decide if the leader crashes.",
  ),
  loss: described(
    S.NullOr(S.Literal("nothing", "smaller-side", "side-without-leader", "any-side", "agreement")),
    "The side that may block if one server is partitioned away, " +
      "or `agreement` if safety is lost.",
  ),
  disagreement: described(
    S.NullOr(S.Struct({ after: count, run: CounterexampleSchema })),
    "A run in which the sides of a partition decide differently; null if there is none.",
  ),
  mayLie: described(
    S.NullOr(S.Union(S.Literal("not-modelled"), count)),
    "Number of Byzantine servers tolerated: no two others decide differently under the first " +
      "leader. `not-modelled` if the model has no traitors.",
  ),
  assumptions: caveatFields.assumptions,
  betrayal: described(
    S.NullOr(S.Struct({ traitors: count, run: CounterexampleSchema })),
    "A run that violates agreement with one more Byzantine server; null if there is none.",
  ),
}).annotations({ identifier: "Compared" });
/** The message cost and fault tolerance of one agreement protocol, as `compare` measures them. */
export type ComparedProtocol = typeof ComparedSchema.Type;

export const SideBySideSchema = described(
  S.Struct({
    model: S.String,
    about: S.String,
    properties: Texts,
    sides: S.Array(
      S.Struct({
        scenario: S.String,
        title: S.String,
        statuses: described(
          S.Array(S.Literal(...STATUSES)),
          "Status of each property, in the order of `properties`.",
        ),
        violated: described(Text, "The property that `run` violates."),
        run: S.NullOr(CounterexampleSchema),
      }),
    ),
  }),
  "Set only by `compare cap-register`, which compares scenarios instead of protocols.",
);
/** The status of the same properties in several scenarios of one model. */
export type SideBySide = typeof SideBySideSchema.Type;

const Leaders = described(
  S.NullOr(S.Literal(0, 1, 2)),
  "Maximum number of simultaneous leaders; 2 means at least 2. Null if unknown.",
);

const OnOneSide = defaulted(
  S.Boolean,
  false,
  "True if two nodes can lead at once, but never on different sides: no split brain.",
);

const Cut = S.Struct({
  sides: described(S.Array(Texts), "The nodes on each side."),
  leaders: Leaders,
  onOneSide: OnOneSide,
  bySymmetry: described(
    S.Boolean,
    "True if it was not searched: a verified symmetry maps it to a cut that was.",
  ),
}).annotations({ identifier: "Cut" });

/**
 * The result of checking a leader election under several network partitions, which `cuts` lists.
 * The other fields describe the partition with the worst outcome, such as a split brain.
 */
const worstCutFields = {
  parameters: defaulted(recordOf(JsonValue), {}),
  /** The search's bounds: how many times each named timer, request or multi-node step may fire. */
  limits: defaulted(recordOf(count), {}),
  leaders: Leaders,
  onOneSide: OnOneSide,
  run: described(
    S.NullOr(CounterexampleSchema),
    "A shortest run with that many leaders; null if no leader is elected.",
  ),
  states: described(
    count,
    "The states of the last search, which is exhaustive if it found fewer than two leaders. " +
      "They are counted up to symmetry only if the election's scenario is `symmetric`.",
  ),
  statesUpToSymmetry: optional(
    count,
    "The states of that search with symmetry reduction; `states` where that does not apply.",
  ),
  cuts: defaulted(S.Array(Cut), [], "Every such cut. The other fields are those of the worst."),
};

const Division = S.Struct({
  sides: described(S.Tuple(count, count), "The number of nodes on each side of the partition."),
  ...worstCutFields,
}).annotations({ identifier: "Division" });

/**
 * How many leaders an election can have at once when the network is partitioned. `sides: [2, 3]`
 * covers the partitions into two nodes and three nodes. Without `sides`, the result covers all
 * partitions into three or more sides.
 */
export type PartitionResult = Omit<typeof Division.Type, "sides"> &
  Partial<Pick<typeof Division.Type, "sides">>;

export const ElectionSchema = S.Struct({
  model: S.String,
  because: S.String,
  setting: optional(S.String),
  divisions: S.Array(Division),
  moreSides: optional(S.Struct(worstCutFields), "The partitions into three sides or more."),
});
/** The result of `split-brain` for one leader election. */
export type PartitionedElection = typeof ElectionSchema.Type;

/** Schemas of the JSON documents that `compare` and `split-brain` print. */
import { Schema as S } from "@effect/schema";
import { STATUSES } from "../../results/constants.ts";
import {
  recordOf,
  count,
  defaulted,
  described,
  JsonValue,
  optional,
  Text,
  Texts,
} from "../../results/fields.ts";
import { caveatFields, Unchecked } from "../../results/report.ts";
import { CounterexampleSchema } from "../../results/trace.ts";
import { conclusionField } from "./documents.ts";

const Server = Texts;

const Remaining = S.Struct({
  servers: S.Array(Server),
  decide: described(
    S.Array(S.NullOr(S.Boolean)),
    "Whether these servers can decide if all others crash after 0, 1, 2, ... steps of the run. " +
      "Null if unknown.",
  ),
}).annotations({ identifier: "Remaining" });

const Compared = S.Struct({
  model: S.String,
  because: S.String,
  servers: described(
    S.Array(Server),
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
  remaining: S.Array(Remaining),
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

const SideBySide = described(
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

/** JSON output of `compare`. */
export const CompareDocument = S.Struct({
  version: S.Literal(1),
  protocols: S.Array(Compared),
  assumptions: caveatFields.assumptions,
  unchecked: Unchecked,
  sideBySide: optional(SideBySide),
  ...conclusionField,
});

const Division = S.Struct({
  sides: described(S.Tuple(count, count), "The number of nodes on each side of the partition."),
  parameters: defaulted(recordOf(JsonValue), {}),
  limits: defaulted(recordOf(count), {}),
  leaders: described(
    S.NullOr(S.Literal(0, 1, 2)),
    "Maximum number of simultaneous leaders; 2 means at least 2. Null if unknown.",
  ),
  run: described(
    S.NullOr(CounterexampleSchema),
    "A shortest run with that many leaders; null if no leader is elected.",
  ),
  states: count,
}).annotations({ identifier: "Division" });

/** JSON output of `split-brain`. */
export const SplitBrainDocument = S.Struct({
  version: S.Literal(1),
  assumptions: caveatFields.assumptions,
  unchecked: Unchecked,
  elections: S.Array(
    S.Struct({
      model: S.String,
      because: S.String,
      setting: optional(S.String),
      divisions: S.Array(Division),
    }),
  ),
  ...conclusionField,
});

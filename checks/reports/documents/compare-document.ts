/** Schema of the JSON document that `compare` prints. */
import { Schema as S } from "@effect/schema";
import { STATUSES } from "../../results/report.ts";
import { count, Counterexample } from "./trace-document.ts";
import { caveatFields, uncheckedField } from "./caveat-fields.ts";
import { conclusionField } from "./documents.ts";

const Server = S.Array(S.String);

const Remaining = S.Struct({
  servers: S.Array(Server),
  decide: S.Array(S.NullOr(S.Boolean)).annotations({
    description:
      "Whether these servers can decide if all others crash after 0, 1, 2, ... steps of the run. " +
      "Null if unknown.",
  }),
}).annotations({ identifier: "Remaining" });

const Compared = S.Struct({
  model: S.String,
  because: S.String,
  servers: S.Array(Server).annotations({
    description: "The nodes that make up each server; the first server is the leader.",
  }),
  run: S.NullOr(Counterexample).annotations({
    description: "A shortest run to a decision without faults. Null if unknown.",
  }),
  messages: S.NullOr(count).annotations({
    description: "Number of messages between servers in that run.",
  }),
  chain: S.NullOr(count).annotations({
    description: "Length of the longest causal chain of these messages (message delays).",
  }),
  next: S.NullOr(count).annotations({
    description: "Number of messages for the next decision, under the same leader if there is one.",
  }),
  remaining: S.Array(Remaining),
  mayStop: S.NullOr(count).annotations({
    description: "Number of crashes tolerated: the other servers can still decide.",
  }),
  withoutLeader: S.NullOr(S.Boolean).annotations({
    description: "Whether the other servers can always decide if the leader crashes.",
  }),
  loss: S.NullOr(
    S.Literal("nothing", "smaller-side", "side-without-leader", "any-side", "agreement"),
  ).annotations({
    description:
      "The side that may block if one server is partitioned away, " +
      "or `agreement` if safety is lost.",
  }),
  disagreement: S.NullOr(S.Struct({ after: count, run: Counterexample })).annotations({
    description:
      "A run in which the sides of a partition decide differently; null if there is none.",
  }),
  mayLie: S.NullOr(S.Union(S.Literal("not-modelled"), count)).annotations({
    description:
      "Number of Byzantine servers tolerated: no two others decide differently under the first " +
      "leader. `not-modelled` if the model has no traitors.",
  }),
  assumptions: caveatFields.assumptions,
  betrayal: S.NullOr(S.Struct({ traitors: count, run: Counterexample })).annotations({
    description:
      "A run that violates agreement with one more Byzantine server; null if there is none.",
  }),
}).annotations({ identifier: "Compared" });

const SideBySide = S.Struct({
  model: S.String,
  about: S.String,
  properties: S.Array(S.String),
  sides: S.Array(
    S.Struct({
      scenario: S.String,
      title: S.String,
      statuses: S.Array(S.Literal(...STATUSES)).annotations({
        description: "Status of each property, in the order of `properties`.",
      }),
      violated: S.NullOr(S.String).annotations({
        description: "The property that `run` violates.",
      }),
      run: S.NullOr(Counterexample),
    }),
  ),
}).annotations({
  description: "Set only by `compare cap-register`, which compares scenarios instead of protocols.",
});

/** JSON output of `compare`. */
export const CompareDocument = S.Struct({
  version: S.Literal(1),
  protocols: S.Array(Compared),
  assumptions: caveatFields.assumptions,
  ...uncheckedField,
  sideBySide: S.optionalWith(SideBySide, { exact: true }),
  ...conclusionField,
});

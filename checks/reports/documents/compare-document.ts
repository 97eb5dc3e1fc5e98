/** Schema of the JSON document that `compare` prints. */
import { Schema as S } from "@effect/schema";
import { STATUSES } from "../../results/report.ts";
import { count, Counterexample } from "./trace-document.ts";
import { caveatFields } from "./caveat-fields.ts";

const Server = S.Array(S.String);

const Remaining = S.Struct({
  servers: S.Array(Server),
  decide: S.Array(S.NullOr(S.Boolean)).annotations({
    description:
      "Whether one of them can decide if all others stop after 0, 1, 2, ... steps of the run. " +
      "Null if unknown.",
  }),
}).annotations({ identifier: "Remaining" });

const Compared = S.Struct({
  model: S.String,
  because: S.String,
  servers: S.Array(Server).annotations({ description: "The nodes of each; the first one leads." }),
  run: S.NullOr(Counterexample).annotations({
    description: "A shortest run to a decision without faults. Null if unknown.",
  }),
  messages: S.NullOr(count).annotations({
    description: "Its messages from one server to another.",
  }),
  chain: S.NullOr(count).annotations({
    description: "The most of these messages of which each follows from the one before.",
  }),
  next: S.NullOr(count).annotations({
    description: "The messages of the next decision, under the same leader if there is one.",
  }),
  remaining: S.Array(Remaining),
  mayStop: S.NullOr(count).annotations({
    description: "How many servers may stop at any time, so that the others can still decide.",
  }),
  withoutLeader: S.NullOr(S.Boolean).annotations({
    description: "Whether the others can always decide if the leader stops.",
  }),
  loss: S.NullOr(
    S.Literal("nothing", "smaller-side", "side-without-leader", "any-side", "agreement"),
  ).annotations({
    description: "Where decisions may have to wait if one server is cut off, or agreement itself.",
  }),
  disagreement: S.NullOr(S.Struct({ after: count, run: Counterexample })).annotations({
    description: "Two sides that decide differently after a cut; null if there are none.",
  }),
  mayLie: S.NullOr(S.Union(S.Literal("not-modelled"), count)).annotations({
    description:
      "How many servers may lie, so that no two others decide differently under the first " +
      "leader. `not-modelled` if the model has no traitors.",
  }),
  assumptions: caveatFields.assumptions,
  betrayal: S.NullOr(S.Struct({ traitors: count, run: Counterexample })).annotations({
    description:
      "Two servers that decide differently, since one more lies; null if there are none.",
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
        description: "In the order of the properties.",
      }),
      violated: S.NullOr(S.String).annotations({ description: "The property that run violates." }),
      run: S.NullOr(Counterexample),
    }),
  ),
}).annotations({ description: "Only of compare cap-register, which has no protocols." });

/** JSON output of `compare`. */
export const CompareDocument = S.Struct({
  version: S.Literal(1),
  protocols: S.Array(Compared),
  sideBySide: S.optionalWith(SideBySide, { exact: true }),
});

/** Schema of the JSON document of `linearize`. */
import { Schema as S } from "@effect/schema";
import { GUARANTEES, OBJECTS } from "../../histories/linearizability/history.ts";
import { caveatFields } from "./caveat-fields.ts";
import { conclusionField, schemaField } from "./documents.ts";
import { count, JsonValue, Text } from "./trace-document.ts";

const Operation = S.Struct({
  client: S.String,
  key: Text.annotations({
    description: "The key of the operation; null if the history is of a single object.",
  }),
  call: S.Struct({ do: S.String }, { key: S.String, value: JsonValue }),
  answer: S.optionalWith(JsonValue, { exact: true }).annotations({
    description:
      "The response; absent if the call is pending, and may or may not have taken effect.",
  }),
  start: count.annotations({
    description: "Position of the invocation among all invocations and responses.",
  }),
  end: S.NullOr(count),
  line: count.annotations({ description: "Line of the invocation in the history file." }),
  index: S.optionalWith(S.Number, { exact: true }).annotations({
    description: "Jepsen's index of the invocation, if the history has one.",
  }),
  node: S.optionalWith(S.String, { exact: true }).annotations({
    description: "The server that the call was sent to, if the history says so.",
  }),
  isFinal: S.optionalWith(S.Boolean, { exact: true }).annotations({
    description: "Whether it is a final read, made after the replicas had time to converge.",
  }),
  isFailed: S.optionalWith(S.Boolean, { exact: true }).annotations({
    description: "Whether the call is known not to have taken effect.",
  }),
}).annotations({ identifier: "Operation" });

const Anomaly = S.Struct({
  name: S.String,
  count,
  explanation: S.String.annotations({ description: "Why the first case is a violation." }),
  calls: S.Array(Operation).annotations({ description: "The calls of the first case." }),
});

/** JSON output of `linearize`, and the file that its `--out` writes. */
export const LinearizeDocument = S.Struct({
  ...schemaField,
  version: S.Literal(1),
  histories: S.Array(
    S.Struct({
      file: S.String,
      object: S.Literal(...OBJECTS, "own"),
      module: S.optionalWith(S.String, { exact: true }).annotations({
        description: "For an object of the user's own: the module that exports it.",
      }),
      guarantee: S.Literal(...GUARANTEES),
      initial: S.optionalWith(JsonValue, { exact: true }).annotations({
        description: "The assumed initial value of a register, a key-value store or a bank.",
      }),
      calls: count.annotations({
        description: "Number of calls, excluding failed calls that did not take effect.",
      }),
      clients: count,
      skipped: count.annotations({
        description:
          "Number of ambiguous responses that were ignored: see --failed-cas and --reads-of-nil.",
      }),
      ignored: S.optionalWith(S.Record({ key: S.String, value: count }), {
        exact: true,
      }).annotations({
        description: "What else the file has that is not among the calls, counted by kind.",
      }),
      warnings: S.optionalWith(S.Array(S.String), { exact: true }).annotations({
        description:
          "Guesses in reading the file that the verdict depends on, each after its line.",
      }),
      verdict: S.Literal("yes", "no", "unknown", "vacuous"),
      conflict: S.NullOr(S.Array(Operation)).annotations({
        description: "For the verdict no: the smallest set of calls found that cannot be ordered.",
      }),
      isFewest: S.optionalWith(S.Boolean, { exact: true }).annotations({
        description: "For the verdict no: whether `conflict` is known to be of minimal size.",
      }),
      reason: Text.annotations({ description: "Why the verdict is unknown or vacuous." }),
      anomalies: S.optionalWith(S.Array(Anomaly), { exact: true }).annotations({
        description:
          "For a check without search: the kinds of violation. `conflict` has the calls of the first.",
      }),
      notes: S.optionalWith(S.Array(S.String), { exact: true }).annotations({
        description: "For a check without search: what was assumed, tolerated or left unchecked.",
      }),
      assumptions: caveatFields.assumptions,
    }),
  ),
  unreadable: S.optionalWith(S.Array(S.String), { exact: true }).annotations({
    description:
      "Files that could not be read, if there are any. The reasons go to standard error.",
  }),
  ...conclusionField,
});

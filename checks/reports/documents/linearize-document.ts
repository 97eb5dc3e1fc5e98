/** Schema of the JSON document of `linearize`. */
import { Schema as S } from "@effect/schema";
import { GUARANTEES, OBJECTS } from "../../histories/linearizability/history.ts";
import { schemaField } from "./documents.ts";
import { count, JsonValue, Text } from "./trace-document.ts";

const Operation = S.Struct({
  client: S.String,
  key: Text.annotations({ description: "Null where the object is one." }),
  call: S.Struct({ do: S.String }, { key: S.String, value: JsonValue }),
  answer: S.optionalWith(JsonValue, { exact: true }).annotations({
    description: "Absent where nobody knows it, nor whether the call took effect.",
  }),
  start: count.annotations({ description: "Its position among all calls and answers." }),
  end: S.NullOr(count),
  line: count.annotations({ description: "The line of the file on which the call stands." }),
}).annotations({ identifier: "Operation" });

/** JSON output of `linearize`, and the file that its `--out` writes. */
export const LinearizeDocument = S.Struct({
  ...schemaField,
  version: S.Literal(1),
  histories: S.Array(
    S.Struct({
      file: S.String,
      object: S.Literal(...OBJECTS),
      guarantee: S.Literal(...GUARANTEES),
      initial: S.optionalWith(JsonValue, { exact: true }).annotations({
        description: "The value before the first write that was taken, for a register or a store.",
      }),
      calls: count.annotations({ description: "Without those that did not take effect." }),
      clients: count,
      skipped: count.annotations({
        description: "Answers that were taken to say nothing: see --failed-cas and --reads-of-nil.",
      }),
      verdict: S.Literal("yes", "no", "unknown"),
      conflict: S.NullOr(S.Array(Operation)).annotations({
        description: "Of a no: the fewest calls found that cannot be ordered.",
      }),
      isFewest: S.optionalWith(S.Boolean, { exact: true }).annotations({
        description: "Of a no: whether it is known that there are no fewer such calls.",
      }),
      reason: Text.annotations({ description: "Why the verdict is unknown." }),
    }),
  ),
  unreadable: S.optionalWith(S.Array(S.String), { exact: true }).annotations({
    description: "Files that could not be read, if there are any. Standard error says why.",
  }),
});

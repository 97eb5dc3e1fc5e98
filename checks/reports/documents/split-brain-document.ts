/** Schema of the JSON document that `split-brain` prints. */
import { Schema as S } from "@effect/schema";
import { caveatFields, uncheckedField } from "./caveat-fields.ts";
import { count, Counterexample, JsonValue } from "./trace-document.ts";
import { conclusionField } from "./documents.ts";

const Division = S.Struct({
  sides: S.Tuple(count, count).annotations({
    description: "The number of nodes on each side of the partition.",
  }),
  parameters: S.optionalWith(S.Record({ key: S.String, value: JsonValue }), {
    default: () => ({}),
  }),
  limits: S.optionalWith(S.Record({ key: S.String, value: count }), { default: () => ({}) }),
  leaders: S.NullOr(S.Literal(0, 1, 2)).annotations({
    description: "Maximum number of simultaneous leaders; 2 means at least 2. Null if unknown.",
  }),
  run: S.NullOr(Counterexample).annotations({
    description: "A shortest run with that many leaders; null if no leader is elected.",
  }),
  states: count,
}).annotations({ identifier: "Division" });

/** JSON output of `split-brain`. */
export const SplitBrainDocument = S.Struct({
  version: S.Literal(1),
  assumptions: caveatFields.assumptions,
  ...uncheckedField,
  elections: S.Array(
    S.Struct({
      model: S.String,
      because: S.String,
      setting: S.optionalWith(S.String, { exact: true }),
      divisions: S.Array(Division),
    }),
  ),
  ...conclusionField,
});

/** Schema of the JSON document that `split-brain` prints. */
import { Schema as S } from "@effect/schema";
import { count, Counterexample, JsonValue } from "./trace-document.ts";

const Division = S.Struct({
  sides: S.Tuple(count, count).annotations({
    description: "The numbers of nodes on both sides of the cut.",
  }),
  parameters: S.optionalWith(S.Record({ key: S.String, value: JsonValue }), {
    default: () => ({}),
  }),
  limits: S.optionalWith(S.Record({ key: S.String, value: count }), { default: () => ({}) }),
  leaders: S.NullOr(S.Literal(0, 1, 2)).annotations({
    description: "How many nodes can lead at once; 2 stands for more, too. Null if unknown.",
  }),
  run: S.NullOr(Counterexample).annotations({
    description: "A shortest run in which so many lead; null if nobody does.",
  }),
  states: count,
}).annotations({ identifier: "Division" });

/** JSON output of `split-brain`. */
export const SplitBrainDocument = S.Struct({
  version: S.Literal(1),
  elections: S.Array(
    S.Struct({
      model: S.String,
      because: S.String,
      setting: S.optionalWith(S.String, { exact: true }),
      divisions: S.Array(Division),
    }),
  ),
});

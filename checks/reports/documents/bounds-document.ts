/** Schema of the JSON document that `bounds` writes. */
import { Schema as S } from "@effect/schema";
import { Method, schemaField } from "./documents.ts";
import { count, JsonValue, Text } from "./trace-document.ts";
import { caveatFields } from "./caveat-fields.ts";

export const Outcome = S.Literal("holds-within-bounds", "violated", "n/a");

const Cell = S.Struct({
  nodes: count,
  traitors: count,
  parameters: S.Record({ key: S.String, value: JsonValue }),
  verdict: S.Literal("holds-within-bounds", "violated", "budget-exceeded", "vacuous", "n/a"),
  assumptions: caveatFields.assumptions,
  interrupted: S.optionalWith(
    S.Literal(true).annotations({
      description: "An interrupt came first: the verdict is unknown, or the trace not minimal.",
    }),
    { exact: true },
  ),
  expected: S.NullOr(Outcome).annotations({
    description: "By the theory; null where the model predicts nothing.",
  }),
  method: S.NullOr(Method).annotations({ description: "Null where nothing was computed." }),
  states: count,
  seconds: S.NonNegative,
  lies: S.NullOr(count),
  length: S.NullOr(count),
  property: Text,
  strategies: S.NullOr(S.NonNegative),
  figures: S.optionalWith(
    S.Record({ key: S.String, value: S.Finite }).annotations({
      description: "The model's figures for these parameters, by name; absent where it has none.",
    }),
    { exact: true },
  ),
}).annotations({ identifier: "Cell" });

/** JSON output of `bounds`, and the file that its `--out` writes. */
export const BoundsDocument = S.Struct({
  ...schemaField,
  version: S.Literal(1),
  model: S.String,
  bug: Text,
  axes: S.optionalWith(
    S.Array(S.String).annotations({
      description: "The parameters that the cells vary; absent: nodes and traitors.",
    }),
    { exact: true },
  ),
  cells: S.Array(Cell).annotations({ description: "By the values of the axes." }),
});

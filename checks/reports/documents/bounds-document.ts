/** Schema of the JSON document that `bounds` writes. */
import { Schema as S } from "@effect/schema";
import { conclusionField, Method, schemaField } from "./documents.ts";
import { count, JsonValue, Text } from "./trace-document.ts";
import { caveatFields, uncheckedField } from "./caveat-fields.ts";

export const Outcome = S.Literal("holds-within-bounds", "violated", "n/a");

const Cell = S.Struct({
  nodes: count,
  traitors: count,
  parameters: S.Record({ key: S.String, value: JsonValue }),
  verdict: S.Literal("holds-within-bounds", "violated", "budget-exceeded", "vacuous", "n/a"),
  assumptions: caveatFields.assumptions,
  ...uncheckedField,
  surplus: S.optionalWith(
    S.Literal(true).annotations({
      description: "The verdict is n/a because a role has fewer nodes than traitors.",
    }),
    { exact: true },
  ),
  interrupted: S.optionalWith(
    S.Literal(true).annotations({
      description:
        "The check was interrupted: the verdict is unknown, or the trace may not be minimal.",
    }),
    { exact: true },
  ),
  expected: S.NullOr(Outcome).annotations({
    description: "Verdict that theory predicts; null if the model has no prediction.",
  }),
  method: S.NullOr(Method).annotations({
    description: "Checking method; null if the cell was not checked.",
  }),
  states: count,
  seconds: S.NonNegative,
  lies: S.NullOr(count),
  length: S.NullOr(count),
  property: Text,
  strategies: S.NullOr(S.NonNegative),
  figures: S.optionalWith(
    S.Record({ key: S.String, value: S.Finite }).annotations({
      description:
        "Metrics that the model computes from these parameters, by name; absent if none.",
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
      description: "Parameters that vary across the grid. Default: nodes and traitors.",
    }),
    { exact: true },
  ),
  cells: S.Array(Cell).annotations({
    description: "One result for each combination of axis values, sorted by these values.",
  }),
  ...conclusionField,
});

/** The fields that qualify a verdict, in every document that has one. */
import { Schema as S } from "@effect/schema";
import { REDUCTIONS } from "../../results/trace.ts";

const optionalList = <A, I>(item: S.Schema<A, I>, description: string) =>
  S.optionalWith(S.Array(item).annotations({ description }), { exact: true });

const Fallback = S.Struct({
  reduction: S.Literal(...REDUCTIONS),
  property: S.NullOr(S.String).annotations({
    description: "The liveness property that was checked without it; null: all properties.",
  }),
  reason: S.String,
});

export const caveatFields = {
  assumptions: optionalList(S.String, 'What the verdict rests on; each completes "assuming that".'),
  fallbacks: optionalList(
    Fallback,
    "Reductions that the scenario asks for, and that were not used.",
  ),
  sampled: optionalList(S.String, "Checks of the model itself that were made on a sample only."),
};

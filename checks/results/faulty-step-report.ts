/** The JSON format of the step at which a bug or a mutant first acts. */
import { Schema as S } from "@effect/schema";
import { count, type Decoded, JsonValue, optional, struct, Text } from "./fields.ts";
import { SentSchema } from "./trace.ts";

const faultyStepFields = {
  /** The number of the step, starting at 1. */
  step: count,
  node: Text,
  /** The rule of that step, and its source location. */
  rule: Text,
  source: Text,
  /** Whether the correct rules do not allow the step at all. The three lists are then empty. */
  isDeclined: S.Boolean,
  /** The fields that the correct rules would have left with another value. */
  fields: S.Array(
    S.Struct({ node: S.String, name: S.String, actual: JsonValue, correct: JsonValue }),
  ),
  /** The messages that only the correct rules would have sent. */
  missing: S.Array(SentSchema),
  /** The messages that only the faulty rules send. */
  surplus: S.Array(SentSchema),
};
/**
 * The first step of a counterexample at which the correct rules would have acted otherwise.
 * @category Traces
 */
export interface FaultyStep extends Decoded<typeof faultyStepFields> {}

/** The fields of a report on rules that are known to be faulty. */
export const faultyRulesFields = {
  /** The id of the mutant that was checked in place of the model; absent if there is none. */
  mutant: optional(S.String, "The id of the mutant that --mutant has chosen."),
  /** For a declared bug or a mutant, where its run first differs from the correct rules. */
  faultyStep: optional(
    struct<FaultyStep>(faultyStepFields, "FaultyStep"),
    "For a bug or a mutant: the first step at which the correct rules would have acted otherwise.",
  ),
};

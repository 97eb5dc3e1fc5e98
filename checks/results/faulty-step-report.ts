/** The JSON format of a mutant's change, and of the step at which a bug or a mutant does its harm. */
import { Schema as S } from "../../models/language/schema.ts";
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
 * The first step of a counterexample whose correction removes the violation.
 * @category Traces
 */
export interface FaultyStep extends Decoded<typeof faultyStepFields> {}

const SlipSchema = S.Struct({
  /** The rule or helper function that is changed; null if it has no name. */
  rule: Text,
  /** The change in words, with all its code. */
  change: S.String,
  /** The declarations around the code, such as `server.Acquire`, after the name of an imported file. */
  within: S.String,
  /** If several mutants have this rule and change: its place among those with the same `within`. */
  occurrence: optional(S.Struct({ index: count, count })),
});
export type StoredSlip = typeof SlipSchema.Type;

/** The fields of a report on rules that are known to be faulty. */
export const faultyRulesFields = {
  /** The id of the mutant that was checked in place of the model; absent if there is none. */
  mutant: optional(S.String, "The id of the mutant that --mutant has chosen."),
  /** What that mutant changes. By this, a replay finds it again after an edit of the model. */
  slip: optional(SlipSchema, "What that mutant changes, by which a replay finds it after an edit."),
  /** For a declared bug or a mutant, the first step whose correction removes the violation. */
  faultyStep: optional(
    struct<FaultyStep>(faultyStepFields, "FaultyStep"),
    "For a bug or a mutant: the first step whose correction removes the violation.",
  ),
};

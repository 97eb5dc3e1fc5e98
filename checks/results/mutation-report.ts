/** What the option `mutate` adds to the report of a pass. Scripts rely on these JSON fields. */
import { Schema as S } from "../../models/language/schema.ts";
import { count, type Decoded, defaulted, optional, struct, Text, Texts } from "./fields.ts";

const mutantFields = {
  /** The value for `--mutant`: a line and a letter, after the file's name unless it is the model's. */
  id: S.String,
  /** The place of the change, such as `lock.ts:14`. */
  source: S.String,
  /** The rule or helper function that is changed; null if it has no name. */
  rule: Text,
  kind: S.Literal("guard", "comparison", "quorum", "send", "update", "durable"),
  /** The change in words, such as `held is always false`. */
  change: S.String,
  /**
   * What the checks of the mutant have shown:
   * - `violated`: it violates `property` in `scenario`;
   * - `violated-beyond`: it violates `property` with the further fault or bound `beyond`, and was not found to do so without it;
   * - `vacuous`: too little happens in it for a pass;
   * - `invalid`: it leaves a schema, or a rule throws;
   * - `unneeded`: it never differs, or only changes a test while the nodes reach the same states;
   * - `progress`: the nodes reach no new state, and every rule still fires, but a run may get stuck;
   * - `unnoticed`: it changes what happens, and no property notices;
   * - `proved`: by a checked proof, it violates no property in `scenario`, which is too large to see what it changes;
   * - `survived`: no violation was found, but some scenario was only sampled, or not searched to its end. It has a `reason` if it changes what happens in `scenario`;
   * - `undecided`: a check has reached its limit.
   *
   * `unneeded`, `progress` and `unnoticed` rest on complete searches or proofs of all the scenarios.
   */
  outcome: S.Literal(
    "violated",
    "violated-beyond",
    "vacuous",
    "invalid",
    "unneeded",
    "progress",
    "unnoticed",
    "proved",
    "survived",
    "undecided",
  ),
  /** The scenario in which the outcome was found. */
  scenario: S.String,
  /** The property that the mutant violates. */
  property: optional(S.String, "The property that the mutant violates."),
  /** The length of its counterexample. */
  length: optional(count, "The length of the counterexample."),
  /** The further fault or bound that the violation needs, such as `duplicate: 1`. */
  beyond: optional(S.String, "The fault or bound that the violation needs, such as duplicate: 1."),
  /** What an unnoticed or surviving mutant changes, or why another mutant has its outcome. */
  reason: optional(S.String, "What a mutant that passes changes, or why another has its outcome."),
  /** The reason with which a comment accepts a mutant that is undecided, or passes although it changes what happens. */
  accepted: optional(S.String, "The reason with which a comment in the source accepts the mutant."),
  /** For such a mutant that no comment accepts, the code by which a comment can name it. */
  quote: optional(S.String, "The code by which a comment can name the mutant, to accept it."),
  /** If a comment names its letter in vain, the ids of all the mutants that the letter fits. */
  ambiguous: optional(Texts, "The mutants that its letter fits in a comment, which accepts none."),
};
/**
 * One mutation of the rules of a model, and what its checks have shown.
 * @category Checking a model
 */
export interface MutantReport extends Decoded<typeof mutantFields> {}

const mutationFields = {
  /** The mutants in the order of the source. */
  mutants: S.Array(struct<MutantReport>(mutantFields, "Mutant")),
  /** The scenarios in which mutants were checked. */
  scenarios: Texts,
  /** Those of `scenarios` that had random runs in place of a complete search. */
  sampled: defaulted(
    Texts,
    [],
    "The scenarios that had random runs in place of a complete search.",
  ),
  /** The other scenarios and the trials in which no mutant was checked, such as a trial that is too large. */
  leftOut: Texts,
  /** The properties, other than witnesses, that no mutant was found to violate. */
  unviolated: Texts,
  /** Why some or all mutants were not checked. */
  skipped: optional(S.String, "Why some or all mutants were not checked."),
};
/**
 * The results of the option `mutate`, which checks a model again with one mutation of its rules at a time.
 * @category Checking a model
 */
export interface MutationReport extends Decoded<typeof mutationFields> {}
export const MutationSchema = struct<MutationReport>(mutationFields, "Mutation");

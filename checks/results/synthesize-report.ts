/**
 * The public result types of `synthesize`, which uses an SMT solver to find an agreement algorithm
 * with a bounded number of rounds, or to prove that none exists.
 */
import { Schema as S } from "../../models/language/schema.ts";
import { count, type Decoded, described, NonNegative, struct, Text, Texts } from "./fields.ts";

const questionFields = {
  problem: S.Literal("generals", "two-generals"),
  nodes: count,
  traitors: count,
  losses: described(S.NullOr(count), "The most messages lost in a run; null for any number."),
  rounds: described(count, "The most rounds that an algorithm may take."),
};
/**
 * The input of `synthesize`: an agreement problem, with its numbers of nodes, faults and rounds.
 */
export interface SynthesisQuestion extends Decoded<typeof questionFields> {}

const tableFields = {
  node: S.String,
  message: described(
    S.NullOr(S.Struct({ round: count, to: S.String })),
    "The message that the table computes; null for the node's decision, where 1 is attack.",
  ),
  reads: described(Texts, "Its arguments: input, and A[k] for the bit from node A in round k."),
  ones: described(
    Texts,
    "The arguments for which it gives 1, a character each: 0, 1, x (lost) or - (any).",
  ),
};
/**
 * One function of a synthesised algorithm, in disjunctive normal form. It computes a node's message
 * or decision from the node's input and the bits that the node has received.
 */
export interface BitTable extends Decoded<typeof tableFields> {}

export const synthesizeReportFields = {
  version: S.Literal(1),
  ...questionFields,
  outcome: S.Literal("algorithm", "no-algorithm", "unknown"),
  reason: described(Text, "Why the outcome is unknown; otherwise null."),
  attempts: described(
    S.Array(S.Struct({ rounds: count, runs: count, unknowns: count, exists: S.Boolean })),
    "The solver's answers for 1, 2, ... rounds, with the runs and table entries of each query.",
  ),
  algorithm: described(
    S.NullOr(
      S.Struct({
        rounds: count,
        tables: S.Array(struct<BitTable>(tableFields)),
        states: described(count, "The states in which the model checker has verified it."),
      }),
    ),
    "An algorithm with the fewest rounds; null if none was found and verified.",
  ),
  seconds: NonNegative,
};
/** The result of `synthesize`. */
export interface SynthesizeReport
  extends SynthesisQuestion, Decoded<typeof synthesizeReportFields> {}

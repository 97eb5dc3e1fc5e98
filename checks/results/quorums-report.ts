/**
 * The public result types of `prove --quorums`, which proves that a model's quorums intersect and
 * are available at every size. This is a lemma about quorum sizes, not a proof of the protocol.
 */
import { Schema as S } from "../../models/language/schema.ts";
import {
  count,
  type Decoded,
  described,
  NonNegative,
  recordOf,
  struct,
  Text,
  Texts,
} from "./fields.ts";
import { RefusedSchema } from "./report.ts";
import { roundingFields } from "./rounding-report.ts";

const NodeRanges = S.Array(S.Struct({ first: count, last: count })).annotations({
  identifier: "NodeRanges",
  description: "A set of nodes, which are numbered from 1.",
});

const failureFields = {
  n: count,
  t: count,
  sizes: described(recordOf(count), "The size of each quorum of the claim."),
  members: described(S.Array(NodeRanges), "The nodes of each quorum; empty for available."),
  faulty: NodeRanges,
};
/**
 * A counterexample to quorum intersection or availability: the smallest failing n and t, with the
 * members of the quorums and the faulty nodes.
 */
export interface QuorumFailure extends Decoded<typeof failureFields> {}

const claimFields = {
  kind: described(
    S.Literal("any", "loyal", "available"),
    "The quorums share any node, or a loyal one; or the nodes that do not fail are a quorum.",
  ),
  quorums: Texts,
  status: S.Literal("holds", "violated", "unknown"),
  failure: S.NullOr(struct<QuorumFailure>(failureFields)),
};
/** A requirement on quorums, such as that any two share a node, and whether it holds. */
export interface QuorumClaim extends Decoded<typeof claimFields> {}

export const quorumsReportFields = {
  version: S.Literal(1),
  model: S.String,
  condition: described(Text, "The condition on n, t and the quorum sizes; null if there is none."),
  least: described(count, "The least n that the model allows."),
  hasFaults: described(S.Boolean, "Whether the model or the condition has a t. If not, t is 0."),
  sizes: described(recordOf(Text), "Each quorum's threshold; null for any size from 1 to n."),
  verdict: described(
    S.Literal("lemma-holds", "violated", "vacuous", "unknown"),
    "About the quorums only. It says nothing about the model's rules and properties.",
  ),
  reason: described(Text, "Why the solver has stopped; null if it has answered every query."),
  claims: S.Array(struct<QuorumClaim>(claimFields)),
  seconds: NonNegative,
  ...roundingFields,
  refused: RefusedSchema,
};
/** The result of `prove --quorums`. */
export interface QuorumsReport extends Decoded<typeof quorumsReportFields> {}

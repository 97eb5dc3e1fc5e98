/** Proposals and acceptor votes, shared by the single-decree Paxos models. */
import { int, NodeId, Schema as S } from "../../language/protocol.ts";

const fields = { ballot: int(1, 9), value: int(1, 3) };
export const Proposal = S.Struct(fields);
type Proposal = typeof Proposal.Type;
export const Vote = S.Struct({ by: NodeId, ...fields });
type Vote = typeof Vote.Type;

/** The 1-based position of a node in a list. */
export const rank = (node: NodeId, among: readonly NodeId[]): number => among.indexOf(node) + 1;

export const isSame = (one: Proposal | null, { ballot, value }: Proposal): boolean =>
  one?.ballot === ballot && one.value === value;

/** The proposal with the highest ballot. */
export const latest = (proposals: readonly (Proposal | null)[]): Proposal | null =>
  proposals.reduce((best, one) => ((one?.ballot ?? 0) > (best?.ballot ?? 0) ? one : best), null);

/**
 * The chosen values: those that a quorum has accepted in one ballot, even if some of its acceptors
 * have since accepted another proposal.
 */
export const chosenBy = (
  votes: ReadonlySet<Vote>,
  quorumOf: (ballot: number) => number,
): readonly number[] => {
  const countOf = ({ ballot, value }: Vote): number =>
    [...votes].filter((vote) => vote.ballot === ballot && vote.value === value).length;
  const enough = [...votes].filter((vote) => countOf(vote) >= quorumOf(vote.ballot));
  return [...new Set(enough.map(({ value }) => value))];
};

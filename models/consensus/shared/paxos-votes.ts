/**
 * The history variable of Paxos: every vote that an acceptor has ever cast. The acceptors' states
 * cannot show what is chosen, since each keeps only its last vote.
 */
import { add, empty, type NodeId } from "../../language/protocol.ts";
import { chosenBy, type Proposal, type Vote } from "./proposals.ts";

interface History {
  readonly votes: ReadonlySet<typeof Vote.Type>;
}

/** Records a vote whenever an acceptor's rule `Accept` takes a proposal. */
export const everyVote = {
  initial: { votes: empty },
  record: {
    acceptor: {
      Accept: (
        { votes }: History,
        { ballot, value }: typeof Proposal.Type,
        { self }: { readonly self: NodeId },
      ): History => ({ votes: add(votes, { by: self, ballot, value }) }),
    },
  },
};

/** The distinct values for which a phase 2 quorum has voted in one ballot. */
export const chosenValues = (
  { votes }: History,
  { parameters }: { readonly parameters: { readonly accept: number } },
): readonly number[] => chosenBy(votes, () => parameters.accept);

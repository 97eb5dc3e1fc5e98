/**
 * Raft's leader election (section 5.2 of the paper), for the models that exchange `RequestVote` and
 * `Vote` messages.
 */
import {
  add,
  type Context,
  empty,
  isUpToDate,
  lastTerm,
  type NodeId,
  type Outcome,
} from "../../language/protocol.ts";

/** The fields of a Raft server that elections use. */
interface Server {
  readonly phase: string;
  readonly term: number;
  readonly votedFor: NodeId | null;
  readonly log: readonly number[];
  readonly votes: ReadonlySet<NodeId>;
}

interface Vote {
  readonly from: NodeId;
  readonly term: number;
}

interface RequestVote extends Vote {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** Initializes the leader-only state of a newly elected server, which differs between models. */
type InitLeader<S> = (node: S, context: Context) => S;

/** The payload of a vote request: the election's term, and the candidate's last log entry. */
export const voteRequest = ({ log }: Server, term: number) => ({
  term,
  lastIndex: log.length,
  lastTerm: lastTerm(log),
});

/** Stores a candidate's votes, or makes the candidate leader if the votes are a quorum. */
const withVotes = <S extends Server>(
  node: S,
  votes: Server["votes"],
  context: Context,
  initLeader: InitLeader<S>,
): S =>
  context.quorum(votes, context.everyone)
    ? initLeader({ ...node, phase: "leader", votes: empty }, context)
    : { ...node, phase: "candidate", votes };

/**
 * Starts an election: the server increments its term, votes for itself and sends `RequestVote`.
 *
 * @param extra fields that the model adds to `RequestVote`.
 */
export const startElection = <S extends Server>(
  node: S,
  context: Context,
  initLeader: InitLeader<S>,
  extra: object = {},
): Outcome<S> => {
  const { self, peers } = context;
  const term = node.term + 1;
  return {
    state: withVotes({ ...node, term, votedFor: self }, add(empty, self), context, initLeader),
    sends: [{ to: peers, tag: "RequestVote", payload: { ...voteRequest(node, term), ...extra } }],
  };
};

/**
 * Grants a vote in the current term, unless the server has voted for another candidate or has a
 * more up-to-date log (section 5.4.1). Returns null if the vote is denied.
 */
export const grantVote = <S extends Server>(
  node: S,
  { from, term, ...last }: RequestVote,
): Outcome<S> | null =>
  term === node.term && (node.votedFor ?? from) === from && isUpToDate(last, node.log)
    ? {
        state: { ...node, votedFor: from },
        sends: [{ to: [from], tag: "Vote", payload: { term } }],
      }
    : null;

/** Counts a vote. Returns null unless the server is a candidate in the vote's term. */
export const countVote = <S extends Server>(
  node: S,
  { from, term }: Vote,
  context: Context,
  initLeader: InitLeader<S>,
): Outcome<S> | null =>
  node.phase === "candidate" && term === node.term
    ? { state: withVotes(node, add(node.votes, from), context, initLeader), sends: [] }
    : null;

/** Whether a vote can never be counted, because its election is over for this server. */
export const isObsoleteVote = (node: Pick<Server, "phase" | "term">, { term }: Vote): boolean =>
  term < node.term || (term === node.term && node.phase !== "candidate");

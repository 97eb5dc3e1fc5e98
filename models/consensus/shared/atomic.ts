/**
 * Joint steps for Raft models without messages: an election, log replication and a commit each
 * update all servers involved atomically.
 */
import {
  appendAfter,
  commonLength,
  type Context,
  isUpToDate,
  type JointOutcome,
  type LogEntry,
  lastTerm,
  type Outcome,
  type Together,
} from "../../language/protocol.ts";

interface Voter {
  readonly phase: string;
  readonly term: number;
  readonly log: readonly LogEntry[];
}

interface Server extends Voter {
  readonly commit: number;
}

const withoutSends = <S>(state: S): Outcome<S> => ({ state, sends: [] });

/** The outcome of a joint step (an atomic step of several nodes) that sends no messages. */
export const together = <S>(node: S, partners: readonly S[]): JointOutcome<S, S> => ({
  node: withoutSends(node),
  partners: partners.map(withoutSends),
});

/** Whether the servers that take part in a joint (atomic) step are a quorum of all nodes. */
export const areQuorum = ({ partners }: Together, { self, everyone, quorum }: Context): boolean =>
  quorum([self, ...partners], everyone);

/** Whether the log of a candidate is at least as up to date as those of all its voters. */
export const isElectable = ({ log }: Voter, voters: readonly Voter[]): boolean => {
  const last = { lastIndex: log.length, lastTerm: lastTerm(log) };
  return voters.every((voter) => isUpToDate(last, voter.log));
};

/** Makes a server the leader of a new term, and its voters followers in that term. */
export const elect = <S extends Voter>(
  node: S,
  voters: readonly S[],
): JointOutcome<S, S> | null => {
  const term = 1 + Math.max(node.term, ...voters.map((voter) => voter.term));
  // A leader starts another election only if one of the voters has a higher term.
  if (node.phase === "leader" && term === node.term + 1) return null;
  return together<S>(
    { ...node, phase: "leader", term },
    voters.map((voter) => ({ ...voter, phase: "follower", term })),
  );
};

/** Replicates a leader's log and commit index to other servers; null if any has a higher term. */
export const copy = <S extends Server>(
  leader: S,
  others: readonly S[],
): JointOutcome<S, S> | null => {
  const { term, log, commit: committed } = leader;
  if (others.some((other) => other.term > term)) return null;
  const follow = (other: S): S => ({
    ...other,
    phase: "follower",
    term,
    log: appendAfter(other.log, 0, log),
    commit: Math.max(other.commit, committed),
  });
  return together(leader, others.map(follow));
};

/** Commits the leader's whole log, if all `holders` are in its term and store all of it. */
export const commit = <S extends Server>(
  leader: S,
  holders: readonly S[],
): JointOutcome<S, S> | null => {
  const { term, log } = leader;
  const isHeld = holders.every(
    (holder) => holder.term === term && commonLength(log, holder.log) === log.length,
  );
  return isHeld && leader.commit < log.length
    ? together({ ...leader, commit: log.length }, holders)
    : null;
};

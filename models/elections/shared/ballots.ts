/** Votes in ZooKeeper's Fast Leader Election: their ordering, and weighted hierarchical quorums. */
import { int, NodeId, Schema as S, type Setting } from "../../language/protocol.ts";

/** A vote: the proposed leader, with the epoch and zxid of its last log entry. */
export const Vote = S.Struct({ leader: NodeId, epoch: int(0, 99), zxid: int(0, 999) });
export type Vote = typeof Vote.Type;

/** Maps each voter to the leader that it votes for. */
export const Votes = S.ReadonlyMap({ key: NodeId, value: NodeId });
export type Votes = typeof Votes.Type;

/**
 * Voting weights and groups, in server order. An unlisted server has weight 1 and is in group 1.
 */
interface Shares {
  readonly weights: readonly number[];
  readonly groups: readonly number[];
}
/** The last epoch and zxid of each server's log; 0 for an unlisted server. */
interface Logs {
  readonly epochs: readonly number[];
  readonly zxids: readonly number[];
}
interface Timing {
  /** The number of running servers, counted from the first. */
  readonly running: number;
  readonly timely: boolean;
}
/** The ZooKeeper ensemble: the voting servers with their weights, groups and logs. */
export type Ensemble = Setting<"server", Shares & Logs & Timing>;

const voteFor = (leader: NodeId, at: number, { epochs, zxids }: Logs): Vote => ({
  leader,
  epoch: epochs[at] ?? 0,
  zxid: zxids[at] ?? 0,
});

/** A server's initial vote for itself; null for an observer. */
export const ownVote = ({
  self,
  nodes,
  parameters,
}: Ensemble & { readonly self: NodeId }): Vote | null => {
  const rank = nodes.server.indexOf(self);
  return rank === -1 ? null : voteFor(self, rank, parameters);
};

const isNewer = (one: Vote, other: Vote): boolean =>
  one.epoch > other.epoch || (one.epoch === other.epoch && one.zxid > other.zxid);

/** Orders votes by newest log, then by greatest server id (`totalOrderPredicate` in ZooKeeper). */
export const isBetter = (
  vote: Vote,
  than: Vote | null,
  { nodes, parameters }: Ensemble,
): boolean => {
  const rank = nodes.server.indexOf(vote.leader);
  if (parameters.weights[rank] === 0) return false;
  if (than === null || isNewer(vote, than)) return true;
  return !isNewer(than, vote) && rank > nodes.server.indexOf(than.leader);
};

/** Whether the vote proposes the best candidate in the whole ensemble. */
export const isBest = (vote: Vote, ensemble: Ensemble): boolean => {
  const { nodes, parameters } = ensemble;
  return !nodes.server.some((id, at) => isBetter(voteFor(id, at, parameters), vote, ensemble));
};

/** Whether the proposed leader's log is at least as new as the logs of a quorum. */
export const isUpToDate = (vote: Vote, { nodes, quorum, parameters }: Ensemble): boolean => {
  const notNewer = nodes.server.filter((id, at) => !isNewer(voteFor(id, at, parameters), vote));
  return quorum(notNewer, nodes.server);
};

/** Whether a quorum votes for this leader (`termPredicate` in ZooKeeper). */
export const haveQuorum = (votes: Votes, leader: NodeId, { nodes, quorum }: Ensemble): boolean => {
  const voters = nodes.server.filter((id) => votes.get(id) === leader);
  return quorum(voters, nodes.server);
};

/**
 * Hierarchical quorum: the members hold more than half of the weight in more than half of the
 * groups. Groups of weight 0 do not count. With one group and equal weights, this is a majority.
 */
export const isQuorum = <Id>(
  members: ReadonlySet<Id>,
  of: readonly Id[],
  { weights, groups }: Shares,
): boolean => {
  const sumOf = (group: number, counts: (id: Id) => boolean) =>
    of
      .map((id, at) => ((groups[at] ?? 1) === group && counts(id) ? (weights[at] ?? 1) : 0))
      .reduce((sum, weight) => sum + weight, 0);
  const shares = [...new Set(of.map((_, at) => groups[at] ?? 1))]
    .map((group) => ({ all: sumOf(group, () => true), won: sumOf(group, (id) => members.has(id)) }))
    .filter(({ all }) => all > 0);
  return 2 * shares.filter(({ all, won }) => 2 * won > all).length > shares.length;
};

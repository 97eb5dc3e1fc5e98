/** History variables for Fast Leader Election: the votes cast, and each server's leader. */
import { add, int, NodeId, put, Schema as S, type Standing } from "../../language/protocol.ts";
import { type Ensemble, isBest, isUpToDate, type Vote } from "./ballots.ts";

/** An election round number (`logicalclock` in ZooKeeper). */
export const Clock = int(0, 9);

export const History = S.Struct({
  /** Every vote cast so far, with its election round and voter. */
  votes: S.ReadonlySet(S.Struct({ clock: Clock, by: NodeId, leader: NodeId })),
  /** The leader of each server that has left the election. A leader follows itself. */
  behind: S.ReadonlyMap({ key: NodeId, value: NodeId }),
});
type History = typeof History.Type;

interface Node {
  readonly phase: string;
  readonly clock: number;
  readonly vote: Vote | null;
}
interface Step {
  readonly self: NodeId;
  readonly after: Node;
}

/** Updates the history variables after a server's step. */
export const recorded = ({ votes, behind }: History, { self, after }: Step): History => {
  const others = new Map([...behind].filter(([id]) => id !== self));
  if (after.vote === null) return { votes, behind: others };
  const { leader } = after.vote;
  return after.phase === "looking"
    ? { votes: add(votes, { clock: after.clock, by: self, leader }), behind: others }
    : { votes, behind: put(others, self, leader) };
};

/** The leaders that a quorum follows. */
export const backed = ({ behind }: History, { nodes, quorum }: Ensemble): readonly NodeId[] =>
  nodes.server.filter((leader) => {
    const followers = nodes.server.filter((id) => behind.get(id) === leader);
    return followers.includes(leader) && quorum(followers, nodes.server);
  });

/** The candidates that won a quorum of votes in a single round, each labelled with that round. */
export const winners = ({ votes }: History, { nodes, quorum }: Ensemble): readonly string[] =>
  [...votes]
    .filter(({ clock, leader }) => {
      const equal = [...votes].filter((vote) => vote.clock === clock && vote.leader === leader);
      const voters = equal.map(({ by }) => by);
      return quorum(voters, nodes.server);
    })
    .map(({ clock, leader }) => `${leader} in ${clock}`);

const isSettled = ({ phase }: Node): boolean => phase !== "asleep" && phase !== "looking";

/** The leader and round on which a node has decided; null if it has not finished an election. */
export const leaderOf = (node: Node): string | null =>
  isSettled(node) ? `${node.vote?.leader} in ${node.clock}` : null;

/** Describes the leader on which a server has decided; null if it has not finished an election. */
export const placeOf = (node: Node, { up, ...ensemble }: Ensemble & Standing) => {
  if (!isSettled(node) || node.vote === null) return null;
  const { nodes, parameters } = ensemble;
  const leader = nodes.server.indexOf(node.vote.leader);
  return {
    up,
    /** The zero-based index of the chosen leader among the servers. */
    leader,
    leads: node.phase === "leading",
    hasWeight: parameters.weights[leader] !== 0,
    isUpToDate: isUpToDate(node.vote, ensemble),
    /** Whether a better candidate lost, although its vote is assumed to arrive in time. */
    isLate: parameters.timely && !isBest(node.vote, ensemble),
  };
};

/** Whether a server is leading, or the other running servers cannot form a quorum without it. */
export const leadsOrIsNeeded = (
  { phase }: Node,
  { self, nodes, quorum, parameters }: Ensemble & { readonly self: NodeId },
): boolean => {
  const others = nodes.server.slice(0, parameters.running).filter((id) => id !== self);
  return phase === "leading" || !quorum(others, nodes.server);
};

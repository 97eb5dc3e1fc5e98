/**
 * Joint steps for ZooKeeper models that leave out ZAB's messages. A transaction is logged on a
 * quorum atomically, so all logs are prefixes of one history, and a length identifies a log.
 */
import {
  type Context,
  int,
  type JointOutcome,
  NodeId,
  Schema as S,
  type Together,
} from "../../language/protocol.ts";
import { together } from "./atomic.ts";

export const Server = S.Struct({
  epoch: int(0, 9),
  /** The leader of the server's epoch; a leader stores its own id. */
  leader: S.NullOr(NodeId),
  /** The number of transactions in the server's log, of which `delivered` have been applied. */
  logged: int(0, 9),
  delivered: int(0, 9),
});
type Server = typeof Server.Type;

export const start: Server = { epoch: 0, leader: null, logged: 0, delivered: 0 };

type Step = <S extends Server>(
  node: S,
  others: readonly S[],
  step: Together,
  context: Pick<Context, "self" | "peers" | "quorum">,
) => JointOutcome<S, S> | null;

/** A server with the longest log of a quorum begins a new epoch, and the others adopt its log. */
export const lead: Step = (node, others, { partners }, { self, peers, quorum }) => {
  const isNewest = others.every(({ logged }) => logged <= node.logged);
  if (!isNewest || !quorum([self, ...partners], [self, ...peers])) return null;
  const epoch = 1 + Math.max(node.epoch, ...others.map((other) => other.epoch));
  const begun = { epoch, leader: self, logged: node.logged, delivered: node.logged };
  return together(
    { ...node, ...begun },
    others.map((other) => ({ ...other, ...begun })),
  );
};

/** A leader logs a new transaction on a quorum, and delivers it. */
export const write: Step = (node, others, { partners }, { self, peers, quorum }) => {
  const isFollowed = node.leader === self && others.every(({ epoch }) => epoch === node.epoch);
  if (!isFollowed || !quorum([self, ...partners], [self, ...peers])) return null;
  const logged = node.logged + 1;
  return together(
    { ...node, logged, delivered: logged },
    others.map((other) => ({ ...other, logged })),
  );
};

/** A follower delivers all transactions that its leader has committed. */
export const deliver: Step = (node, others, { partners }) => {
  const { epoch, logged, delivered } = others[0]!;
  return node.leader === partners[0] && epoch === node.epoch
    ? together({ ...node, logged, delivered }, others)
    : null;
};

/** Conformance adapter for ZooKeeper's Fast Leader Election, whose failure detector is external. */
import { adapt, type Conversion, field, type ModelNode, nodeId, struct } from "../../adapter.ts";
import fastLeaderElection, {
  type ElectionNode,
  type LogEnd,
  type Vote,
} from "../../elections/fast-leader-election.ts";
import { NO_VOTE } from "../../elections/fast-leader-election/values.ts";

type Node = ModelNode<{
  readonly running: number;
  readonly epochs: readonly number[];
  readonly zxids: readonly number[];
  readonly weights: readonly number[];
  readonly groups: readonly number[];
  readonly timely: boolean;
}>;

const logOf = ({ parameters }: Node, sid: number): LogEnd => ({
  epoch: parameters.epochs[sid] ?? 0,
  zxid: BigInt(parameters.zxids[sid] ?? 0),
});

const protocolOf = (node: Node) => {
  const { weights, groups } = node.parameters;
  return fastLeaderElection({ ...logOf(node, node.self), weights, groups, heartbeat: null });
};

/** The model starts only the first `running` servers. */
const mayStart = ({ self, parameters, numbersIn }: Node): boolean =>
  self < parameters.running || self >= numbersIn("server").length;

/** With `timely`, the model ends the finalize wait only for the best candidate. */
const mayEnd = (node: Node, { leader }: Vote): boolean => {
  const isAhead = (one: LogEnd, other: LogEnd) =>
    one.epoch > other.epoch || (one.epoch === other.epoch && one.zxid >= other.zxid);
  const best = node
    .numbersIn("server")
    .filter((sid) => node.parameters.weights[sid] !== 0)
    .reduce((one, other) => (isAhead(logOf(node, other), logOf(node, one)) ? other : one));
  return !node.parameters.timely || leader === best;
};

const cast = struct<Vote>({ leader: nodeId, zxid: { toCore: BigInt, toModel: Number } });
const vote: Conversion<object | null, Vote> = {
  toCore: (one, node) => (one === null ? NO_VOTE : cast.toCore(one, node)),
  toModel: (one, node) => (one.leader === NO_VOTE.leader ? null : cast.toModel(one, node)),
};

const LOOK = [{ kind: "request", request: { kind: "look" } }] as const;
const ELAPSE = [{ kind: "timer", name: "election" }] as const;

const state = ({ elector }: ElectionNode, node: Node) => ({
  phase: elector.state === "stopped" ? "asleep" : elector.state,
  clock: elector.round,
  vote: vote.toModel(elector.vote, node),
  received: node.mapOf(elector.receivedVotes, ({ leader }) => node.idOf(leader)),
  settled: node.mapOf(elector.settled, (notification) => node.idOf(notification.vote.leader)),
  isDeciding: elector.isFinal,
});

export default adapt(protocolOf, {
  peers: ({ numbersIn }) => numbersIn("server"),
  messages: { notification: { state: field("phase"), round: field("clock"), vote } },
  inputs: {
    Start: (_, node, { core }) => (core.elector.state === "stopped" && mayStart(node) ? LOOK : []),
    LeaderLost: ({ leader }, { numberOf }, { core }) =>
      core.elector.leader === numberOf(leader) ? LOOK : [],
    FinalizeWait: (_, node, { core: { elector } }) =>
      elector.isFinal && mayEnd(node, elector.vote) ? ELAPSE : [],
    NotificationTimeout: (_, __, { core }) => (core.elector.isFinal ? [] : ELAPSE),
  },
  roles: { server: state, observer: state },
});

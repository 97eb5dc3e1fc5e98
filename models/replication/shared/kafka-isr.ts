/** The replicas of a Kafka partition, and the controller that elects their leader. */
import {
  add,
  become,
  cite,
  type Context,
  empty,
  int,
  lastTerm,
  list,
  NodeId,
  type Outcome,
  Peer,
  put,
  Schema as S,
  type Send,
  termAt,
  vocabulary,
} from "../../language/protocol.ts";

/** A leader epoch, which increases with every election. An empty log has epoch 0. */
const Epoch = int(0, 9);
/** A log offset. The first record has offset 0, so the log end offset equals the log's length. */
const Offset = int(0, 9);
/** A partition log, with each record represented by its leader epoch. */
const Log = list(int(1, 9), 9);
const Replicas = S.ReadonlySet(NodeId);
/** The version of the partition state, which the controller increments on every change. */
const Version = int(0, 9);

/** The partition state, which the controller sends to all replicas in LeaderAndIsr. */
const Partition = { leader: NodeId, epoch: Epoch, isr: Replicas, version: Version };
const Controller = S.Struct(Partition);
type Controller = typeof Controller.Type;

const Replica = S.Struct({
  /** The known leader, possibly this replica; null if unknown, as after a leader's own restart. */
  leader: S.NullOr(NodeId),
  epoch: Epoch,
  log: Log,
  /** The offset below which records are known to be on all in-sync replicas. */
  highWatermark: Offset,
  /** Leader only: the log end offset of each follower, as of its last fetch. */
  ends: S.ReadonlyMap({ key: NodeId, value: Offset }),
  /** Leader only: the latest partition state version received from the controller; otherwise 0. */
  version: Version,
  isr: Replicas,
  /** The in-sync set proposed in the leader's pending AlterIsr request; empty if there is none. */
  proposed: Replicas,
});
export type Replica = typeof Replica.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ replicas: int(1, 5), minInSync: int(1, 5) }),
  history: S.Struct({ acknowledged: Log }),
  roles: {
    controller: {
      state: Controller,
      receives: { AlterIsr: { isr: Replicas, version: Version } },
      timers: { Elect: { replica: NodeId } },
    },
    replica: {
      state: Replica,
      durable: ["leader", "epoch", "log", "highWatermark"],
      receives: {
        LeaderAndIsr: Partition,
        Fetch: { epoch: Epoch, offset: Offset, lastEpoch: Epoch },
        Fetched: {
          epoch: Epoch,
          offset: Offset,
          records: Log,
          highWatermark: Offset,
          /**
           * Set if the logs diverge: the last epoch that both may share, and its end on the leader.
           */
          diverging: S.NullOr(S.Struct({ epoch: Epoch, end: Offset })),
        },
      },
      timers: { Lagging: { peer: Peer } },
      requests: { Produce: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

/** Broadcasts the controller's new partition state to all replicas. */
export const announce = (partition: Controller, replicas: readonly NodeId[]): Outcome<Controller> =>
  become(partition, to(replicas, "LeaderAndIsr", partition));

export const controller = rules.controller({
  /** Elects any in-sync replica in a new epoch, possibly the previous leader after its restart. */
  Elect: cite("KIP-101", ({ epoch, version, isr }, { replica: leader }, { nodes }) => {
    if (!isr.has(leader)) return null;
    const next = { leader, epoch: epoch + 1, isr, version: version + 1 };
    return announce(next, nodes.replica);
  }),
  AlterIsr: cite("KIP-497", (node, { isr, version }, { nodes }) =>
    version === node.version
      ? announce({ ...node, isr, version: version + 1 }, nodes.replica)
      : null,
  ),
});

type ReplicaContext = Pick<Context, "self"> & {
  readonly parameters: { readonly minInSync: number };
};

const idle = { version: 0, isr: empty, proposed: empty, ends: new Map<NodeId, number>() };

/** The end offset of a leader epoch: the offset after the last record of that epoch or earlier. */
export const endOf = (log: Replica["log"], epoch: number): number =>
  log.findLastIndex((entry) => entry <= epoch) + 1;

/** The epoch and end offset at which a follower's log diverges from the leader's; null if none. */
const divergence = (log: Replica["log"], offset: number, lastEpoch: number) => {
  const end = endOf(log, lastEpoch);
  const epoch = termAt(log, end);
  return epoch < lastEpoch || end < offset ? { epoch, end } : null;
};

/**
 * Advances the high watermark. While an AlterIsr request is pending, it waits for the members of
 * both the current and the proposed in-sync set.
 */
const advanced = (node: Replica, { self, parameters }: ReplicaContext): Replica => {
  if (node.isr.size < parameters.minInSync) return node;
  const ends = [...node.isr, ...node.proposed].map((id) =>
    id === self ? node.log.length : (node.ends.get(id) ?? 0),
  );
  return { ...node, highWatermark: Math.max(node.highWatermark, Math.min(...ends)) };
};

const nextFetch = (leader: NodeId, { epoch, log }: Replica): Send =>
  to(leader, "Fetch", { epoch, offset: log.length, lastEpoch: lastTerm(log) });

/** Sends an AlterIsr request to the controller, proposing a new in-sync set. */
export const propose = (
  node: Replica,
  isr: Replica["isr"],
  controller: NodeId,
  ...sends: readonly Send[]
): Outcome<Replica> => {
  const request = to(controller, "AlterIsr", { isr, version: node.version });
  return become({ ...node, proposed: isr }, ...sends, request);
};

/**
 * Whether a follower may rejoin the in-sync set. A new leader's high watermark may be stale, so the
 * follower must also have reached the start of the leader's epoch.
 */
const isInSync = ({ log, epoch, highWatermark }: Replica, end: number): boolean =>
  end >= highWatermark && end >= endOf(log, epoch - 1);

export const replica = rules.replica({
  LeaderAndIsr: cite("KIP-101", (node, { leader, epoch, isr, version }, context) => {
    const leads = leader === context.self;
    if (epoch > node.epoch) {
      const next: Replica = { ...node, ...idle, leader, epoch };
      return leads
        ? become(advanced({ ...next, isr, version }, context))
        : become(next, nextFetch(leader, next));
    }
    const isNews = epoch === node.epoch && node.leader === leader && version > node.version;
    return leads && isNews
      ? become(advanced({ ...node, isr, version, proposed: empty }, context))
      : null;
  }),
  Produce: cite("min.insync.replicas", (node, _, context) =>
    node.leader === context.self && node.isr.size >= context.parameters.minInSync
      ? become(advanced({ ...node, log: [...node.log, node.epoch] }, context))
      : null,
  ),
  /** The fetch offset acknowledges the records that the follower received in its previous fetch. */
  Fetch: cite("KIP-320", (node, { from, epoch, offset, lastEpoch }, context) => {
    if (node.leader !== context.self || epoch !== node.epoch) return null;
    const diverging = divergence(node.log, offset, lastEpoch);
    const response = { epoch, offset, records: [], highWatermark: 0, diverging };
    if (diverging !== null) return become(node, to(from, "Fetched", response));
    const next = advanced({ ...node, ends: put(node.ends, from, offset) }, context);
    const { highWatermark, isr, proposed } = next;
    const records = node.log.slice(offset);
    const sent = to(from, "Fetched", { ...response, records, highWatermark });
    return !isr.has(from) && proposed.size === 0 && isInSync(next, offset)
      ? propose(next, add(isr, from), context.nodes.controller[0]!, sent)
      : become(next, sent);
  }),
  Fetched: cite("KIP-279", (node, { from, epoch, offset, records, diverging, ...leader }) => {
    if (epoch !== node.epoch || offset !== node.log.length) return null;
    const log = diverging
      ? node.log.slice(0, Math.min(diverging.end, endOf(node.log, diverging.epoch)))
      : [...node.log, ...records];
    const known = Math.max(node.highWatermark, leader.highWatermark);
    const next = { ...node, log, highWatermark: Math.min(known, log.length) };
    return become(next, nextFetch(from, next));
  }),
  Lagging: cite("replica.lag.time.max.ms", (node, { peer }, { self, nodes }) => {
    if (node.leader !== self || !node.isr.has(peer) || node.proposed.size > 0) return null;
    const others = [...node.isr].filter((id) => id !== peer);
    return propose(node, new Set(others), nodes.controller[0]!);
  }),
  Restart: cite("KIP-101", (node, _, { self }) => {
    const next: Replica = { ...node, ...idle };
    return node.leader === null || node.leader === self
      ? become({ ...next, leader: null })
      : become(next, nextFetch(node.leader, node));
  }),
});

export const start: Replica = { ...idle, leader: null, epoch: 0, log: [], highWatermark: 0 };

/** Whether a LeaderAndIsr message is obsolete: it has nothing new for this replica. */
export const isOld = (
  node: Replica,
  { epoch, version }: Pick<Controller, "epoch" | "version">,
): boolean =>
  epoch < node.epoch || (epoch === node.epoch && (node.version === 0 || version <= node.version));

export { model, observe };

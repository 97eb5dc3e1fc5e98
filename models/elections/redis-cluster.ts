/**
 * In Redis Cluster, a replica replaces its failed master if a majority of all masters votes for it.
 * The epoch of its election becomes its `configEpoch`, and every node follows the greatest that it
 * hears of: the last failover wins. Replication is asynchronous and voters do not compare data, so
 * an acknowledged write can be lost.
 *
 * Source    "Redis cluster specification", `docs/reference/cluster-spec.md` in the repository
 *           `redis/redis-doc`, and `cluster_legacy.c` in `redis/redis`. The servers are one shard,
 *           and the voters are the masters of the others.
 * Network   delays and reorders messages. Replication is one atomic step of two connected servers.
 * Left out  Time, so also the delays by which the freshest replica usually asks first, and the pause
 *           between two votes of a master. The gossip that turns `PFAIL` into `FAIL`: each node
 *           relies on its own timeouts, which it never revokes. Heartbeats: only an election's
 *           messages and the winner's one `Pong` spread epochs. Resharding, manual failovers,
 *           restarts of the shard's servers, and all data but one write.
 * Claims    An article says that Redis elects with Raft. Epochs and majorities are as in Raft, but
 *           the candidates do not vote, and one that lacks a write can win (`stale-replica-wins`).
 */
import {
  add,
  always,
  atQuiescence,
  become,
  cite,
  type Context,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { areDistinct, Epoch, History, initialHistory, isLost, replicate } from "./shared/redis.ts";

const Config = { master: NodeId, configEpoch: Epoch };

const Server = S.Struct({
  ...Config,
  currentEpoch: Epoch,
  hasWrite: S.Boolean,
  /** The voters that have answered this replica's request; null if it is not a candidate. */
  acks: S.NullOr(S.ReadonlySet(NodeId)),
  /** The voters that this master has not heard from for `NODE_TIMEOUT`. */
  silent: S.ReadonlySet(NodeId),
});
type Server = typeof Server.Type;

const Voter = S.Struct({
  ...Config,
  currentEpoch: Epoch,
  lastVoteEpoch: Epoch,
  /** Whether it has flagged the shard's master as failing. */
  flagged: S.Boolean,
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    /** The shard's master and its replicas. */
    servers: int(2, 3),
    /** The masters of the other shards. */
    voters: int(1, 4),
  }),
  history: History,
  roles: {
    server: {
      state: Server,
      ordered: "the first one is the master at the start",
      receives: { AuthAck: { epoch: Epoch }, Pong: { configEpoch: Epoch } },
      timers: { MasterTimeout: { peer: NodeId }, NodeTimeout: { peer: NodeId } },
      requests: { Write: {} },
    },
    voter: {
      state: Voter,
      durable: ["master", "configEpoch", "currentEpoch", "lastVoteEpoch"],
      receives: { AuthRequest: { epoch: Epoch, configEpoch: Epoch }, Pong: { configEpoch: Epoch } },
      timers: { NodeTimeout: { peer: NodeId } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type Here = Context<"server" | "voter">;

/** Whether these are a majority of all masters: the voters, and the master of this shard. */
const isMajority = (some: Iterable<NodeId>, master: NodeId, { quorum, nodes }: Here): boolean =>
  quorum(new Set(some), [master, ...nodes.voter]);

const acceptsWrites = ({ master, silent }: Server, context: Here): boolean =>
  master === context.self &&
  isMajority([master, ...context.nodes.voter.filter((id) => !silent.has(id))], master, context);

const following = (node: { readonly currentEpoch: number }, master: NodeId, epoch: number) => ({
  master,
  configEpoch: epoch,
  currentEpoch: Math.max(node.currentEpoch, epoch),
});

const server = rules.server({
  Write: cite("Write safety", (node, _, context) =>
    acceptsWrites(node, context) && !node.hasWrite ? become({ ...node, hasWrite: true }) : null,
  ),
  /** A master that no longer hears from a majority of the masters refuses writes. */
  NodeTimeout: cite("Write safety", (node, { peer }, context) =>
    acceptsWrites(node, context) && context.nodes.voter.includes(peer) && !node.silent.has(peer)
      ? become({ ...node, silent: add(node.silent, peer) })
      : null,
  ),
  MasterTimeout: cite("Replica election and promotion", (node, { peer }, { self, nodes }) => {
    if (peer !== node.master || peer === self) return null;
    const epoch = node.currentEpoch + 1;
    return become(
      { ...node, currentEpoch: epoch, acks: empty },
      to(nodes.voter, "AuthRequest", { epoch, configEpoch: node.configEpoch }),
    );
  }),
  AuthAck: cite("Replica election and promotion", (node, { from, epoch }, context) => {
    if (node.acks === null || epoch !== node.currentEpoch) return null;
    const acks = add(node.acks, from);
    if (!isMajority(acks, node.master, context)) return become({ ...node, acks });
    return become(
      { ...node, ...following(node, context.self, epoch), acks: null },
      to([...context.peers, ...context.nodes.voter], "Pong", { configEpoch: epoch }),
    );
  }),
  Pong: cite("How nodes rejoin the cluster", (node, { from, configEpoch }) =>
    configEpoch > node.configEpoch
      ? become({ ...node, ...following(node, from, configEpoch), acks: null, silent: empty })
      : null,
  ),
});

const voter = rules.voter({
  NodeTimeout: cite("Failure detection", (node, { peer }) =>
    peer === node.master && !node.flagged ? become({ ...node, flagged: true }) : null,
  ),
  /** Every request raises `currentEpoch`, even one that the master refuses without a reply. */
  AuthRequest: cite("Masters reply to replica vote request", (node, request) => {
    const { from, epoch, configEpoch } = request;
    const isNew = epoch > node.lastVoteEpoch && epoch >= node.currentEpoch;
    if (isNew && node.flagged && configEpoch >= node.configEpoch)
      return become(
        { ...node, currentEpoch: epoch, lastVoteEpoch: epoch },
        to(from, "AuthAck", { epoch }),
      );
    return epoch > node.currentEpoch ? become({ ...node, currentEpoch: epoch }) : null;
  }),
  Pong: cite("Hash slots configuration propagation", (node, { from, configEpoch }) =>
    configEpoch > node.configEpoch
      ? become({ ...node, ...following(node, from, configEpoch), flagged: false })
      : null,
  ),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const epochs = observe({ history: ({ won }) => [...won].map(({ epoch }) => epoch) });
const masters = observe({
  server: ({ master, configEpoch }, { self }) => (master === self ? configEpoch : null),
  history: ({ won }) => Math.max(0, ...[...won].map(({ epoch }) => epoch)),
});
const writable = observe({ server: (node, context) => context.up && acceptsWrites(node, context) });
const data = observe({
  server: ({ configEpoch, hasWrite }, { up }) => (up ? { configEpoch, hasWrite } : null),
  history: ({ acknowledged }) => acknowledged,
});
const copies = observe({
  server: ({ master, configEpoch, hasWrite }, { self }) => ({
    isPromoted: master === self && configEpoch > 0,
    isReplica: master !== self,
    hasWrite,
  }),
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const shard = {
  parameters: { servers: 3, voters: 2 },
  silence: ["MasterTimeout", "NodeTimeout"],
  symmetric: true,
} as const;
const withoutData = ["loses-a-write", "promotes-a-stale-replica"] as const;
const holds = (states: number) => ({ verdict: "holds-within-bounds", states }) as const;

export default model({
  name: "redis-cluster",
  source: "Redis, cluster specification",
  population: ({ servers, voters }) => ({ server: servers, voter: voters }),
  initial: {
    server: ({ nodes }) => [
      become({
        master: nodes.server[0]!,
        configEpoch: 0,
        currentEpoch: 0,
        hasWrite: false,
        acks: null,
        silent: empty,
      }),
    ],
    voter: ({ nodes }) => [
      become({
        master: nodes.server[0]!,
        configEpoch: 0,
        currentEpoch: 0,
        lastVoteEpoch: 0,
        flagged: false,
      }),
    ],
  },
  rules: { server, voter },
  joint: {
    Replicate: {
      role: "server",
      with: "server",
      partners: 1,
      rule: cite("Write safety", (node, [master], { partners }) =>
        replicate(node, master!, partners[0]!),
      ),
    },
  },
  history: {
    initial: initialHistory,
    record: {
      server: ({ won, acknowledged }, _, { tag, self, after }) => ({
        won:
          tag === "AuthAck" && after.master === self
            ? add(won, { epoch: after.configEpoch, by: self })
            : won,
        acknowledged: acknowledged || tag === "Write",
      }),
    },
  },
  properties: {
    /** No two replicas win the same `configEpoch`. */
    "unique-epochs": always(epochs, ({ history }) => areDistinct(history)),
    /** The winner of the greatest `configEpoch` is a master. */
    "last-failover-wins": always(masters, ({ server, history }) => server.includes(history)),
    /** Once nothing more happens, at most one master accepts writes, even in a partition. */
    "one-master-remains": atQuiescence(
      writable,
      ({ server }) => server.filter(Boolean).length <= 1,
    ),
    /** A replica has become the master. */
    "fails-over": sometimes(epochs, ({ history }) => history.length > 0),
    /** After a failover, no running server has a write that was acknowledged. */
    "loses-a-write": sometimes(data, ({ server, history }) => history && isLost(server)),
    /** The new master lacks a write that another replica has. */
    "promotes-a-stale-replica": sometimes(
      copies,
      ({ server }) =>
        server.some(({ isPromoted, hasWrite }) => isPromoted && !hasWrite) &&
        server.some(({ isReplica, hasWrite }) => isReplica && hasWrite),
    ),
  },
  scenarios: {
    /** The master is cut off for good. Its two replicas compete, and may both win, in turn. */
    "master-is-cut-off": {
      ...shard,
      apart: ["server1"],
      limits: { MasterTimeout: 3, Write: 0 },
      unused: ["Replicate"],
      outOfReach: withoutData,
      expect: holds(21_848),
    },
    /** The master is down, and its replicas stand four times in all. */
    "four-elections": {
      ...shard,
      nightly: true,
      down: ["server1"],
      limits: { MasterTimeout: 4, Write: 0 },
      unused: ["Replicate"],
      outOfReach: withoutData,
      expect: holds(46_977),
    },
    /** The master is down, and two voters restart. */
    "voters-restart": {
      ...shard,
      down: ["server1"],
      faults: { crash: { voter: 2 }, restart: { voter: 2 } },
      limits: { MasterTimeout: 2, Write: 0 },
      unused: ["Replicate"],
      outOfReach: withoutData,
      accepts: ["blocked-detector"],
      expect: holds(8_826),
    },
    /** Both replicas are cut off with one of the three masters, whose vote is not enough. */
    minority: {
      ...shard,
      apart: ["server2", "server3", "voter1"],
      limits: { MasterTimeout: 2, Write: 0 },
      unused: ["Replicate"],
      outOfReach: ["fails-over", ...withoutData],
      expect: holds(120),
    },
    /** The master acknowledges a write before it notices the partition, and discards it after. */
    "partition-heals": {
      ...shard,
      parameters: { servers: 2, voters: 2 },
      faults: { partition: { times: 1, sides: [["server1"]] } },
      limits: { MasterTimeout: 1, Write: 1 },
      outOfReach: ["loses-a-write"],
      expect: { verdict: "violated", property: "loses-a-write", length: 12 },
    },
    /** Two of the three servers have a write, and the third wins. Raft's voters would refuse it. */
    "stale-replica-wins": {
      ...shard,
      faults: { crash: { server: 1 } },
      limits: { MasterTimeout: 1, Write: 1 },
      outOfReach: ["promotes-a-stale-replica"],
      expect: { verdict: "violated", property: "promotes-a-stale-replica", length: 10 },
    },
  },
  bugs: {
    /** A master does not write `lastVoteEpoch` to disk, and votes twice across a restart. */
    "forgets-its-vote": {
      breaks: "unique-epochs",
      in: "voters-restart",
      length: 18,
      durable: { voter: ["master", "configEpoch", "currentEpoch"] },
    },
    /** A replica counts a vote of its earlier election, and wins the epoch of another. */
    "counts-old-votes": {
      nightly: true,
      breaks: "unique-epochs",
      in: "four-elections",
      length: 14,
      rules: {
        server: {
          AuthAck: (node, event, context) =>
            server.AuthAck(node, { ...event, epoch: node.currentEpoch }, context),
        },
      },
    },
    /** A server follows the last claim that it receives, even one with a smaller `configEpoch`. */
    "follows-any-claim": {
      breaks: "last-failover-wins",
      in: "master-is-cut-off",
      length: 14,
      rules: {
        server: {
          Pong: (node, event, context) => server.Pong({ ...node, configEpoch: 0 }, event, context),
        },
      },
    },
    /** A master keeps accepting writes although it hears from no other master. */
    "serves-in-a-minority": {
      breaks: "one-master-remains",
      in: "master-is-cut-off",
      length: 10,
      rules: { server: { NodeTimeout: () => null } },
    },
  },
});

/**
 * Redis Sentinel replaces a failed master: a quorum of Sentinels must find it down, and a majority
 * must authorize one of them to promote a replica. Each failover thus has its own epoch, and the
 * greatest epoch wins. But the old master is not asked. Cut off, it keeps acknowledging writes, and
 * discards them when it returns.
 *
 * Source    "High availability with Redis Sentinel", `docs/management/sentinel.md` in the repository
 *           `redis/redis-doc`, and `sentinel.c` and `replication.c` in `redis/redis`. As in the
 *           document's example 2, each box runs a Redis server and a Sentinel.
 * Network   delays and reorders votes. Agreeing that the master is down, promoting a replica,
 *           passing on a configuration and replicating are atomic steps of connected boxes.
 * Left out  Time, so a failover may be retried at once. Replica priorities, and all data but one
 *           write. Loss of data in a restart: every write is on disk at once. A server that fails
 *           apart from its Sentinel: a box crashes as a whole, and its server changes its role
 *           together with its Sentinel's configuration. A Sentinel suspects a master until it is
 *           replaced, votes whichever master the request is about, and gives up its own failover
 *           when it votes in a later epoch. A hello spreads only the epoch of a configuration.
 * Claims    An article says that Redis elects with Raft, and also with Bully. The votes are Raft's:
 *           one in each epoch, and a majority wins, so a minority elects nobody (`minority`). But
 *           no write waits for a majority, and an acknowledged one can be lost (`loses-a-write`).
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
  Peer,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { areDistinct, Epoch, History, initialHistory, isLost, replicate } from "./shared/redis.ts";

const Box = S.Struct({
  master: NodeId,
  configEpoch: Epoch,
  hasWrite: S.Boolean,
  /**
   * The peers that do not count toward this master's `min-replicas-to-write`: they are not attached
   * to it, or have not acknowledged it for `min-replicas-max-lag` seconds.
   */
  lagging: S.ReadonlySet(NodeId),
  /** `sdown`, subjectively down: this Sentinel gets no reply from the master. */
  phase: S.Literal("watching", "sdown", "electing", "authorized"),
  /** The greatest epoch in which this Sentinel has voted, or of which it has a configuration. */
  epoch: Epoch,
  votes: S.ReadonlySet(NodeId),
  /** The replicas that this Sentinel finds down. It matters only while the Sentinel is authorized. */
  downReplicas: S.ReadonlySet(NodeId),
});
type Box = typeof Box.Type;

const Parameters = S.Struct({
  boxes: int(2, 5),
  /** The number of Sentinels that must find the master down. */
  quorum: int(1, "boxes"),
  /** `min-replicas-to-write`: a master refuses writes while fewer replicas acknowledge it. */
  replicas: int(0, 2),
});
type Here = Context<"box", typeof Parameters.Type>;

const { model, observe, rules, to } = vocabulary({
  parameters: Parameters,
  history: History,
  roles: {
    box: {
      state: Box,
      durable: ["master", "configEpoch", "hasWrite", "epoch"],
      ordered: "the first one is the master at the start",
      receives: { AskVote: { epoch: Epoch }, Vote: { epoch: Epoch } },
      timers: { DownAfter: { peer: Peer }, MaxLag: { peer: Peer } },
      requests: { Write: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const acceptsWrites = ({ master, lagging }: Box, { self, peers, parameters }: Here): boolean =>
  master === self && peers.length - lagging.size >= parameters.replicas;

/** A master has no replicas when it is promoted or restarts. Only a minimum makes it count them. */
const withoutReplicas = (master: Box, { everyone, parameters }: Here): Box =>
  parameters.replicas > 0
    ? { ...master, lagging: new Set(everyone.filter((id) => id !== master.master)) }
    : master;

/** Authorizes a Sentinel that has the votes of a majority, or of the quorum if that is greater. */
const withVotes = (node: Box, votes: Box["votes"], { quorum, everyone, parameters }: Here): Box =>
  quorum(votes, everyone) && votes.size >= parameters.quorum
    ? { ...node, phase: "authorized", votes: empty }
    : { ...node, phase: "electing", votes };

/** Adopts a configuration if its epoch is greater, and gives up the failover of the old master. */
const configured = (node: Box, { master, configEpoch }: Pick<Box, "master" | "configEpoch">): Box =>
  configEpoch > node.configEpoch
    ? {
        ...node,
        master,
        configEpoch,
        lagging: empty,
        phase: "watching",
        epoch: Math.max(node.epoch, configEpoch),
        votes: empty,
        downReplicas: empty,
      }
    : node;

const box = rules.box({
  Write: cite("Consistency under partitions", (node, _, context) =>
    acceptsWrites(node, context) && !node.hasWrite ? become({ ...node, hasWrite: true }) : null,
  ),
  MaxLag: cite("Consistency under partitions", (node, { peer }, context) =>
    context.parameters.replicas > 0 && acceptsWrites(node, context) && !node.lagging.has(peer)
      ? become({ ...node, lagging: add(node.lagging, peer) })
      : null,
  ),
  DownAfter: cite("SDOWN and ODOWN failure state", (node, { peer }) => {
    if (peer === node.master)
      return node.phase === "watching" ? become({ ...node, phase: "sdown" }) : null;
    return node.phase === "authorized" && !node.downReplicas.has(peer)
      ? become({ ...node, downReplicas: add(node.downReplicas, peer) })
      : null;
  }),
  /** A Sentinel votes once in an epoch, and gives up its own attempt in an earlier one. */
  AskVote: cite("Configuration epochs", (node, { from, epoch }) => {
    if (epoch <= node.epoch) return null;
    const phase = node.phase === "watching" ? "watching" : "sdown";
    const next: Box = { ...node, phase, epoch, votes: empty, downReplicas: empty };
    return become(next, to(from, "Vote", { epoch }));
  }),
  Vote: cite("Quorum", (node, { from, epoch }, context) =>
    node.phase === "electing" && epoch === node.epoch
      ? become(withVotes(node, add(node.votes, from), context))
      : null,
  ),
  Restart: cite("Consistency under partitions", (node, _, context) =>
    become(node.master === context.self ? withoutReplicas(node, context) : node),
  ),
});

/** With a quorum that finds the master down, a Sentinel asks for votes in a new epoch. */
const startFailover = (node: Box, others: readonly Box[], context: Here) => {
  const agreeing = others.filter(
    (other) => other.phase !== "watching" && other.master === node.master,
  );
  if (1 + agreeing.length < context.parameters.quorum) return null;
  const epoch = node.epoch + 1;
  return {
    node: become(
      withVotes({ ...node, epoch }, new Set([context.self]), context),
      to(context.peers, "AskVote", { epoch }),
    ),
    partners: others.map((other) => become(other)),
  };
};

/**
 * Promotes the replica with the most data, and then the smallest id. The Sentinel must compare all
 * replicas that it does not find down. A former master that has not become a replica is passed over.
 */
const promote = (node: Box, others: readonly Box[], ids: readonly NodeId[], context: Here) => {
  const boxOf = (id: NodeId) => (id === context.self ? node : others[ids.indexOf(id)]);
  const running = context.everyone.filter((id) => id !== node.master && !node.downReplicas.has(id));
  if (running.some((id) => boxOf(id) === undefined)) return null;

  const isDeposed = (id: NodeId): boolean =>
    boxOf(id)!.master === id && boxOf(id)!.configEpoch < node.configEpoch;
  const replicas = running.filter((id) => !isDeposed(id));
  const master = replicas.find((id) => boxOf(id)!.hasWrite) ?? replicas[0]!;
  const config = { master, configEpoch: node.epoch };

  const reconfigure = (box: Box, id: NodeId) => {
    const next = id === master || id === context.self ? configured(box, config) : box;
    return become(id === master && next !== box ? withoutReplicas(next, context) : next);
  };
  return {
    node: reconfigure(node, context.self),
    partners: others.map((other, at) => reconfigure(other, ids[at]!)),
  };
};

/** A replica takes its master's data and acknowledges it, so that the master counts it again. */
const synchronize = (replica: Box, master: Box, masterId: NodeId, { self }: Here) => {
  const isAttached = replica.master === masterId && master.master === masterId;
  if (!isAttached || !master.lagging.has(self)) return replicate(replica, master, masterId);

  const lagging = new Set([...master.lagging].filter((id) => id !== self));
  return {
    node: become({ ...replica, hasWrite: master.hasWrite }),
    partners: [become({ ...master, lagging })],
  };
};

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const epochs = observe({ history: ({ won }) => [...won].map(({ epoch }) => epoch) });
const writable = observe({ box: (node, context) => context.up && acceptsWrites(node, context) });
const promoted = observe({
  box: ({ master, configEpoch }, { self }) => master === self && configEpoch > 0,
});
const data = observe({
  box: ({ configEpoch, hasWrite }, { up }) => (up ? { configEpoch, hasWrite } : null),
  history: ({ acknowledged }) => acknowledged,
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const three = { parameters: { boxes: 3 }, silence: ["DownAfter", "MaxLag"] } as const;
const once = { ObjectivelyDown: 1, Write: 1 } as const;
const heals = { partition: { times: 1, sides: [["box1"]] } } as const;
const holds = (states: number) => ({ verdict: "holds-within-bounds", states }) as const;

export default model({
  name: "redis-sentinel",
  source: "Redis, Sentinel documentation",
  population: ({ boxes }) => ({ box: boxes }),
  defaults: { quorum: () => 2, replicas: () => 0 },
  initial: {
    box: ({ everyone }) => [
      become({
        master: everyone[0]!,
        configEpoch: 0,
        hasWrite: false,
        lagging: empty,
        phase: "watching",
        epoch: 0,
        votes: empty,
        downReplicas: empty,
      }),
    ],
  },
  rules: { box },
  joint: {
    ObjectivelyDown: {
      role: "box",
      with: "box",
      when: ({ phase }) => phase === "sdown" || phase === "electing",
      rule: cite("SDOWN and ODOWN failure state", (node, others, _, context) =>
        startFailover(node, others, context),
      ),
    },
    Promote: {
      role: "box",
      with: "box",
      when: ({ phase }) => phase === "authorized",
      rule: cite("Replica selection and priority", (node, others, { partners }, context) =>
        promote(node, others, partners, context),
      ),
    },
    Hello: {
      role: "box",
      with: "box",
      partners: 1,
      rule: cite("Configuration propagation", (node, [other]) =>
        node.configEpoch > other!.configEpoch
          ? { node: become(node), partners: [become(configured(other!, node))] }
          : null,
      ),
    },
    Replicate: {
      role: "box",
      with: "box",
      partners: 1,
      rule: cite("Consistency under partitions", (node, [master], { partners }, context) =>
        synchronize(node, master!, partners[0]!, context),
      ),
    },
  },
  history: {
    initial: initialHistory,
    record: {
      box: ({ won, acknowledged }, _, { tag, self, after }) => ({
        won: after.phase === "authorized" ? add(won, { epoch: after.epoch, by: self }) : won,
        acknowledged: acknowledged || tag === "Write",
      }),
    },
  },
  properties: {
    /** No two Sentinels are authorized in the same epoch. */
    "unique-epochs": always(epochs, ({ history }) => areDistinct(history)),
    /** Once nothing more happens, at most one master accepts writes. */
    "one-master-remains": atQuiescence(writable, ({ box }) => box.filter(Boolean).length <= 1),
    /** A replica has become a master. */
    "fails-over": sometimes(promoted, ({ box }) => box.includes(true)),
    /** After a failover, no running server has a write that was acknowledged. */
    "loses-a-write": sometimes(data, ({ box, history }) => history && isLost(box)),
  },
  scenarios: {
    /** The master is cut off until the partition heals, and two Sentinels may compete. */
    "partition-heals": {
      ...three,
      faults: heals,
      limits: { ...once, ObjectivelyDown: 2 },
      expect: holds(5_218),
    },
    /** With a quorum of 1 any Sentinel starts a failover, but it still needs a majority. */
    "quorum-of-one": {
      ...three,
      parameters: { boxes: 3, quorum: 1 },
      down: ["box1"],
      limits: { ObjectivelyDown: 2, Write: 0 },
      unused: ["Replicate"],
      outOfReach: ["loses-a-write"],
      expect: holds(79),
    },
    /** Sentinels suspect a running master, and a box restarts. */
    restarts: {
      ...three,
      nightly: true,
      parameters: { boxes: 3, quorum: 1 },
      faults: { suspect: { DownAfter: 2 }, crash: 1, restart: 1 },
      limits: { ObjectivelyDown: 2, Write: 0 },
      unused: ["Replicate"],
      outOfReach: ["loses-a-write"],
      accepts: ["blocked-detector"],
      expect: holds(17_508),
    },
    /** Two of five Sentinels are cut off. They are a quorum but no majority, and promote nobody. */
    minority: {
      ...three,
      parameters: { boxes: 5, quorum: 2 },
      apart: ["box4", "box5"],
      limits: { ObjectivelyDown: 2, Write: 0 },
      unused: ["Promote", "Hello", "Replicate"],
      outOfReach: ["fails-over", "loses-a-write"],
      expect: holds(41),
    },
    /** The master acknowledges a write, and crashes before a replica has it. */
    "master-crashes": {
      ...three,
      faults: { crash: 1 },
      limits: once,
      outOfReach: ["loses-a-write"],
      expect: { verdict: "violated", property: "loses-a-write", length: 8 },
    },
    /** By default, both masters accept writes for as long as the partition lasts. */
    "partition-lasts": {
      ...three,
      apart: ["box1"],
      limits: { ...once, Write: 0 },
      expect: { verdict: "violated", property: "one-master-remains", length: 6 },
    },
    /** With `min-replicas-to-write 1`, the old master stops once its replicas lag. */
    "min-replicas": {
      ...three,
      parameters: { boxes: 3, replicas: 1 },
      apart: ["box1"],
      limits: { ...once, Write: 0 },
      outOfReach: ["loses-a-write"],
      expect: holds(60),
    },
    /** A master that is promoted or restarts takes writes only once a replica has attached. */
    "min-replicas-restart": {
      ...three,
      parameters: { boxes: 3, replicas: 1 },
      down: ["box1"],
      faults: { restart: 1 },
      limits: { ...once, Write: 0 },
      outOfReach: ["loses-a-write"],
      expect: holds(215),
    },
    /** The minimum only narrows the window: what the old master acknowledges in it is still lost. */
    "min-replicas-too-late": {
      ...three,
      parameters: { boxes: 3, replicas: 1 },
      faults: heals,
      limits: once,
      outOfReach: ["loses-a-write"],
      expect: { verdict: "violated", property: "loses-a-write", length: 11 },
    },
    /** Nor does the old master stop if one of its replicas is cut off with it. */
    "min-replicas-too-few": {
      ...three,
      parameters: { boxes: 5, replicas: 1 },
      apart: ["box1", "box2"],
      limits: { ...once, Write: 0 },
      expect: { verdict: "violated", property: "one-master-remains", length: 15 },
    },
  },
  bugs: {
    /** The quorum alone authorizes a failover, so two Sentinels use the same epoch. */
    "quorum-suffices": {
      breaks: "unique-epochs",
      in: "quorum-of-one",
      length: 4,
      quorum: (members) => members.size > 0,
    },
    /** A Sentinel votes again in an epoch in which it has voted. */
    "votes-twice": {
      breaks: "unique-epochs",
      in: "partition-heals",
      length: 9,
      rules: {
        box: {
          AskVote: (node, event, context) =>
            event.epoch === node.epoch
              ? become(node, to(event.from, "Vote", { epoch: event.epoch }))
              : box.AskVote(node, event, context),
        },
      },
    },
    /** A Sentinel does not write its epoch to disk, and votes twice across a restart. */
    "forgets-its-epoch": {
      nightly: true,
      breaks: "unique-epochs",
      in: "restarts",
      length: 10,
      durable: { box: ["master", "configEpoch", "hasWrite"] },
    },
  },
});

/**
 * In RocketMQ's controller mode, brokers do not vote: a controller picks the next master from the
 * SyncStateSet, the replicas that keep up, and gives it a new epoch. No acknowledged message is
 * lost if the master waits for that whole set. By default it does not wait, and an unclean election
 * may pick a broker outside the set.
 *
 * Source    `docs/en/controller/design.md` and `deploy.md` in the repository `apache/rocketmq`, and
 *           its classes `ReplicasInfoManager`, `DefaultElectPolicy` and `AutoSwitchHAService`.
 * Network   delays and reorders the messages between brokers and the controller. Copying the log to
 *           a slave, with its truncation and acknowledgement, is one atomic step, as is an election.
 * Left out  The controllers' own Raft group (DLedger), which is one node here, and the older mode
 *           in which brokers run DLedger. Restarts, consumers, `inSyncReplicas` above 1, and the
 *           set's own epoch: a master has one request in flight, which is never repeated. A slave
 *           joins the set only with the master's whole log. Heartbeats: RocketMQ elects the live
 *           member of the set whose last heartbeat had the greatest epoch and then offset, and
 *           goes outside the set only if none is alive. A heartbeat may be out of date or missing,
 *           so here any broker that the settings allow may win, even the old master if it returns.
 * Claims    An article says that RocketMQ elects with Raft. In this mode only the controllers do. A
 *           master needs no majority of the brokers: see `last-broker`.
 */
import {
  add,
  always,
  become,
  cite,
  type Context,
  empty,
  int,
  list,
  NodeId,
  Peer,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Epoch = int(1, 9);
const Brokers = S.ReadonlySet(NodeId);

const Controller = S.Struct({
  /** Null from the loss of a master until the next election. */
  master: S.NullOr(NodeId),
  masterEpoch: Epoch,
  syncStateSet: Brokers,
});

const Broker = S.Struct({
  master: NodeId,
  masterEpoch: Epoch,
  /** The log, with each message represented by the epoch of the master that took it. */
  log: list(Epoch, 9),
  /** Whether the producer of the last message waits for this master's reply. */
  isAwaited: S.Boolean,
  /** The slaves that have this master's whole log. */
  caughtUp: Brokers,
  /** A master's SyncStateSet as the controller has confirmed it, and as the master has asked for. */
  syncStateSet: Brokers,
  proposed: S.NullOr(Brokers),
});
type Broker = typeof Broker.Type;

const Parameters = S.Struct({
  brokers: int(2, 4),
  /** `allAckInSyncStateSet`: whether the master replies only once the whole set has a message. */
  all: S.Boolean,
  /** `enableElectUncleanMaster`: whether a broker outside the set may become the master. */
  unclean: S.Boolean,
  /** `minInSyncReplicas`: a master with a smaller set refuses messages. */
  minimum: int(1, "brokers"),
});
type Here = Context<"controller" | "broker", typeof Parameters.Type>;

const { model, observe, rules, to } = vocabulary({
  parameters: Parameters,
  history: S.Struct({ acknowledged: S.ReadonlySet(S.Struct({ offset: int(0, 9), epoch: Epoch })) }),
  roles: {
    controller: {
      state: Controller,
      receives: { AlterSyncStateSet: { masterEpoch: Epoch, syncStateSet: Brokers } },
      timers: { ChannelInactive: { peer: NodeId } },
    },
    broker: {
      state: Broker,
      ordered: "the first one is the master at the start",
      receives: {
        RoleChanged: { master: NodeId, masterEpoch: Epoch },
        Altered: { masterEpoch: Epoch, syncStateSet: Brokers },
      },
      timers: { Reply: {}, Shrink: { peer: Peer }, Expand: { peer: Peer } },
      requests: { Put: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const controller = rules.controller({
  ChannelInactive: cite("Elect Master", (node, { peer }) =>
    peer === node.master ? become({ ...node, master: null }) : null,
  ),
  AlterSyncStateSet: cite("ReplicasInfoManager", (node, { from, masterEpoch, syncStateSet }) =>
    from === node.master && masterEpoch === node.masterEpoch
      ? become({ ...node, syncStateSet }, to(from, "Altered", { masterEpoch, syncStateSet }))
      : null,
  ),
});

const idle = { isAwaited: false, caughtUp: empty, syncStateSet: empty, proposed: null } as const;

const propose = (node: Broker, members: readonly NodeId[], { nodes }: Here) => {
  const request = { masterEpoch: node.masterEpoch, syncStateSet: new Set(members) };
  return become<Broker>(
    { ...node, proposed: request.syncStateSet },
    to(nodes.controller, "AlterSyncStateSet", request),
  );
};

const replyAfter = (members: Iterable<NodeId>, node: Broker, { self, parameters }: Here) =>
  node.isAwaited &&
  (!parameters.all || [...members].every((id) => id === self || node.caughtUp.has(id)))
    ? become<Broker>({ ...node, isAwaited: false })
    : null;

const broker = rules.broker({
  /** During a change of the set, the larger one counts toward the minimum. */
  Put: cite("minInSyncReplicas", (node, _, { self, parameters }) => {
    const inSync = Math.max(node.syncStateSet.size, node.proposed?.size ?? 0);
    return node.master === self && !node.isAwaited && inSync >= parameters.minimum
      ? become({ ...node, log: [...node.log, node.masterEpoch], isAwaited: true, caughtUp: empty })
      : null;
  }),
  /** During a change the controller may have either set, so the master waits for both. */
  Reply: cite("allAckInSyncStateSet", (node, _, context) =>
    replyAfter([...node.syncStateSet, ...(node.proposed ?? [])], node, context),
  ),
  Shrink: cite("SyncStateSet change, Shrink", (node, { peer }, context) => {
    const others = [...node.syncStateSet].filter((id) => id !== peer);
    return node.proposed === null && node.syncStateSet.has(peer)
      ? propose(node, others, context)
      : null;
  }),
  Expand: cite("SyncStateSet change, Expand", (node, { peer }, context) =>
    node.proposed === null && node.caughtUp.has(peer) && !node.syncStateSet.has(peer)
      ? propose(node, [...node.syncStateSet, peer], context)
      : null,
  ),
  Altered: cite("AutoSwitchHAService", (node, { masterEpoch, syncStateSet }) =>
    masterEpoch === node.masterEpoch ? become({ ...node, syncStateSet, proposed: null }) : null,
  ),
  RoleChanged: cite("Log replication", (node, { master, masterEpoch }, { self }) => {
    const syncStateSet = new Set(master === self ? [self] : []);
    return masterEpoch > node.masterEpoch
      ? become({ ...node, ...idle, master, masterEpoch, syncStateSet })
      : null;
  }),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const logs = observe({
  controller: ({ master }) => master,
  broker: ({ log }, { self }) => ({ id: self, log }),
  history: ({ acknowledged }) => [...acknowledged],
});
const masters = observe({
  broker: ({ master, masterEpoch }, { self, up }) => (up && master === self ? masterEpoch : 0),
  history: ({ acknowledged }) => acknowledged.size,
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const limits = { ChannelInactive: 1, Put: 1, Shrink: 1, Expand: 1 } as const;
const holds = (states: number) => ({ verdict: "holds-within-bounds", states }) as const;

export default model({
  name: "rocketmq-controller",
  source: "RocketMQ, controller design",
  population: ({ brokers }) => ({ controller: 1, broker: brokers }),
  defaults: { all: () => false, unclean: () => false, minimum: () => 1 },
  initial: {
    controller: ({ nodes: { broker } }) => [
      become({ master: broker[0]!, masterEpoch: 1, syncStateSet: new Set(broker) }),
    ],
    broker: ({ self, nodes: { broker } }) => {
      const syncStateSet = new Set(self === broker[0] ? broker : []);
      return [become({ ...idle, master: broker[0]!, masterEpoch: 1, log: [], syncStateSet })];
    },
  },
  rules: { controller, broker },
  joint: {
    /** The controller picks a broker that it reaches, which is then the only member of the set. */
    Elect: {
      role: "controller",
      with: "broker",
      partners: 1,
      when: ({ master }) => master === null,
      rule: cite("Elect Master", (node, [chosen], { partners }, { nodes, parameters }) => {
        const role = { master: partners[0]!, masterEpoch: node.masterEpoch + 1 };
        if (!node.syncStateSet.has(role.master) && !parameters.unclean) return null;
        return {
          node: become(
            { ...role, syncStateSet: new Set(partners) },
            to(nodes.broker, "RoleChanged", role),
          ),
          partners: [become(chosen!)],
        };
      }),
    },
    /** A slave truncates what its master lacks, and copies the rest. */
    Transfer: {
      role: "broker",
      with: "broker",
      partners: 1,
      when: ({ master }, { self }) => master === self,
      rule: cite("Log replication", (node, [slave], { partners: [id] }) =>
        slave!.masterEpoch === node.masterEpoch && !node.caughtUp.has(id!)
          ? {
              node: become({ ...node, caughtUp: add(node.caughtUp, id!) }),
              partners: [become({ ...slave!, log: node.log })],
            }
          : null,
      ),
    },
  },
  history: {
    initial: { acknowledged: empty },
    record: {
      broker: {
        Reply: ({ acknowledged }, _, { after: { log, masterEpoch } }) => ({
          acknowledged: add(acknowledged, { offset: log.length - 1, epoch: masterEpoch }),
        }),
      },
    },
  },
  properties: {
    /** The controller's master has every message that was acknowledged. */
    "keeps-messages": always(logs, ({ controller: [master], broker, history }) =>
      broker.every(
        ({ id, log }) =>
          id !== master || history.every(({ offset, epoch }) => log[offset] === epoch),
      ),
    ),
    /** A message is acknowledged, and a broker other than the first master has taken over. */
    "fails-over": sometimes(
      masters,
      ({ broker: [, ...others], history }) => history > 0 && others.some((epoch) => epoch > 0),
    ),
    /** The old master has not yet heard of the new one. This alone loses nothing. */
    "two-masters": sometimes(masters, ({ broker }) => broker.filter(Boolean).length > 1),
  },
  scenarios: {
    /** The master waits for the whole set. Any master or slave may seem to have failed. */
    "all-acknowledge": {
      parameters: { brokers: 2, all: true },
      limits: { ...limits, ChannelInactive: 2 },
      expect: holds(4_392),
    },
    /** Two elections and two messages. A master takes messages only with a slave in its set. */
    "three-brokers": {
      parameters: { brokers: 3, all: true, minimum: 2 },
      nightly: true,
      limits: { ...limits, ChannelInactive: 2, Put: 2 },
      expect: holds(284_667),
    },
    /** One broker of three becomes the master, and acknowledges a message. Raft would need two. */
    "last-broker": {
      parameters: { brokers: 3, all: true },
      down: ["broker1", "broker2"],
      limits: { ...limits, Shrink: 0, Expand: 0 },
      unused: ["Transfer"],
      outOfReach: ["two-masters"],
      expect: holds(6),
    },
    /** By default the master replies at once, and its successor may lack the message. */
    "default-settings": {
      parameters: { brokers: 2 },
      limits,
      expect: { verdict: "violated", property: "keeps-messages", length: 4 },
    },
    /** The set shrinks to the master, and a broker outside it is elected. */
    "unclean-election": {
      parameters: { brokers: 2, all: true, unclean: true },
      limits,
      expect: { verdict: "violated", property: "keeps-messages", length: 7 },
    },
  },
  bugs: {
    /** The master stops waiting for a slave that the controller can still elect. */
    "shrinks-on-its-own": {
      breaks: "keeps-messages",
      in: "all-acknowledge",
      length: 5,
      rules: {
        broker: {
          Reply: (node, _, context) =>
            replyAfter(node.proposed ?? node.syncStateSet, node, context),
        },
      },
    },
    /** The master does not yet wait for a slave that the controller has added. */
    "expands-too-late": {
      breaks: "keeps-messages",
      in: "all-acknowledge",
      length: 10,
      rules: {
        broker: { Reply: (node, _, context) => replyAfter(node.syncStateSet, node, context) },
      },
    },
    /** The controller lets a deposed master shrink the set, which then acknowledges alone. */
    "obeys-an-old-master": {
      breaks: "keeps-messages",
      in: "all-acknowledge",
      length: 7,
      rules: {
        controller: {
          AlterSyncStateSet: (node, { from, masterEpoch, syncStateSet }) =>
            become({ ...node, syncStateSet }, to(from, "Altered", { masterEpoch, syncStateSet })),
        },
      },
    },
  },
});

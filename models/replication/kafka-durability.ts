/**
 * Kafka acknowledges records before they are flushed to any disk. Durability therefore relies on
 * replication, and a broker that may have lost records must catch up before it can lead. The
 * scenarios show which configurations lose records, and after how few failures.
 *
 * Source    KIP-966, "Eligible Leader Replicas" (2023). Rules cite the KIP, or the setting that
 *           they implement.
 * Network   none. Replicating a log, acknowledging it and electing a leader are each one atomic
 *           step of the controller and the participating replicas. The model `kafka-isr` has the
 *           messages.
 * Left out  Clean shutdowns, which lose nothing. Recovery from the last known eligible replicas
 *           once no eligible replica is left.
 * Claims    Articles state that a leader waits until all in-sync replicas (the ISR) have a record.
 *           Without `acks=all` it does not wait: see `acks-one`. With `acks=all`, the ISR may be
 *           the leader alone: see `one-in-sync`.
 */
import {
  add,
  always,
  become,
  cite,
  commonLength,
  empty,
  int,
  list,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Epoch = int(0, 9);
/** A partition log, with each record represented by its leader epoch. */
const Log = list(Epoch, 9);
const Replicas = S.ReadonlySet(NodeId);

const Controller = S.Struct({
  leader: S.NullOr(NodeId),
  epoch: Epoch,
  /** The set of in-sync replicas (ISR). */
  isr: Replicas,
  /**
   * Eligible leader replicas (KIP-966): no longer in sync, but they have all acknowledged records.
   */
  eligible: Replicas,
});
type Controller = typeof Controller.Type;

const Replica = S.Struct({
  log: Log,
  onDisk: Log,
  /** False from a broker's restart until it has registered with the controller again. */
  isRegistered: S.Boolean,
});
type Replica = typeof Replica.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({
    replicas: int(1, 4),
    /** Kafka's `min.insync.replicas`: the smallest ISR that may acknowledge a record. */
    minInSync: int(1, 4),
    /** The producer's `acks` setting: wait for all in-sync replicas, or only for the leader. */
    acks: S.Literal("all", "one"),
    /** Kafka's `unclean.leader.election.enable`: whether an out-of-sync replica may be elected. */
    unclean: S.Boolean,
    /** Whether every record is flushed to disk on append (`log.flush.interval.messages=1`). */
    flushes: S.Boolean,
    /** Whether KIP-966 is enabled (`eligible.leader.replicas.version=1`). */
    eligible: S.Boolean,
  }),
  history: S.Struct({ acknowledged: Log }),
  roles: {
    controller: { state: Controller, timers: { Fence: { replica: NodeId } } },
    replica: {
      state: Replica,
      durable: ["log", "onDisk"],
      unsynced: { log: "onDisk" },
      timers: { Flush: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const without = (replicas: Controller["isr"], one: NodeId): Controller["isr"] =>
  new Set([...replicas].filter((id) => id !== one));

type Settings = { readonly minInSync: number; readonly eligible: boolean };

/** Removes a replica from the in-sync set. Before KIP-966, the last member was never removed. */
const leave = (node: Controller, id: NodeId, { minInSync, eligible }: Settings): Controller => {
  const leader = node.leader === id ? null : node.leader;
  const isr = without(node.isr, id);
  if (!eligible) return { ...node, leader, isr: isr.size > 0 ? isr : node.isr };
  return { ...node, leader, isr, eligible: isr.size < minInSync ? add(node.eligible, id) : empty };
};

const controller = rules.controller({
  /** The controller fences a broker whose heartbeats have timed out. */
  Fence: cite("KIP-966", (node, { replica }, { parameters }) =>
    node.isr.has(replica) ? become(leave(node, replica, parameters)) : null,
  ),
});

const replica = rules.replica({
  Flush: cite("log.flush.interval.ms", (node) =>
    node.onDisk.length < node.log.length ? become({ ...node, onDisk: node.log }) : null,
  ),
  Restart: cite("KIP-966", (node) => become({ ...node, isRegistered: false })),
});

const written = (node: Replica, log: Replica["log"], flushes: boolean): Replica => ({
  ...node,
  log,
  onDisk: flushes ? log : node.onDisk.slice(0, commonLength(node.onDisk, log)),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const logs = observe({
  controller: ({ leader }) => leader,
  replica: ({ log, isRegistered }, { self, up }) => ({ id: self, log, works: up && isRegistered }),
  history: ({ acknowledged }) => acknowledged,
});
const led = observe({ controller: ({ leader, epoch }) => (leader === null ? 0 : epoch) });

const has = (log: Replica["log"], acknowledged: Replica["log"]): boolean =>
  commonLength(acknowledged, log) === acknowledged.length;

const safe = { replicas: 2, minInSync: 2 } as const;
const bounds = { symmetric: true, limits: { Write: 1, Elect: 2, Fence: 2 } } as const;
/** A fault budget of `count` broker power losses and as many restarts. */
const losses = (count: number) => ({ powerLoss: count, restart: count });
const holds = (states: number) => ({ verdict: "holds-within-bounds", states }) as const;
const loses = (property: "survives" | "leader-completeness", length: number) =>
  ({ verdict: "violated", property, length }) as const;

export default model({
  name: "kafka-durability",
  source: "KIP-966",
  defaults: {
    acks: () => "all" as const,
    unclean: () => false,
    flushes: () => false,
    eligible: () => true,
  },
  population: ({ replicas }) => ({ controller: 1, replica: replicas }),
  initial: {
    controller: ({ nodes }) => [
      become({ leader: null, epoch: 0, isr: new Set(nodes.replica), eligible: empty }),
    ],
    replica: () => [become({ log: [], onDisk: [], isRegistered: true })],
  },
  rules: { controller, replica },
  joint: {
    Elect: {
      role: "controller",
      with: "replica",
      partners: 1,
      rule: cite("KIP-966", (node, [other], { partners: [id] }, { parameters }) => {
        const { leader, epoch, isr, eligible } = node;
        const isClean = isr.has(id!) || eligible.has(id!);
        const isUnclean = parameters.unclean && isr.size === 0;
        if (leader !== null || !other!.isRegistered || !(isClean || isUnclean)) return null;
        return {
          node: become({
            leader: id!,
            epoch: epoch + 1,
            isr: add(isr, id!),
            eligible: without(eligible, id!),
          }),
          partners: [become(other!)],
        };
      }),
    },
    Write: {
      role: "controller",
      with: "replica",
      partners: 1,
      rule: cite("acks", (node, [other], { partners: [id] }, { parameters }) =>
        node.leader === id && other!.isRegistered
          ? {
              node: become(node),
              partners: [become(written(other!, [...other!.log, node.epoch], parameters.flushes))],
            }
          : null,
      ),
    },
    /** A follower catches up with the leader's log and joins the in-sync set. */
    Copy: {
      role: "controller",
      with: "replica",
      partners: 2,
      rule: cite("KIP-966", (node, others, { partners }, { parameters }) => {
        const at = partners.indexOf(node.leader!);
        const [leader, follower] = [others[at], others[1 - at]];
        if (!leader?.isRegistered || !follower!.isRegistered) return null;
        const isr = new Set([...node.isr, ...partners]);
        const eligible = isr.size < parameters.minInSync ? node.eligible : empty;
        const copied = written(follower!, leader.log, parameters.flushes);
        return {
          node: become({ ...node, isr, eligible }),
          partners: others.map((peer) => become(peer === leader ? leader : copied)),
        };
      }),
    },
    /** Acknowledges the leader's log once every in-sync replica has it. */
    Acknowledge: {
      role: "controller",
      with: "replica",
      rule: cite("min.insync.replicas", (node, others, { partners }, { parameters }) => {
        const { leader, isr } = node;
        const areAll = partners.length === isr.size && partners.every((id) => isr.has(id));
        const [first] = others;
        if (leader === null || !areAll || isr.size < parameters.minInSync) return null;
        return others.every(
          ({ isRegistered, log }) =>
            isRegistered && log.length === first!.log.length && has(log, first!.log),
        )
          ? { node: become(node), partners: others.map((peer) => become(peer)) }
          : null;
      }),
    },
    /**
     * A restarted broker may have lost records, so the controller revokes its eligibility to lead.
     */
    Register: {
      role: "controller",
      with: "replica",
      partners: 1,
      rule: cite("KIP-966", (node, [other], { partners: [id] }, { parameters }) => {
        if (other!.isRegistered) return null;
        const left = leave(node, id!, parameters);
        return {
          node: become({ ...left, eligible: without(left.eligible, id!) }),
          partners: [become({ ...other!, isRegistered: true })],
        };
      }),
    },
  },
  history: {
    initial: { acknowledged: [] },
    record: {
      replica: (history, _, { tag, after: { log }, parameters }) => {
        const isDone = tag === "Acknowledge" || (tag === "Write" && parameters.acks === "one");
        return isDone && log.length > history.acknowledged.length ? { acknowledged: log } : history;
      },
    },
  },
  properties: {
    /** A running leader has every acknowledged record. */
    "leader-completeness": always(logs, ({ controller: [leader], replica, history }) =>
      replica.every(({ id, works, log }) => id !== leader || !works || has(log, history)),
    ),
    /** Durability: some replica has every acknowledged record, even if there is no leader. */
    survives: always(logs, ({ replica, history }) => replica.some(({ log }) => has(log, history))),
    "elects-again": sometimes(led, ({ controller: [epoch] }) => epoch! > 1),
    acknowledges: sometimes(logs, ({ history }) => history.length > 0),
  },
  scenarios: {
    "one-loss": { ...bounds, parameters: safe, faults: losses(1), expect: holds(1_362) },
    "three-replicas": {
      ...bounds,
      parameters: { ...safe, replicas: 3 },
      faults: losses(1),
      expect: holds(4_324),
    },
    /** As many brokers as `min.insync.replicas` lose power, and with it their unflushed records. */
    "two-losses": { ...bounds, parameters: safe, faults: losses(2), expect: loses("survives", 6) },
    /** Every record is flushed to disk before it is replicated or acknowledged. */
    "flushes-each-record": {
      ...bounds,
      parameters: { ...safe, flushes: true },
      faults: losses(2),
      expect: holds(1_995),
    },
    /** With `min.insync.replicas=1`, the leader acknowledges records that no other replica has. */
    "one-in-sync": {
      ...bounds,
      parameters: { ...safe, minInSync: 1 },
      faults: losses(1),
      expect: loses("survives", 5),
    },
    /** Before KIP-966, the last in-sync replica was re-elected even if it had lost records. */
    "last-replica-standing": {
      ...bounds,
      parameters: { ...safe, eligible: false },
      faults: losses(1),
      expect: loses("leader-completeness", 9),
    },
    /** With `acks=1`, a record is acknowledged while only the leader has it. */
    "acks-one": {
      ...bounds,
      parameters: { ...safe, acks: "one" },
      expect: loses("leader-completeness", 4),
    },
    /** An out-of-sync replica is elected, because no in-sync replica is available. */
    "unclean-election": {
      ...bounds,
      parameters: { ...safe, minInSync: 1, unclean: true },
      expect: loses("leader-completeness", 6),
    },
  },
  bugs: {
    /** A fenced replica stays eligible to lead, although it misses newly acknowledged records. */
    "keeps-all-eligible": {
      breaks: "leader-completeness",
      in: "three-replicas",
      length: 7,
      rules: {
        controller: {
          Fence: (node, event, context) => {
            const outcome = controller.Fence(node, event, context);
            const eligible = add(node.eligible, event.replica);
            return outcome && become({ ...outcome.state, eligible });
          },
        },
      },
    },
    /**
     * A restarted broker does not re-register, so the controller trusts a log that lost records.
     */
    "trusts-what-starts-again": {
      breaks: "leader-completeness",
      in: "one-loss",
      length: 6,
      rules: { replica: { Restart: (node) => become(node) } },
    },
  },
});

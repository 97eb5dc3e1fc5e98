/**
 * Kafka's replication of one partition across several brokers. The leader acknowledges a record
 * once all in-sync replicas (the ISR) have it, and a controller elects the next leader from the
 * ISR. Records are lost if a follower truncates its log at the wrong offset; the bugs show what
 * Kafka had to fix there.
 *
 * Source    KIP-101, KIP-279 and KIP-320 for log divergence, KIP-497 for ISR changes; `Kip320.tla`
 *           in the repository `hachikuji/kafka-specification`. Rules cite the KIP, or the setting.
 * Network   delivers a follower's latest fetch request, and the latest response to it. Messages
 *           from the controller may be delayed, duplicated or lost.
 * Left out  Record contents: a record is identified by its offset and leader epoch. The election of
 *           the controller. Power loss, unclean leader election and producers that do not wait for
 *           the ISR are in a separate model, `kafka-durability`.
 * Claims    Articles state that ZooKeeper elects partition leaders. It elects the controller, which
 *           then assigns the leaders. They also state that a leader only has to wait for the ISR.
 *           That is not sufficient: a replica that truncates the wrong records, or rejoins the ISR
 *           too early, loses acknowledged records. All bugs here are of this kind.
 * Figures   A checker written for this protocol alone found 752 states for two replicas, two
 *           records and two crashes. There, both replicas learn of an election immediately, and a
 *           restarted replica truncates its log in the same step. Here both require messages, which
 *           may be delayed: `restarts` has 2,130 states with one crash.
 */
import {
  add,
  always,
  become,
  commonLength,
  empty,
  logsAgree,
  sometimes,
  termAt,
} from "../language/protocol.ts";
import {
  announce,
  controller,
  endOf,
  isOld,
  model,
  observe,
  propose,
  replica,
  start,
} from "./shared/kafka-isr.ts";

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const partition = observe({
  controller: ({ leader, isr, epoch, version }) => ({ leader, isr: [...isr], epoch, version }),
  replica: ({ leader, log, highWatermark }, { self }) => ({
    id: self,
    log,
    highWatermark,
    leads: leader === self,
  }),
});
const acknowledgedLogs = observe({
  controller: ({ leader }) => leader,
  replica: ({ log }, { self }) => ({ id: self, log }),
  history: ({ acknowledged }) => acknowledged,
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const network = { LeaderAndIsr: "set", Fetch: "latest", Fetched: "latest" } as const;
const two = { parameters: { replicas: 2, minInSync: 1 }, network, symmetric: true } as const;
const three = { ...two, parameters: { replicas: 3, minInSync: 1 } } as const;
const upTo = (elections: number, records: number, shrinks: number) => ({
  Elect: elections,
  Produce: records,
  Lagging: shrinks,
});

type Rules = typeof replica;
const truncatesToWatermark: Rules["LeaderAndIsr"] = (node, event, context) => {
  const follows = event.epoch > node.epoch && event.leader !== context.self;
  const log = follows ? node.log.slice(0, node.highWatermark) : node.log;
  return replica.LeaderAndIsr({ ...node, log }, event, context);
};
const comparesOffsets: Rules["Fetch"] = (node, event, context) => {
  const lastEpoch = termAt(node.log, endOf(node.log, event.lastEpoch));
  return replica.Fetch(node, { ...event, lastEpoch }, context);
};
const servesAnyEpoch: Rules["Fetch"] = (node, event, context) =>
  replica.Fetch(node, { ...event, epoch: node.epoch }, context);
const acceptsAnyResponse: Rules["Fetched"] = (node, event, context) =>
  replica.Fetched(node, { ...event, epoch: node.epoch }, context);
const joinsAtWatermark: Rules["Fetch"] = (node, event, context) => {
  const outcome = replica.Fetch(node, event, context);
  if (outcome === null || node.isr.has(event.from)) return outcome;
  const { proposed, highWatermark } = outcome.state;
  return proposed.size === 0 && event.offset >= highWatermark
    ? propose(
        outcome.state,
        add(node.isr, event.from),
        context.nodes.controller[0]!,
        ...outcome.sends,
      )
    : outcome;
};
const countsOldMembers: Rules["Produce"] = (node, event, context) => {
  const outcome = replica.Produce({ ...node, proposed: empty }, event, context);
  return outcome && become({ ...outcome.state, proposed: node.proposed });
};

export default model({
  name: "kafka-isr",
  source: "KIP-101, KIP-279, KIP-320",
  population: ({ replicas }) => ({ controller: 1, replica: replicas }),
  initial: {
    controller: ({ nodes: { replica } }) =>
      replica.map((leader) =>
        announce({ leader, epoch: 1, isr: new Set(replica), version: 1 }, replica),
      ),
    replica: () => [become(start)],
  },
  rules: { controller, replica },
  obsolete: {
    controller: { AlterIsr: (node, { version }) => version < node.version },
    replica: {
      LeaderAndIsr: isOld,
      Fetch: (node, { epoch }) => epoch < node.epoch,
      Fetched: (node, { epoch }) => epoch < node.epoch,
    },
  },
  history: {
    initial: { acknowledged: [] },
    record: {
      replica: (history, _, { self, after: { leader, log, highWatermark } }) =>
        leader === self && highWatermark > history.acknowledged.length
          ? { acknowledged: log.slice(0, highWatermark) }
          : history,
    },
  },
  properties: {
    /** The leader chosen by the controller has every acknowledged record. */
    "leader-completeness": always(acknowledgedLogs, ({ controller: [leader], replica, history }) =>
      replica.every(
        ({ id, log }) => id !== leader || commonLength(history, log) === history.length,
      ),
    ),
    /** Every in-sync replica has the records acknowledged by any leader, including a stale one. */
    "strong-isr": always(partition, ({ controller: [chosen], replica }) =>
      replica.every(
        ({ leads, log, highWatermark }) =>
          !leads ||
          replica.every(
            (other) =>
              !chosen!.isr.includes(other.id) || commonLength(log, other.log) >= highWatermark,
          ),
      ),
    ),
    /** Any two logs are equal up to the lower of their high watermarks. */
    "log-matching": always(partition, ({ replica }) =>
      replica.every((first) =>
        replica.every(
          (other) =>
            commonLength(first.log, other.log) >=
            Math.min(first.highWatermark, other.highWatermark),
        ),
      ),
    ),
    "watermark-within-log": always(partition, ({ replica }) =>
      replica.every(({ log, highWatermark }) => highWatermark <= log.length),
    ),
    acknowledges: sometimes(acknowledgedLogs, ({ history }) => history.length > 0),
    /** Two replicas both believe that they are the leader. */
    "two-leaders": sometimes(
      partition,
      ({ replica }) => replica.filter(({ leads }) => leads).length > 1,
    ),
    /** Two logs have different records at the same offset, so one of them must be truncated. */
    diverges: sometimes(partition, ({ replica }) =>
      replica.some((first) => replica.some((other) => !logsAgree(first.log, other.log))),
    ),
    /** A replica has left the in-sync set and rejoined it. */
    "comes-back": sometimes(
      partition,
      ({ controller: [chosen], replica }) =>
        chosen!.version > chosen!.epoch + 1 && chosen!.isr.length === replica.length,
    ),
  },
  scenarios: {
    /** The leader changes faster than the replicas learn of the changes. */
    elections: {
      ...two,
      limits: upTo(2, 2, 0),
      outOfReach: ["comes-back"],
      expect: { verdict: "holds-within-bounds", states: 2_050 },
    },
    /** The in-sync set shrinks to the leader alone, and expands when the follower catches up. */
    shrinks: {
      ...two,
      limits: upTo(1, 2, 1),
      expect: { verdict: "holds-within-bounds", states: 2_090 },
    },
    restarts: {
      ...two,
      limits: upTo(1, 2, 0),
      faults: { crash: 1, restart: { replica: 1 } },
      outOfReach: ["comes-back"],
      expect: { verdict: "holds-within-bounds", states: 2_130 },
    },
    /** With `min.insync.replicas=2`, a leader that is the only in-sync replica rejects records. */
    "two-in-sync": {
      ...two,
      parameters: { replicas: 2, minInSync: 2 },
      limits: upTo(1, 2, 1),
      expect: { verdict: "holds-within-bounds", states: 2_156 },
    },
    "three-replicas": {
      ...three,
      limits: upTo(1, 1, 1),
      outOfReach: ["diverges"],
      expect: { verdict: "holds-within-bounds", states: 17_435 },
    },
    "three-replicas-two-elections": {
      ...three,
      nightly: true,
      limits: upTo(2, 1, 1),
      outOfReach: ["diverges"],
      expect: { verdict: "holds-within-bounds", states: 219_343 },
    },
  },
  bugs: {
    /** KIP-101: a follower truncates its log to its high watermark, and is then elected leader. */
    "truncates-to-the-high-watermark": {
      breaks: "leader-completeness",
      in: "elections",
      length: 9,
      rules: { replica: { LeaderAndIsr: truncatesToWatermark } },
    },
    /** KIP-279: a follower keeps records from an epoch of which its leader has no records. */
    "compares-offsets-only": {
      breaks: "log-matching",
      in: "elections",
      length: 10,
      rules: { replica: { Fetch: comparesOffsets } },
    },
    /**
     * KIP-320: the leader counts a fetch from an older epoch, and that follower truncates later.
     */
    "answers-any-epoch": {
      breaks: "strong-isr",
      in: "three-replicas-two-elections",
      nightly: true,
      length: 16,
      obsolete: { replica: { LeaderAndIsr: isOld } },
      rules: { replica: { Fetch: servesAnyEpoch } },
    },
    /** Neither fetches nor responses are fenced by epoch, which loses records with two replicas. */
    "ignores-epochs": {
      breaks: "leader-completeness",
      in: "elections",
      length: 13,
      obsolete: { replica: { LeaderAndIsr: isOld } },
      rules: { replica: { Fetch: servesAnyEpoch, Fetched: acceptsAnyResponse } },
    },
    /** A follower rejoins the in-sync set on reaching a new leader's stale high watermark. */
    "joins-at-the-high-watermark": {
      breaks: "strong-isr",
      in: "shrinks",
      length: 11,
      rules: { replica: { Fetch: joinsAtWatermark } },
    },
    /** The leader does not wait for a replica that the controller has already added to the ISR. */
    "counts-old-members-only": {
      breaks: "strong-isr",
      in: "shrinks",
      length: 8,
      rules: { replica: { Produce: countsOldMembers } },
    },
    /** The controller applies an AlterIsr request without checking that its version is current. */
    "ignores-versions": {
      breaks: "strong-isr",
      in: "shrinks",
      length: 10,
      obsolete: { controller: undefined },
      rules: {
        controller: {
          AlterIsr: (node, event, context) =>
            controller.AlterIsr(node, { ...event, version: node.version }, context),
        },
      },
    },
  },
});

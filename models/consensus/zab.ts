/**
 * ZAB: the leader of a new epoch synchronizes a quorum with its history, and then broadcasts new
 * transactions. All ZooKeeper servers thus deliver the same transactions in the same order. Three
 * of the bugs were found in ZooKeeper: in each, a server's stored state differed from what it had
 * reported to others.
 *
 * Source    Junqueira, Reed & Serafini, "Zab: High-performance broadcast for primary-backup
 *           systems" (2011), as implemented by `Leader`, `LearnerHandler` and `Learner` in
 *           ZooKeeper 3.5. Rules cite the phases of the paper.
 * Network   is FIFO between each pair of servers. A server that has returned to leader election
 *           ignores messages sent to it before. When a link breaks, the follower returns to
 *           election and the leader drops it, each when it detects the break. Any server may lose
 *           power.
 * Left out  Leader election. Any server may try to lead, and gives up if a follower is ahead of it,
 *           so a leader's history is at least as recent as a quorum's. The contents of
 *           transactions. In synchronization, proposals of the current epoch are sent after the
 *           history of earlier epochs, not with it.
 * Figures   `Zab.tla` in the repository `zookeeper-tla-spec` has 19,980 states with two servers,
 *           two transactions and two timeouts; the scenario `published-bounds` has 5,587. States of
 *           `Zab.tla` also record the last action, all proposals ever sent, and the replies that a
 *           leader had received before it stepped down. There, connecting and sending a proposal
 *           are separate steps, and a timeout closes a connection at both ends.
 * Claims    An article calls the synchronization phase redundant, since the newest history wins the
 *           election. But followers may have fewer or different transactions:
 *           `skips-synchronization`. Another article says that a new leader may drop transactions
 *           that a crashed leader had committed. Committed transactions always survive, and one
 *           that only the crashed leader had may survive too.
 */
import {
  add,
  always,
  become,
  empty,
  logsAgree,
  type Outcome,
  sometimes,
} from "../language/protocol.ts";
import { holds } from "./shared/expected.ts";
import { epochOf, type Log, model, observe, type Server, server, start } from "./shared/zab.ts";

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const delivered = observe({ server: ({ log, delivered }) => log.slice(0, delivered) });
const servers = observe({
  server: ({ phase, stage, currentEpoch, log, delivered }, { up }) => ({
    log,
    delivered: log.slice(0, delivered),
    /** The epoch in which this server is the established leader, or null. */
    leads: up && phase === "leading" && stage === "broadcast" ? currentEpoch : null,
  }),
  history: ({ committed }) => [...committed],
});
const established = observe({ history: (history) => [...history.established] });
const stopped = observe({ server: ({ phase }) => phase === "stopped" });

type Seen = { readonly leads: number | null; readonly log: Log };
/** Whether every leader's log contains those of the transactions that are from earlier epochs. */
const leadersHave = (transactions: Log, seen: readonly Seen[]): boolean =>
  seen.every(
    ({ leads, log }) =>
      leads === null || transactions.every((zxid) => epochOf(zxid) >= leads || log.includes(zxid)),
  );

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

type Rules = typeof server;
type Result = Outcome<Server> | null;
const changed = (outcome: Result, change: Partial<Server>): Result =>
  outcome && { ...outcome, state: { ...outcome.state, ...change } };

/** Bug: a follower reports its last delivered zxid, although its log has later transactions. */
const hidesItsLog: Rules["LeaderInfo"] = (node, event, context) =>
  changed(server.LeaderInfo({ ...node, log: node.log.slice(0, node.delivered) }, event, context), {
    log: node.log,
  });
const neverTruncates: Rules["Sync"] = (node, event, context) =>
  server.Sync(node, { ...event, by: "DIFF" }, context);
const missesOne: Rules["Sync"] = (node, event, context) =>
  server.Sync(node, { ...event, entries: event.entries.slice(1) }, context);
const countsOldAgreements: Rules["AckEpoch"] = (node, event, context) =>
  server.AckEpoch(node, { ...event, currentEpoch: event.currentEpoch ?? 0 }, context);
const leadsBehindOthers: Rules["AckEpoch"] = (node, event, context) =>
  server.AckEpoch(node, { ...event, currentEpoch: event.currentEpoch && 0 }, context);
const entersBeforeItWrites: Rules["Sync"] = (node, event, context) =>
  changed(server.Sync(node, event, context), { currentEpoch: event.epoch });
const acknowledgesBeforeItWrites: Rules["NewLeader"] = (node, event, context) =>
  changed(server.NewLeader(node, event, context), { onDisk: node.onDisk });
const proposesToTheReady: Rules["Write"] = (node, event, context) => {
  const ready = [...node.followers].filter(([, { isReady }]) => isReady);
  const outcome = server.Write({ ...node, followers: new Map(ready) }, event, context);
  return changed(outcome, { followers: node.followers });
};
const sendsStaleCommitPoint: Rules["Ack"] = (node, event, context) => {
  const outcome = server.Ack(node, event, context);
  const zxid = node.log.findLast((entry) => epochOf(entry) < node.currentEpoch) ?? 0;
  const sends = (outcome?.sends ?? []).map((send) =>
    send.tag === "UpToDate" ? { ...send, payload: { ...send.payload, zxid } } : send,
  );
  return outcome && { ...outcome, sends };
};
const deliversUncommitted: Rules["Proposal"] = (node, event, context) =>
  changed(server.Proposal(node, event, context), { delivered: node.log.length + 1 });

/** FIFO links, except that `Leading` can be redelivered: a server can find a leader at any time. */
const network = { "*": "fifo", Leading: "set" } as const;
const three = { parameters: { servers: 3 }, network, symmetric: true } as const;
/**
 * Limits on leaders, timeouts and writes. Links break only if a scenario overrides `LinkBroken`.
 */
const upTo = (leaders: number, timeouts: number, writes: number) => ({
  Lead: leaders,
  Timeout: timeouts,
  Write: writes,
  LinkBroken: 0,
});

export default model({
  name: "zab",
  source: "Junqueira, Reed & Serafini 2011",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: () => [become(start)],
  },
  rules: { server },
  history: {
    initial: { committed: new Map(), established: empty },
    record: {
      server: (history, _, { self, after }) => {
        if (after.phase !== "leading" || after.stage !== "broadcast") return history;
        const epoch = after.currentEpoch;
        const fresh = after.log
          .slice(0, after.delivered)
          .filter((zxid) => !history.committed.has(zxid))
          .map((zxid) => [zxid, epoch] as const);
        return {
          committed: new Map([...history.committed, ...fresh]),
          established: add(history.established, { epoch, leader: self }),
        };
      },
    },
  },
  properties: {
    /** No two servers deliver different transactions at the same position. */
    agreement: always(delivered, ({ server }) =>
      server.every((first) => server.every((other) => logsAgree(first, other))),
    ),
    /** A server delivers only transactions that a leader has committed. */
    integrity: always(servers, ({ server, history }) => {
      const committed = new Map(history);
      return server.every((peer) => peer.delivered.every((zxid) => committed.has(zxid)));
    }),
    /** Transactions are delivered in epoch order, and without gaps within an epoch. */
    "primary-order": always(delivered, ({ server }) =>
      server.every((log) =>
        log.every(
          (zxid, at) =>
            zxid === (log[at - 1] ?? 0) + 1 || (zxid > (log[at - 1] ?? 0) && zxid % 10 === 1),
        ),
      ),
    ),
    /**
     * An established leader has every transaction of earlier epochs that any server has delivered.
     */
    "primary-integrity": always(servers, ({ server }) => {
      const all = server.flatMap((peer) => peer.delivered);
      return leadersHave(all, server);
    }),
    /** A committed transaction is in the logs of all later leaders. */
    "committed-survives": always(servers, ({ server, history }) => {
      const committed = history.map(([zxid]) => zxid);
      return leadersHave(committed, server);
    }),
    "one-leader": always(
      established,
      ({ history }) => new Set(history.map(({ epoch }) => epoch)).size === history.length,
    ),
    /** No server receives a commit for a transaction that it lacks or that is out of order. */
    "commits-in-order": always(stopped, ({ server }) => !server.includes(true)),
    "all-commit": sometimes(delivered, ({ server }) => server.every((log) => log.length > 0)),
    /** A leader commits a transaction that an earlier leader proposed but did not commit. */
    "commits-for-another": sometimes(servers, ({ history }) =>
      history.some(([zxid, epoch]) => epochOf(zxid) < epoch),
    ),
    /** A leader lacks a transaction that an earlier leader proposed. */
    drops: sometimes(servers, ({ server }) => {
      const all = server.flatMap(({ log }) => log);
      return !leadersHave(all, server);
    }),
  },
  scenarios: {
    "three-servers": {
      ...three,
      limits: upTo(2, 2, 2),
      expect: holds(238_601),
    },
    "two-servers": {
      ...three,
      parameters: { servers: 2 },
      faults: { powerLoss: 1, restart: 1 },
      limits: upTo(2, 2, 2),
      outOfReach: ["drops"],
      expect: holds(24_543),
    },
    /**
     * The smallest bounds for which the TLA+ specification `Zab.tla` has a published state count.
     */
    "published-bounds": {
      parameters: { servers: 2 },
      network,
      limits: { Timeout: 2, Write: 2, LinkBroken: 0 },
      outOfReach: ["drops"],
      expect: { ...holds(5_587), depth: 29 },
    },
    /** A follower whose link breaks reconnects to the same leader. */
    "broken-link": {
      ...three,
      limits: { ...upTo(1, 1, 2), LinkBroken: 1 },
      outOfReach: ["drops", "commits-for-another"],
      expect: holds(42_504),
    },
    /** Allows enough timeouts for a follower of the first leader to join the second leader. */
    "two-epochs": {
      ...three,
      nightly: true,
      limits: upTo(2, 3, 2),
      expect: holds(2_536_359),
    },
    "broken-link-two-epochs": {
      ...three,
      nightly: true,
      limits: { ...upTo(2, 2, 2), LinkBroken: 1 },
      expect: holds(952_691),
    },
    "power-loss": {
      ...three,
      nightly: true,
      faults: { powerLoss: 1, restart: 1 },
      limits: upTo(3, 2, 1),
      expect: holds(923_668),
    },
  },
  bugs: {
    /** ZOOKEEPER-2845: a follower reports the zxid of its database, which lags behind its log. */
    "hides-its-log": {
      breaks: "commits-in-order",
      in: "two-epochs",
      nightly: true,
      length: 26,
      rules: { server: { LeaderInfo: hidesItsLog } },
    },
    /** ZOOKEEPER-4643: a follower persists the new epoch before the synchronized history. */
    "enters-before-it-writes": {
      breaks: "committed-survives",
      in: "power-loss",
      nightly: true,
      length: 30,
      rules: { server: { Sync: entersBeforeItWrites } },
    },
    /**
     * ZOOKEEPER-3911 and ZOOKEEPER-4646: a follower acknowledges `NewLeader` before it syncs its
     * log.
     */
    "acknowledges-before-it-writes": {
      breaks: "committed-survives",
      in: "power-loss",
      nightly: true,
      length: 29,
      rules: { server: { NewLeader: acknowledgesBeforeItWrites } },
    },
    /** Synchronization omits the first transaction that the follower is missing. */
    "sends-one-too-few": {
      breaks: "primary-order",
      in: "three-servers",
      length: 20,
      rules: { server: { Sync: missesOne } },
    },
    "never-truncates": {
      breaks: "agreement",
      in: "two-epochs",
      nightly: true,
      length: 34,
      rules: { server: { Sync: neverTruncates } },
    },
    /**
     * Followers skip synchronization, on the assumption that electing the newest history suffices.
     */
    "skips-synchronization": {
      breaks: "primary-integrity",
      in: "two-epochs",
      nightly: true,
      length: 34,
      rules: { server: { Sync: (node) => become(node) } },
    },
    "counts-old-agreements": {
      breaks: "one-leader",
      in: "three-servers",
      length: 20,
      rules: { server: { AckEpoch: countsOldAgreements } },
    },
    "leads-behind-others": {
      breaks: "primary-integrity",
      in: "two-epochs",
      nightly: true,
      length: 28,
      rules: { server: { AckEpoch: leadsBehindOthers } },
    },
    "proposes-to-the-ready": {
      breaks: "commits-in-order",
      in: "three-servers",
      length: 20,
      rules: { server: { Write: proposesToTheReady } },
    },
    "tells-old-commits": {
      breaks: "commits-in-order",
      in: "published-bounds",
      length: 26,
      rules: { server: { Ack: sendsStaleCommitPoint } },
    },
    "delivers-at-once": {
      breaks: "integrity",
      in: "three-servers",
      length: 11,
      rules: { server: { Proposal: deliversUncommitted } },
    },
  },
});

/**
 * Raft with snapshots and fsync: servers compact their logs, and a power loss discards unsynced
 * writes. A snapshot replaces a prefix of the log, and is sent to followers that lack those
 * entries. The bugs show how acknowledging an entry before it is durable loses committed data.
 *
 * Source    Ongaro, "Consensus: Bridging Theory and Practice" (2014).
 * Network   may lose, duplicate and reorder messages. Servers lose power, and restart with only
 *           their synced state. Any timer may expire at any time.
 * Left out  The contents of commands. Backtracking of `nextIndex`, which is in the model `raft`:
 *           the leader sends everything that a follower is not known to have. A snapshot is sent
 *           and written atomically.
 */
import {
  always,
  alwaysStep,
  appendAfter,
  become,
  cite,
  type Context,
  each,
  empty,
  int,
  lastTerm,
  list,
  NodeId,
  Peer,
  put,
  Schema as S,
  sometimes,
  termAt,
  vocabulary,
} from "../language/protocol.ts";
import { countVote, grantVote, isObsoleteVote, startElection } from "./shared/leader-election.ts";
import { committable } from "./shared/progress.ts";
import { isStateMachineSafe, areComplete, History, recorded } from "./shared/raft-invariants.ts";
import { holds } from "./shared/expected.ts";

const Term = int(0, 9);
/** A 1-based log index; 0 is the position before the first entry. */
const Index = int(0, 9);
/** The log, with each entry represented by its term. */
const Log = list(int(1, 9), 9);

const Server = S.Struct({
  phase: S.Literal("follower", "candidate", "leader"),
  term: Term,
  votedFor: S.NullOr(NodeId),
  /** Entries up to index `snapshot` are compacted: they represent the contents of the snapshot. */
  log: Log,
  /** The log as last synced to disk. */
  disk: Log,
  snapshot: Index,
  commit: Index,
  votes: S.ReadonlySet(NodeId),
  /** `matchIndex`: for each peer, the last entry of the leader's log known to be on its disk. */
  match: S.ReadonlyMap({ key: NodeId, value: Index }),
});
type Server = typeof Server.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ servers: int(2, 5) }),
  history: History,
  roles: {
    server: {
      state: Server,
      durable: ["term", "votedFor", "log", "disk", "snapshot"],
      unsynced: { log: "disk" },
      receives: {
        RequestVote: { term: Term, lastIndex: Index, lastTerm: Term },
        Vote: { term: Term },
        /** Carries the entries after `index`, the last index of the leader's snapshot. */
        AppendEntries: { term: Term, index: Index, entries: Log },
        InstallSnapshot: { term: Term, state: Log },
        Appended: { term: Term, index: Index },
      },
      timers: { ElectionTimeout: {}, Replicate: { peer: Peer }, Sync: {} },
      requests: { Command: {}, Compact: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const idle = { phase: "follower", votes: empty, match: new Map<NodeId, number>() } as const;

const initLeader = (node: Server, { peers }: Context): Server => ({
  ...node,
  match: each(peers, 0),
});

/** Advances the commit index to the last entry of the leader's term that a quorum has on disk. */
const advanceCommit = (node: Server, context: Context): Server => {
  const match = put(node.match, context.self, node.disk.length);
  return { ...node, commit: committable(node, match, context) };
};

const server = rules.server({
  BeforeMessage: cite("3.3", (node, { term }) =>
    term > node.term ? become({ ...node, ...idle, term, votedFor: null }) : null,
  ),
  ElectionTimeout: cite("3.4", (node, _, context) =>
    node.phase === "leader" ? null : startElection(node, context, initLeader),
  ),
  RequestVote: cite("3.4 and 3.6.1", (node, request) => grantVote(node, request)),
  Vote: cite("3.4", (node, vote, context) => countVote(node, vote, context, initLeader)),
  /** A leader may replicate an entry, and even commit it, before syncing it to its own disk. */
  Command: cite("10.2.1", (node) =>
    node.phase === "leader" ? become({ ...node, log: [...node.log, node.term] }) : null,
  ),
  Sync: cite("10.2.1", (node, _, context) =>
    node.phase === "leader" ? become(advanceCommit({ ...node, disk: node.log }, context)) : null,
  ),
  Compact: cite("5.1", (node) => {
    const { log, disk, snapshot, commit } = node;
    return commit > snapshot
      ? become({ ...node, snapshot: commit, disk: log.slice(0, Math.max(disk.length, commit)) })
      : null;
  }),
  Replicate: cite("3.5 and 5.1", (node, { peer }) => {
    if (node.phase !== "leader") return null;
    const { term, log, snapshot: index } = node;
    return become(
      node,
      (node.match.get(peer) ?? 0) < index
        ? to(peer, "InstallSnapshot", { term, state: log.slice(0, index) })
        : to(peer, "AppendEntries", { term, index, entries: log.slice(index) }),
    );
  }),
  /** A follower syncs its log to disk before it acknowledges entries. */
  AppendEntries: cite("3.5", (node, { from, term, index, entries }) => {
    if (term !== node.term) return null;
    const log = appendAfter(node.log, index, entries);
    return become(
      { ...node, ...idle, log, disk: log },
      to(from, "Appended", { term, index: index + entries.length }),
    );
  }),
  /**
   * If a snapshot covers only a prefix of the follower's log, the entries after it are retained.
   */
  InstallSnapshot: cite("5.1", (node, { from, term, state }) => {
    if (term !== node.term) return null;
    const index = state.length;
    const follower: Server = { ...node, ...idle };
    const reply = to(from, "Appended", { term, index });
    if (index <= node.commit) return become(follower, reply);
    const log = termAt(node.log, index) === lastTerm(state) ? node.log : state;
    return become({ ...follower, log, disk: log, snapshot: index, commit: index }, reply);
  }),
  Appended: cite("3.5 and 3.6.2", (node, { from, term, index }, context) =>
    node.phase === "leader" && term === node.term && index > (node.match.get(from) ?? 0)
      ? become(advanceCommit({ ...node, match: put(node.match, from, index) }, context))
      : null,
  ),
  Restart: cite("5.1", (node) => become({ ...node, commit: node.snapshot })),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const leading = observe({
  server: ({ phase, term, log }, { up }) => (up && phase === "leader" ? { term, log } : null),
  history: ({ committed }) => [...committed],
});
const applied = observe({
  server: ({ log, commit }) => log.slice(0, commit),
  history: ({ committed }) => [...committed],
});
const disks = observe({
  server: ({ disk }) => disk,
  history: ({ committed }) => [...committed],
});
const commits = observe({ server: ({ commit }, { up }) => (up ? commit : null) });
const elections = observe({ history: ({ elected }) => elected.size });
const snapshots = observe({ server: ({ snapshot }) => snapshot });

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const three = { parameters: { servers: 3 }, network: "set", symmetric: true } as const;
const upTo = (elections: number, commands: number, snapshots: number) => ({
  ElectionTimeout: elections,
  Command: commands,
  Compact: snapshots,
});
const powerLoss = { faults: { powerLoss: 1, restart: 1 } } as const;

type Rules = typeof server;
const countsUnsynced: Rules["Appended"] = (node, event, context) => {
  const outcome = server.Appended({ ...node, disk: node.log }, event, context);
  return outcome && become({ ...outcome.state, disk: node.disk });
};
const acksBeforeSync: Rules["AppendEntries"] = (node, event, context) => {
  const outcome = server.AppendEntries(node, event, context);
  return outcome && become({ ...outcome.state, disk: node.disk }, ...outcome.sends);
};
const dropsSuffix: Rules["InstallSnapshot"] = (node, event, context) => {
  const outcome = server.InstallSnapshot(node, event, context);
  const { state: log } = event;
  return outcome && become({ ...outcome.state, log, disk: log }, ...outcome.sends);
};
const movesBack: Rules["InstallSnapshot"] = (node, event, context) =>
  server.InstallSnapshot({ ...node, commit: 0 }, event, context);

export default model({
  name: "raft-snapshots",
  source: "Ongaro 2014",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: () => [
      become({ ...idle, term: 0, votedFor: null, log: [], disk: [], snapshot: 0, commit: 0 }),
    ],
  },
  rules: { server },
  obsolete: {
    server: {
      RequestVote: (node, { term }) => term < node.term,
      AppendEntries: (node, { term }) => term < node.term,
      InstallSnapshot: (node, { term }) => term < node.term,
      Vote: isObsoleteVote,
      Appended: (node, { from, term, index }) =>
        term < node.term ||
        (term === node.term && node.phase !== "candidate" && index <= (node.match.get(from) ?? 9)),
    },
  },
  history: {
    initial: { elected: empty, committed: empty },
    record: { server: (history, _, change) => recorded(history, change) },
  },
  properties: {
    /** A committed entry is in the logs of the leaders of all later terms. */
    "leader-completeness": always(leading, ({ server, history }) => areComplete(server, history)),
    /** No two servers ever apply different entries at the same index. */
    "state-machine-safety": always(applied, ({ server, history }) =>
      isStateMachineSafe(server, history),
    ),
    /** A committed entry is on the disks of a majority. */
    "is-durable": always(disks, ({ server, history }) =>
      history.every(
        ({ index, term }) =>
          2 * server.filter((disk) => termAt(disk, index) === term).length > server.length,
      ),
    ),
    /** A server's commit index never decreases, except across a restart. */
    "commits-for-good": alwaysStep(commits, (before, after) =>
      before.server.every((commit, at) => (after.server[at] ?? 9) >= (commit ?? 0)),
    ),
    commits: sometimes(applied, ({ history }) => history.length > 0),
    "elects-again": sometimes(elections, ({ history }) => history > 1),
    /** All servers have a snapshot. At most two took one, so another received `InstallSnapshot`. */
    installs: sometimes(snapshots, ({ server }) => server.every((index) => index > 0)),
  },
  scenarios: {
    "one-leader": {
      ...three,
      limits: upTo(1, 2, 2),
      outOfReach: ["elects-again"],
      expect: holds(72_041),
    },
    "power-loss": { ...three, ...powerLoss, limits: upTo(2, 1, 1), expect: holds(34_777) },
    "two-leaders": { ...three, nightly: true, limits: upTo(2, 2, 2), expect: holds(422_770) },
    "power-loss-two-commands": {
      ...three,
      ...powerLoss,
      nightly: true,
      limits: upTo(2, 2, 1),
      expect: holds(1_241_042),
    },
    "three-leaders": { ...three, nightly: true, limits: upTo(3, 2, 1), expect: holds(1_468_477) },
  },
  bugs: {
    "counts-what-is-not-synced": {
      breaks: "leader-completeness",
      in: "power-loss",
      length: 12,
      rules: { server: { Appended: countsUnsynced } },
    },
    "answers-before-it-syncs": {
      breaks: "leader-completeness",
      in: "power-loss",
      length: 13,
      rules: { server: { AppendEntries: acksBeforeSync } },
    },
    "drops-what-follows-a-snapshot": {
      breaks: "is-durable",
      in: "one-leader",
      length: 15,
      rules: { server: { InstallSnapshot: dropsSuffix } },
    },
    "goes-back-to-a-snapshot": {
      breaks: "commits-for-good",
      in: "one-leader",
      length: 16,
      rules: { server: { InstallSnapshot: movesBack } },
    },
  },
});

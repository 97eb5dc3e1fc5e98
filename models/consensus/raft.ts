/**
 * Raft: servers elect a leader, which replicates its log and commits the entries that a majority
 * stores. All servers thus apply the same commands in the same order, despite crashes. The bug
 * `figure-8` is the pitfall from the paper: an entry of an earlier term can be lost even though a
 * majority stores it.
 *
 * Source    Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", extended
 *           version (2014).
 * Network   may lose, duplicate and reorder messages; servers crash, and restart from stable
 *           storage. Any timer may expire at any time.
 * Left out  The contents of commands: an entry is only its term, since a leader creates at most one
 *           entry per index in its term. Denied votes, and rejections that carry a higher term:
 *           they make a server step down earlier, which safety does not need. Snapshots, membership
 *           changes and reads have separate models.
 */
import {
  add,
  always,
  alwaysStep,
  appendAfter,
  become,
  cite,
  type Context,
  each,
  empty,
  int,
  isUpToDate,
  lastTerm,
  list,
  logsAgree,
  logsMatch,
  NodeId,
  Peer,
  put,
  Schema as S,
  sometimes,
  termAt,
  vocabulary,
} from "../language/protocol.ts";
import { holds } from "./shared/expected.ts";

/** The schemas allow no higher term or log index. The scenarios stay far below both. */
const MAX_TERM = 9;
const MAX_INDEX = 9;

const Term = int(0, MAX_TERM);
/** A 1-based log index; 0 is the position before the first entry. */
const Index = int(0, MAX_INDEX);
/** The log, with each entry represented by its term. */
const Log = list(int(1, MAX_TERM), MAX_INDEX);

const Server = S.Struct({
  phase: S.Literal("follower", "candidate", "leader"),
  term: Term,
  votedFor: S.NullOr(NodeId),
  log: Log,
  commit: Index,
  votes: S.ReadonlySet(NodeId),
  /** `nextIndex`: for each peer, the index of the next entry that the leader sends. */
  next: S.ReadonlyMap({ key: NodeId, value: int(1, MAX_INDEX + 1) }),
  /** `matchIndex`: for each peer, the highest index known to match the leader's log. */
  match: S.ReadonlyMap({ key: NodeId, value: Index }),
});
type Server = typeof Server.Type;

/** The index and term of the entry that precedes the new ones in `AppendEntries`. */
const Previous = { prevIndex: Index, prevTerm: Term };

/** A committed entry. `committedIn` is the term of the first leader to commit it. */
const Committed = S.Struct({ index: Index, term: Term, committedIn: Term });
type Committed = typeof Committed.Type;
/** All elections and commits so far, which only the properties read. */
const History = S.Struct({
  elected: S.ReadonlySet(S.Struct({ term: Term, leader: NodeId })),
  committed: S.ReadonlySet(Committed),
});
type History = typeof History.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    servers: int(2, 5),
    /** Whether followers learn the commit index. Disabling this shrinks the state space. */
    told: S.Boolean,
  }),
  history: History,
  roles: {
    server: {
      state: Server,
      durable: ["term", "votedFor", "log"],
      receives: {
        RequestVote: { term: Term, lastIndex: Index, lastTerm: Term },
        Vote: { term: Term },
        AppendEntries: { ...Previous, term: Term, entries: Log, commit: Index },
        Appended: { term: Term, index: Index },
        Refused: { term: Term, index: Index },
      },
      timers: { ElectionTimeout: {}, Replicate: { peer: Peer }, Heartbeat: { peer: Peer } },
      requests: { Command: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

/** A follower counts no votes, and tracks no logs of its peers. */
const idle = { votes: empty, next: new Map<NodeId, number>(), match: new Map<NodeId, number>() };

const server = rules.server({
  /** A message with a higher term makes any server a follower in that term, with no vote cast. */
  BeforeMessage: cite("5.1", (node, { term }) =>
    term > node.term ? become({ ...node, ...idle, term, votedFor: null, phase: "follower" }) : null,
  ),
  ElectionTimeout: cite("5.2", (node, _, context) => {
    if (node.phase === "leader") return null;
    const { self, peers } = context;
    const term = node.term + 1;
    const candidate = withVotes({ ...node, term, votedFor: self }, add(empty, self), context);
    const request = { term, lastIndex: node.log.length, lastTerm: lastTerm(node.log) };
    return become(candidate, to(peers, "RequestVote", request));
  }),
  RequestVote: cite("5.2 and 5.4.1", (node, { from, term, ...lastEntry }) => {
    // To grant a request of an earlier term could elect a second leader in that term.
    if (term !== node.term) return null;
    // Any two quorums share a server, so one vote per term allows only one leader per term.
    if (node.votedFor !== null && node.votedFor !== from) return null;
    // A leader must have all committed entries. Each of them is on some server of every quorum,
    // and a log that lacks the entry is less up to date than that server's, which refuses its vote.
    if (!isUpToDate(lastEntry, node.log)) return null;
    return become({ ...node, votedFor: from }, to(from, "Vote", { term }));
  }),
  Vote: cite("5.2", (node, { from, term }, context) => {
    // A vote of an earlier election says nothing about this one, and could elect a second leader.
    if (node.phase !== "candidate" || term !== node.term) return null;
    return become(withVotes(node, add(node.votes, from), context));
  }),
  Command: cite("5.3", (node) =>
    node.phase === "leader" ? become({ ...node, log: [...node.log, node.term] }) : null,
  ),
  Replicate: cite("5.3", (node, { peer }, { parameters }) => {
    if (node.phase !== "leader") return null;
    const entries = node.log.slice(prevIndexFor(node, peer));
    return become(node, append(node, peer, entries, parameters.told));
  }),
  Heartbeat: cite("5.2", (node, { peer }, { parameters }) =>
    node.phase === "leader" ? become(node, append(node, peer, [], parameters.told)) : null,
  ),
  AppendEntries: cite("5.3", (node, { from, term, prevIndex, prevTerm, entries, commit }) => {
    // A deposed leader could otherwise commit an entry that its successor lacks.
    if (term !== node.term) return null;
    const follower: Server = { ...node, ...idle, phase: "follower" };

    // If two logs agree on the previous entry, then by induction they agree on all before it.
    if (prevIndex > node.log.length || termAt(node.log, prevIndex) !== prevTerm)
      return become(follower, to(from, "Refused", { term, index: prevIndex }));

    // Only a conflict truncates the log, or a delayed request could erase acknowledged entries.
    const log = appendAfter(node.log, prevIndex, entries);
    // Entries after this index may differ from the leader's, so the commit index stops here.
    const index = prevIndex + entries.length;
    return become(
      { ...follower, log, commit: Math.max(node.commit, Math.min(commit, index)) },
      to(from, "Appended", { term, index }),
    );
  }),
  // The leader goes back one entry at a time, until it finds the last on which both logs agree.
  Refused: cite("5.3", (node, { from, term, index }) =>
    term === node.term && node.next.get(from) === index + 1 && !isMatched(node, from, index)
      ? become({ ...node, next: put(node.next, from, index) })
      : null,
  ),
  Appended: cite("5.3 and 5.4.2", (node, { from, term, index }, context) => {
    // A reply of an earlier term may be about entries that are gone, so it must not count as a copy.
    if (node.phase !== "leader" || term !== node.term) return null;
    if (index <= (node.match.get(from) ?? 0)) return null;
    const known = { match: put(node.match, from, index), next: put(node.next, from, index + 1) };
    return become(advanceCommit({ ...node, ...known }, context));
  }),
});

/** Stores a candidate's votes, or makes the candidate the leader if they are a quorum. */
const withVotes = (node: Server, votes: Server["votes"], context: Context): Server => {
  const { peers, everyone, quorum } = context;
  // With fewer votes than a quorum, two candidates could win the same term.
  if (!quorum(votes, everyone)) return { ...node, phase: "candidate", votes };
  const next = each(peers, node.log.length + 1);
  return { ...node, phase: "leader", votes: empty, next, match: each(peers, 0) };
};

/** The index of the entry before those that the leader sends to a peer next. */
const prevIndexFor = (node: Server, peer: NodeId): number => (node.next.get(peer) ?? 1) - 1;

/**
 * Whether the leader already knows that a peer's log matches its own up to an index. It is true
 * for servers that do not lead, which have no use for a response to `AppendEntries`.
 */
const isMatched = (node: Server, peer: NodeId, index: number): boolean =>
  index <= (node.match.get(peer) ?? MAX_INDEX);

const advanceCommit = (node: Server, { self, everyone, quorum }: Context): Server => {
  const match = put(node.match, self, node.log.length);
  const isOnQuorum = (index: number): boolean => {
    const holders = everyone.filter((id) => (match.get(id) ?? 0) >= index);
    return quorum(holders, everyone);
  };

  // Only an entry of the leader's own term counts. An older one may be on a quorum and still be
  // overwritten, since a server whose last entry has a later term can win without it (figure 8).
  const last = node.log.findLastIndex((term, at) => term === node.term && isOnQuorum(at + 1));
  return { ...node, commit: Math.max(node.commit, last + 1) };
};

const append = (node: Server, peer: NodeId, entries: readonly number[], sendsCommit: boolean) => {
  const prevIndex = prevIndexFor(node, peer);
  return to(peer, "AppendEntries", {
    term: node.term,
    prevIndex,
    prevTerm: termAt(node.log, prevIndex),
    entries,
    commit: sendsCommit ? node.commit : 0,
  });
};

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

interface Change {
  readonly self: NodeId;
  readonly before: Server;
  readonly after: Server;
}

/** Adds to the history any leader that a step elects, and any entries that it commits. */
const recorded = (history: History, { self, before, after }: Change): History => {
  if (after.phase !== "leader") return history;
  const isElected = before.phase !== "leader" || before.term < after.term;
  const known = [...history.committed];
  const fresh = after.log
    .map((term, at) => ({ index: at + 1, term, committedIn: after.term }))
    .slice(before.commit, after.commit)
    .filter(({ index, term }) => !known.some((old) => old.index === index && old.term === term));
  if (!isElected && fresh.length === 0) return history;

  return {
    elected: isElected ? add(history.elected, { term: after.term, leader: self }) : history.elected,
    committed: new Set([...known, ...fresh]),
  };
};

/** Whether a leader has an entry, or was elected too early to need it. */
const keeps = (leader: Pick<Server, "term" | "log">, entry: Committed): boolean =>
  leader.term <= entry.committedIn || termAt(leader.log, entry.index) === entry.term;

const areDistinct = (numbers: readonly number[]): boolean =>
  new Set(numbers).size === numbers.length;

const elected = observe({ history: (history) => [...history.elected].map(({ term }) => term) });
const logs = observe({ server: ({ log }) => log });
const leading = observe({
  server: ({ phase, term, log }, { up }) => (up && phase === "leader" ? { term, log } : null),
  history: ({ committed }) => [...committed],
});
export const applied = observe({
  server: ({ log, commit }) => log.slice(0, commit),
  history: ({ committed }) => [...committed],
});
const votes = observe({ server: ({ term, votedFor }) => ({ term, votedFor }) });
const followed = observe({
  server: ({ phase, term, log }, { up }) => ({ term: up && phase === "leader" ? term : 0, log }),
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const three = { parameters: { servers: 3 }, network: "set", symmetric: true } as const;
const withoutCommitIndex = { parameters: { servers: 3, told: false } } as const;
const upTo = (elections: number, commands: number) => ({
  ElectionTimeout: elections,
  Command: commands,
  Heartbeat: 0,
});
/** Bounds with one command. A leader needs a second one to commit an entry of an earlier term. */
const one = { ...three, limits: upTo(2, 1), outOfReach: ["commits-for-another"] } as const;

type Rules = typeof server;
const votesTwice: Rules["RequestVote"] = (node, event, context) =>
  server.RequestVote({ ...node, votedFor: null }, event, context);
const ignoresLogs: Rules["RequestVote"] = (node, event, context) =>
  server.RequestVote(node, { ...event, lastTerm: MAX_TERM }, context);
const comparesLength: Rules["RequestVote"] = (node, event, context) => {
  const lastTerm = event.lastIndex >= node.log.length ? MAX_TERM : 0;
  return server.RequestVote(node, { ...event, lastTerm }, context);
};
const truncates: Rules["AppendEntries"] = (node, event, context) => {
  const log = node.log.slice(0, event.prevIndex);
  const isKnown = lastTerm(log) === event.prevTerm;
  return server.AppendEntries(isKnown ? { ...node, log } : node, event, context);
};
const skipsCheck: Rules["AppendEntries"] = (node, event, context) =>
  server.AppendEntries(node, { ...event, prevTerm: termAt(node.log, event.prevIndex) }, context);
const commitsUnverifiedEntries: Rules["AppendEntries"] = (node, event, context) => {
  const outcome = server.AppendEntries(node, event, context);
  if (outcome === null) return null;
  const commit = Math.max(node.commit, Math.min(event.commit, outcome.state.log.length));
  return become({ ...outcome.state, commit }, ...outcome.sends);
};
/** Bug: commits an entry of an earlier term as soon as a majority stores it. */
const commitsOlderTerms: Rules["Appended"] = (node, event, context) => {
  const asOfOwnTerm = node.log.map(() => node.term);
  const outcome = server.Appended({ ...node, log: asOfOwnTerm }, event, context);
  return outcome && become({ ...outcome.state, log: node.log });
};

export default model({
  name: "raft",
  source: "Ongaro & Ousterhout 2014",
  population: ({ servers }) => ({ server: servers }),
  defaults: { told: () => true },
  initial: {
    server: () => [
      become({ ...idle, phase: "follower", term: 0, votedFor: null, log: [], commit: 0 }),
    ],
  },
  rules: { server },
  history: {
    initial: { elected: empty, committed: empty },
    record: { server: (history, _, change) => recorded(history, change) },
  },
  properties: {
    /** At most one leader is ever elected in a term. */
    "election-safety": always(elected, ({ history }) => areDistinct(history), {
      message: ({ history }) =>
        `term ${history.find((term, at) => history.indexOf(term) < at)} has two leaders`,
    }),
    /** If two logs have an entry with the same index and term, they are identical up to it. */
    "log-matching": always(logs, ({ server }) =>
      server.every((first) => server.every((other) => logsMatch(first, other))),
    ),
    /** A committed entry is in the logs of the leaders of all later terms. */
    "leader-completeness": always(
      leading,
      ({ server, history }) =>
        server.every((leader) => leader === null || history.every((entry) => keeps(leader, entry))),
      {
        message: ({ server, history }) => {
          const { index, committedIn } = history.find((entry) =>
            server.some((leader) => leader !== null && !keeps(leader, entry)),
          )!;
          return `a later leader lacks the entry that was committed at index ${index} in term ${committedIn}`;
        },
      },
    ),
    /** No two servers ever apply different entries at the same index. */
    "state-machine-safety": always(
      applied,
      ({ server, history }) =>
        areDistinct(history.map(({ index }) => index)) &&
        server.every((first) => server.every((other) => logsAgree(first, other))),
    ),
    /** A server's term never decreases, and within a term it never changes its vote. */
    "votes-once": alwaysStep(votes, (before, after) =>
      before.server.every(({ term, votedFor }, at) => {
        const now = after.server[at]!;
        return (
          now.term > term || (now.term === term && (votedFor ?? now.votedFor) === now.votedFor)
        );
      }),
    ),
    commits: sometimes(applied, ({ history }) => history.length > 0),
    elects: sometimes(elected, ({ history }) => history.length > 0),
    "elects-again": sometimes(elected, ({ history }) => history.length > 1),
    /** A leader commits an entry that an earlier leader appended but did not commit. */
    "commits-for-another": sometimes(applied, ({ history }) =>
      history.some(({ term, committedIn }) => term < committedIn),
    ),
    /** A leader lacks an entry that an earlier leader appended. */
    drops: sometimes(followed, ({ server }) => {
      const entries = server.flatMap(({ log }) =>
        log.map((term, at) => ({ index: at + 1, term, committedIn: term })),
      );
      return server.some((leader) => entries.some((entry) => !keeps(leader, entry)));
    }),
  },
  scenarios: {
    "three-terms": { ...three, nightly: true, limits: upTo(3, 2), expect: holds(2_806_081) },
    "two-terms": { ...one, expect: holds(5_670) },
    /**
     * The second leader can commit the first leader's entry only along with one of its own term.
     */
    "two-commands": { ...three, limits: { ...upTo(2, 2), Replicate: 2 }, expect: holds(3_388) },
    /** Three terms, and followers do not learn the commit index. Large enough for most bugs. */
    "untold-commits": {
      ...three,
      ...withoutCommitIndex,
      nightly: true,
      limits: upTo(3, 2),
      expect: holds(323_163),
    },
    heartbeats: {
      ...three,
      nightly: true,
      limits: { ...upTo(2, 2), Heartbeat: 1 },
      expect: holds(2_667_352),
    },
    restarts: { ...one, faults: { crash: 1, restart: 1 }, expect: holds(38_107) },
    partition: { ...one, faults: { partition: 1 }, expect: holds(28_314) },
    "three-commands": {
      ...three,
      nightly: true,
      limits: { ...upTo(3, 3), Replicate: 3 },
      expect: holds(387_689),
    },
    "four-terms": {
      ...three,
      ...withoutCommitIndex,
      nightly: true,
      limits: upTo(4, 2),
      expect: holds(2_095_898),
    },
    "five-servers": {
      ...three,
      parameters: { servers: 5 },
      limits: { ...upTo(2, 0), Replicate: 0 },
      outOfReach: ["commits", "commits-for-another", "drops"],
      expect: holds(294),
    },
    /** Five servers replicate a command across a change of leader. Too large without `reduce`. */
    "five-replicate": {
      ...one,
      parameters: { servers: 5 },
      reduce: true,
      nightly: true,
      expect: holds(47_832),
    },
    /** Four terms, and followers learn the commit index. Too large without `reduce`. */
    "four-terms-told": {
      ...three,
      reduce: true,
      nightly: true,
      limits: upTo(4, 2),
      expect: holds(664_719),
    },
    /** With `--param servers=5 --fastest`, local lemmas decide this scenario and the next. */
    replicates: { ...three, nightly: true, limits: upTo(2, 2), expect: holds(517_395) },
    "many-restarts": {
      ...one,
      nightly: true,
      faults: { crash: Infinity, restart: Infinity },
      expect: holds(159_668),
    },
    /** The bounds of `replicates` with five servers, which are too large to search. */
    "five-by-lemmas": {
      ...three,
      parameters: { servers: 5 },
      limits: upTo(2, 2),
      method: "lemmas",
    },
    /** Random runs of five servers. A late vote or a late reply can do harm only at this size. */
    "five-sampled": {
      ...three,
      parameters: { servers: 5 },
      nightly: true,
      limits: upTo(4, 4),
      method: "simulation",
    },
  },
  bugs: {
    "elects-with-half": {
      breaks: "election-safety",
      in: "two-terms",
      length: 2,
      quorum: (members, of) => 2 * members.size >= of.length - 1,
    },
    "forgets-its-vote": {
      breaks: "election-safety",
      in: "restarts",
      length: 8,
      durable: { server: ["term", "log"] },
    },
    "votes-twice": {
      breaks: "election-safety",
      in: "two-terms",
      length: 6,
      rules: { server: { RequestVote: votesTwice } },
    },
    "ignores-logs-at-votes": {
      breaks: "leader-completeness",
      in: "two-terms",
      length: 10,
      rules: { server: { RequestVote: ignoresLogs } },
    },
    "compares-length-only": {
      breaks: "leader-completeness",
      in: "untold-commits",
      length: 15,
      rules: { server: { RequestVote: comparesLength } },
    },
    "always-truncates": {
      breaks: "leader-completeness",
      in: "two-terms",
      length: 12,
      rules: { server: { AppendEntries: truncates } },
    },
    "commits-what-it-is-told": {
      breaks: "state-machine-safety",
      in: "heartbeats",
      length: 13,
      rules: { server: { AppendEntries: commitsUnverifiedEntries } },
    },
    "skips-the-check-before": {
      nightly: true,
      breaks: "state-machine-safety",
      in: "three-commands",
      length: 18,
      rules: { server: { AppendEntries: skipsCheck } },
    },
    /** The bug of figure 8 in the Raft paper. In the model `raft-atomic` it takes only 8 steps. */
    "figure-8": {
      nightly: true,
      breaks: "leader-completeness",
      in: "four-terms",
      length: 22,
      rules: { server: { Appended: commitsOlderTerms } },
    },
  },

  // ── Hints for engines: a first reader may skip the rest ───────────────────────────────────────

  /** Messages that can never have an effect again. A search drops them, and so has fewer states. */
  obsolete: {
    server: {
      RequestVote: (node, { term }) => term < node.term,
      AppendEntries: (node, { term }) => term < node.term,
      Refused: (node, { term }) => term < node.term,
      Vote: (node, { term }) =>
        term < node.term || (term === node.term && node.phase !== "candidate"),
      Appended: (node, { from, term, index }) =>
        term < node.term ||
        (term === node.term && node.phase !== "candidate" && isMatched(node, from, index)),
    },
  },
});

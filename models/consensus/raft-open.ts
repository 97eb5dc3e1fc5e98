/**
 * Raft with its policy left open, so that it explains the logs of real implementations. Each send,
 * commit and step down is a step of its own, whose guard says only what safety needs. Any batching,
 * pipelining, use of no-ops and pre-votes, compaction and membership change that passes the guards
 * is a run of this model.
 *
 * Source    Ongaro, "Consensus: Bridging Theory and Practice" (2014). Configurations that take
 *           effect when applied are those of etcd's Raft library.
 * Network   may lose, duplicate and reorder messages; servers crash, and lose entries that they
 *           have not fsynced. Any timer may expire at any time.
 * Left out  The contents of snapshots, reads and leases. A command is named only when it is
 *           executed. A snapshot is one message, which arrives with its last chunk. A learner is
 *           any server that is not a voter. Refusals and leadership transfers carry only their
 *           term. The term and the vote are durable at once.
 */
import {
  add,
  always,
  become,
  cite,
  each,
  empty,
  equal,
  int,
  list,
  NodeId,
  type Outcome,
  Peer,
  put,
  Schema as S,
  sometimes,
  vocabulary,
  within,
} from "../language/protocol.ts";
import { Command, Executed, NONE_EXECUTED, withExecution } from "./shared/executed-commands.ts";
import { holds } from "./shared/expected.ts";
import { isObsoleteVote } from "./shared/leader-election.ts";
import { setsOf } from "./shared/members.ts";
import { isDistinct } from "./shared/raft-invariants.ts";
import {
  between,
  commonIndex,
  compact,
  Config,
  configAt,
  copy,
  copyTerms,
  countWhile,
  extend,
  hasEntry,
  Index,
  Log,
  NO_ENTRIES,
  Position,
  Term,
  termAt,
  Terms,
} from "./shared/run-length-log.ts";

const Server = S.Struct({
  phase: S.Literal("follower", "candidate", "leader", "recovering"),
  term: Term,
  votedFor: S.NullOr(NodeId),
  ...Log.fields,
  commit: Index,
  /** The log is durable up to this index. */
  synced: Index,
  /** The log is known to match that of this term's leader up to this index. */
  agreed: Index,
  /** The index of the last configuration applied; null if they take effect when appended. */
  applied: S.NullOr(Index),
  /** `lastApplied`: the state machine has executed the entries up to this index. */
  executed: Index,
  votes: S.ReadonlySet(NodeId),
  /** `matchIndex`: for each peer, the highest index that it has acknowledged in this term. */
  match: S.ReadonlyMap({ key: NodeId, value: Index }),
});
export type Server = typeof Server.Type;

/** What a restart may find on disk. `Recover` says how much of the log and commit index it does. */
const DURABLE = [
  "term",
  "votedFor",
  "snapshot",
  "runs",
  "last",
  "configs",
  "synced",
  "commit",
] as const;

const History = S.Struct({
  /** The term of each election that was won, in ascending order. */
  elected: list(Term, 9),
  /** The longest log that any server has committed. It is never compacted. */
  committed: Terms,
  /** For each term in which that log grew, the first index that was committed in it. */
  committedIn: list(Position, 9),
  executed: Executed,
  hasInstalled: S.Boolean,
});
type History = typeof History.Type;

/** The indexes that a server may choose in a search. In a log, any index may occur. */
const Chosen = int(0, "entries");
const Entry = int(1, "entries");

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    servers: int(1, 16),
    /** How many of the servers are the founding voters. */
    voters: int(1, 16),
    /** When a configuration takes effect on a server. */
    effective: S.Literal("appended", "applied"),
    /** The highest index that a search chooses. */
    entries: int(1, 9),
  }),
  history: History,
  roles: {
    server: {
      state: Server,
      durable: DURABLE,
      receives: {
        /** `next` is the term that the election would have, which no server may adopt. */
        RequestPreVote: { next: Term },
        PreVote: { next: Term },
        RequestVote: { term: Term, lastIndex: Index, lastTerm: Term },
        Vote: { term: Term },
        AppendEntries: {
          term: Term,
          prevIndex: Index,
          prevTerm: Term,
          count: Index,
          commit: Index,
          runs: Log.fields.runs,
          configs: Log.fields.configs,
        },
        /** A commit index without a consistency check, as in etcd. */
        Heartbeat: { term: Term, commit: Index },
        InstallSnapshot: { term: Term, lastIndex: Index, lastTerm: Term, config: Config },
        Appended: { term: Term, index: Index },
        /** Any other message, such as a refusal. Only its term matters to safety. */
        Notice: { term: Term },
      },
      timers: {
        PreCampaign: {},
        Campaign: {},
        Lead: {},
        StepDown: { term: int(0, 3) },
        Sync: { index: Entry },
        Replicate: { peer: Peer, prevIndex: Chosen, count: Chosen, commit: Chosen },
        Beat: { peer: Peer, commit: Chosen },
        SendSnapshot: { peer: Peer, index: Entry },
        Acknowledge: { peer: Peer, index: Entry },
        Notify: { peer: Peer },
        Commit: { index: Entry },
        Apply: {},
        Compact: { index: Entry },
        Recover: { last: Chosen, commit: Chosen },
        Execute: { index: Entry, command: Command },
        LoadSnapshot: { index: Entry },
      },
      requests: {
        /** A command or a no-op. */
        Append: {},
        /** With `joint`, the present voters become the outgoing ones. */
        Reconfigure: { voters: S.ReadonlySet(NodeId), joint: S.Boolean },
      },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────
// A rejected log is explained by what the guard read last. So guards test one condition at a time,
// and read a field only where they need it.

const following = { phase: "follower", votes: empty, match: new Map<NodeId, number>() } as const;

const enter = (node: Server, term: number): Server => ({
  ...node,
  ...following,
  term,
  votedFor: null,
  agreed: 0,
});

/** The position in `configs` of the configuration in effect. */
const inEffect = (node: Server): number => configAt(node, node.applied ?? node.last);

/** The configuration whose quorums a server uses. */
const configOf = (node: Server): Config => node.configs[inEffect(node)]!;

type Voters = ReadonlySet<NodeId>;

const isJoint = ({ outgoing }: Config): boolean => outgoing.size > 0;

/** The sets of voters of which a quorum needs a majority each. */
const halvesOf = (config: Config): readonly Voters[] =>
  isJoint(config) ? [config.voters, config.outgoing] : [config.voters];

const majorityOf = (voters: Voters): number => (voters.size >> 1) + 1;

const isQuorum = (config: Config, has: (id: NodeId) => boolean): boolean =>
  halvesOf(config).every((voters) => [...voters].filter(has).length >= majorityOf(voters));

/** Quorum intersection: whether two majorities are too large to be disjoint. */
const overlap = (one: Config, other: Config): boolean =>
  halvesOf(one).some((these) =>
    halvesOf(other).some(
      (those) => majorityOf(these) + majorityOf(those) > new Set([...these, ...those]).size,
    ),
  );

const server = rules.server({
  /** A message with a higher term makes any server a follower in that term, with no vote cast. */
  BeforeMessage: cite("3.3", (node, message) =>
    "term" in message && message.term > node.term ? become(enter(node, message.term)) : null,
  ),
  StepDown: cite("3.3 and 6.2", (node, event) => {
    if (event.term < node.term) return null;
    return become(event.term > node.term ? enter(node, event.term) : { ...node, ...following });
  }),
  Notify: cite("3.3", (node, { peer }) => become(node, to(peer, "Notice", { term: node.term }))),
  Notice: cite("3.3", (node) => become(node)),

  PreCampaign: cite("9.6", (node, _, { peers }) =>
    become(node, to(peers, "RequestPreVote", { next: node.term + 1 })),
  ),
  RequestPreVote: cite("9.6", (node, { from, next }) =>
    become(node, to(from, "PreVote", { next })),
  ),
  PreVote: cite("9.6", (node) => become(node)),

  Campaign: cite("3.4", (node, _, { self, peers }) => {
    const term = node.term + 1;
    return become(
      { ...enter(node, term), phase: "candidate", votedFor: self, votes: add(empty, self) },
      to(peers, "RequestVote", { term, lastIndex: node.last, lastTerm: termAt(node, node.last) }),
    );
  }),
  RequestVote: cite("3.4 and 3.6.1", (node, request) => {
    if (request.term !== node.term) return null;
    if ((node.votedFor ?? request.from) !== request.from) return null;
    const lastTerm = termAt(node, node.last);
    if (request.lastTerm < lastTerm) return null;
    if (request.lastTerm === lastTerm && request.lastIndex < node.last) return null;
    const { from, term } = request;
    return become({ ...node, votedFor: from }, to(from, "Vote", { term }));
  }),
  Vote: cite("3.4", (node, { from, term }) =>
    node.phase === "candidate" && term === node.term
      ? become({ ...node, votes: add(node.votes, from) })
      : null,
  ),
  Lead: cite("3.4", (node) => {
    if (node.phase !== "candidate") return null;
    // Quorums that are two changes apart need not overlap.
    if (inEffect(node) < node.configs.length - 2) return null;
    if (!isQuorum(configOf(node), (id) => node.votes.has(id))) return null;
    return become({ ...node, phase: "leader", votes: empty });
  }),

  Append: cite("3.5", (node) =>
    node.phase === "leader" ? become({ ...node, ...extend(node, node.term) }) : null,
  ),
  Sync: cite("3.8 and 10.2.1", (node, event) =>
    event.index > node.last
      ? null
      : become({ ...node, synced: Math.max(node.synced, event.index) }),
  ),
  Replicate: cite("3.5 and 10.2.2", (node, event) => {
    if (node.phase !== "leader") return null;
    if (event.commit > node.commit) return null;
    const last = event.prevIndex + event.count;
    if (last > node.last) return null;
    // An empty message at the start of the log needs no entry, so compaction does not prevent it.
    if (last > 0 && event.prevIndex < node.snapshot.index) return null;
    const { peer, prevIndex, count, commit } = event;
    return become(
      node,
      to(peer, "AppendEntries", {
        term: node.term,
        prevIndex,
        prevTerm: prevIndex === 0 ? 0 : termAt(node, prevIndex),
        count,
        commit,
        runs: between(node.runs, prevIndex, last),
        configs: between(node.configs, prevIndex, last),
      }),
    );
  }),
  AppendEntries: cite("3.5", (node, message) => {
    if (message.term !== node.term) return null;
    const { prevIndex, prevTerm, runs, configs } = message;
    if (!hasEntry(node, prevIndex, prevTerm)) return become({ ...node, ...following });
    const last = prevIndex + message.count;
    const entries = { snapshot: { index: prevIndex, term: prevTerm }, runs, last, configs };
    const common = commonIndex(node, entries);
    const commit = Math.max(node.commit, Math.min(message.commit, last));
    const follower = { ...node, ...following, commit, agreed: Math.max(node.agreed, last) };
    // A delayed message must not truncate the entries that follow its own.
    if (common === last) return become(follower);
    const synced = Math.min(node.synced, common);
    return become({ ...follower, ...copy(node, common, entries, last), synced });
  }),
  Acknowledge: cite("3.5 and 3.8", (node, event) => {
    if (event.index > node.commit && event.index > node.agreed) return null;
    if (event.index > node.synced) return null;
    return become(node, to(event.peer, "Appended", { term: node.term, index: event.index }));
  }),
  Appended: cite("3.5", (node, { from, term, index }) =>
    node.phase === "leader" && term === node.term && index > (node.match.get(from) ?? 0)
      ? become({ ...node, match: put(node.match, from, index) })
      : null,
  ),
  Commit: cite("3.6.2 and 10.2.1", (node, event, { self }) => {
    if (node.phase !== "leader") return null;
    if (event.index <= node.commit || event.index > node.last) return null;
    if (termAt(node, event.index) !== node.term) return null;
    const stores = (id: NodeId) =>
      event.index <= (id === self ? node.synced : (node.match.get(id) ?? 0));
    return isQuorum(configOf(node), stores) ? become({ ...node, commit: event.index }) : null;
  }),
  Beat: cite("3.5", (node, event) => {
    if (node.phase !== "leader") return null;
    if (event.commit > node.commit) return null;
    if (event.commit > (node.match.get(event.peer) ?? 0)) return null;
    return become(node, to(event.peer, "Heartbeat", { term: node.term, commit: event.commit }));
  }),
  Heartbeat: cite("3.5", (node, { term, commit }) =>
    term === node.term
      ? become({ ...node, ...following, commit: Math.max(node.commit, commit) })
      : null,
  ),

  Execute: cite("3.5", (node, event) => {
    if (event.index > node.commit) return null;
    return event.index === node.executed + 1 ? become({ ...node, executed: event.index }) : null;
  }),
  /** Replaces the state of the state machine, which must not go back. */
  LoadSnapshot: cite("5.1", (node, event) => {
    if (event.index > node.commit) return null;
    return event.index < node.executed ? null : become({ ...node, executed: event.index });
  }),

  Compact: cite("5.1", (node, event) => {
    if (event.index > node.commit) return null;
    if (event.index <= node.snapshot.index) return become(node);
    const synced = Math.max(node.synced, event.index);
    return become({ ...node, ...compact(node, event.index), synced });
  }),
  SendSnapshot: cite("5.1", (node, event) => {
    if (node.phase !== "leader") return null;
    if (event.index < node.snapshot.index || event.index > node.commit) return null;
    const { peer, index } = event;
    const last = { lastIndex: index, lastTerm: termAt(node, index) };
    const config = node.configs[configAt(node, index)]!;
    return become(node, to(peer, "InstallSnapshot", { term: node.term, ...last, config }));
  }),
  /** A server that has the snapshot's last entry keeps its log, which it may then compact. */
  InstallSnapshot: cite("5.1", (node, { term, lastIndex: index, lastTerm, config }) => {
    if (term !== node.term) return null;
    const follower = { ...node, ...following, commit: Math.max(node.commit, index) };
    if (hasEntry(node, index, lastTerm)) return become(follower);
    const log = { snapshot: { index, term: lastTerm }, runs: [], last: index, configs: [config] };
    return become({ ...follower, ...log, synced: index });
  }),

  Reconfigure: cite("4.1 and 4.3", (node, event) => {
    if (node.phase !== "leader" || event.voters.size === 0) return null;
    // One change at a time.
    const latest = node.configs.at(-1)!;
    if (latest.index > node.commit || inEffect(node) < node.configs.length - 1) return null;
    // An earlier leader's uncommitted change may be in effect elsewhere, until this term commits.
    if (node.applied === null && termAt(node, node.commit) !== node.term) return null;
    const outgoing = event.joint ? latest.voters : empty;
    const config = { index: node.last + 1, voters: event.voters, outgoing };
    if (!overlap(latest, config)) return null;
    return become({ ...node, ...extend(node, node.term), configs: [...node.configs, config] });
  }),
  /** Puts the next configuration into effect. */
  Apply: cite("4.1", (node) => {
    const next = node.configs[inEffect(node) + 1];
    if (next === undefined || next.index > node.commit) return null;
    return become({ ...node, applied: next.index });
  }),

  Restart: cite("3.8", (node) => become({ ...node, phase: "recovering" })),
  /** Reads the disk: it has at least what was fsynced, and any earlier commit index. */
  Recover: cite("3.8", (node, event) => {
    if (node.phase !== "recovering") return null;
    if (event.last > node.last || event.last < node.synced) return null;
    if (event.commit > node.commit || event.commit > event.last) return null;
    if (event.commit < node.snapshot.index) return null;
    const { last, commit } = event;
    return become({ ...node, ...following, ...copy(node, last, node, last), synced: last, commit });
  }),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────
// By log matching, one entry stands for all before it. So the other invariants compare one entry
// for each server, and log matching is evaluated only when a log gains or loses a term.

const withElection = (history: History, term: number): History => ({
  ...history,
  elected: [...history.elected, term].toSorted((a, b) => a - b),
});

/** Extends the committed log. A conflict is not recorded, so that the invariants see it. */
const withCommit = (history: History, node: Server): History => {
  const { committed, committedIn } = history;
  const { last } = committed;
  if (node.commit <= last || !hasEntry(node, last, termAt(committed, last))) return history;
  // A server may start from a snapshot of entries that no recorded step has committed.
  const known = last < node.snapshot.index ? node : committed;
  const isNewTerm = node.term > (committedIn.at(-1)?.term ?? 0);
  return {
    ...history,
    committed: copyTerms(known, last, node, node.commit),
    committedIn: isNewTerm ? [...committedIn, { index: last + 1, term: node.term }] : committedIn,
  };
};

type Runs = Omit<Terms, "last">;

/** Whether each term begins at the same index in all logs, and after the same term. */
const beginAlike = (logs: readonly Runs[]): boolean => {
  const starts = new Map<number, { readonly index: number; readonly after: number }>();
  for (const { snapshot, runs } of logs)
    for (const [at, { index, term }] of runs.entries()) {
      const after = (runs[at - 1] ?? snapshot).term;
      const start = starts.get(term) ?? { index, after };
      if (start.index !== index || start.after !== after) return false;
      starts.set(term, start);
    }
  return logs.every(({ snapshot }) => (starts.get(snapshot.term)?.index ?? 0) <= snapshot.index);
};

const hasCommitted = (log: Terms, committed: Terms, index: number): boolean =>
  index < committed.snapshot.index || hasEntry(log, index, termAt(committed, index));

const elections = observe({ history: ({ elected }) => elected });
const logs = observe({
  server: ({ snapshot, runs }) => ({ snapshot, runs }),
  history: ({ committed: { snapshot, runs } }) => ({ snapshot, runs }),
});
const leaders = observe({
  server: ({ phase, term, snapshot, runs, last }) =>
    phase === "leader" ? { term, snapshot, runs, last } : null,
  history: ({ committed, committedIn }) => ({ committed, committedIn }),
});
const commits = observe({
  server: ({ snapshot, runs, last, commit }) => ({ snapshot, runs, last, commit }),
  history: ({ committed }) => committed,
});

const conflicts = observe({ history: ({ executed }) => executed.conflict });

const installs = observe({ history: ({ hasInstalled }) => hasInstalled });
/** How a server left its previous configuration, once the change is committed and in effect. */
const changes = observe({
  server: (node) => {
    const [previous, config] = [node.configs[inEffect(node) - 1], configOf(node)];
    if (previous === undefined || config.index > node.commit || isJoint(config)) return null;
    if (halvesOf(previous).every((voters) => equal(voters, config.voters))) return null;
    return isJoint(previous) ? "jointly" : "directly";
  },
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const founding = observe({ server: ({ configs }) => configs[0]!.voters });

const isStale = (node: Server, { term }: { readonly term: number }): boolean => term < node.term;

const WITNESSES = [
  "commits",
  "elects-again",
  "installs-a-snapshot",
  "changes-members",
  "leaves-joint-consensus",
] as const;

const reaching = (...reached: readonly (typeof WITNESSES)[number][]) => ({
  outOfReach: WITNESSES.filter((witness) => !reached.includes(witness)),
});

/** A state constraint: logs of at most this length, and each election is won before the next. */
const uncontested = (entries: number) =>
  within(
    observe({
      server: ({ phase, term, last }) => ({
        candidateIn: phase === "candidate" ? term : null,
        fits: last <= entries,
      }),
      history: ({ elected }) => elected.length,
    }),
    ({ server, history }) => {
      const terms = server.flatMap(({ candidateIn }) => candidateIn ?? []);
      const isNext = terms.length <= 1 && terms.every((term) => term === history + 1);
      return isNext && server.every(({ fits }) => fits);
    },
  );

/** A state constraint: no crash or second term until the founding quorum has been replaced. */
const afterReplacement = within(
  observe({
    server: (node, { up }) => ({
      isCalm: up && node.term <= 1,
      hasMovedOn: !overlap(node.configs[0]!, configOf(node)),
    }),
  }),
  ({ server }) =>
    server.every(({ isCalm }) => isCalm) || server.some(({ hasMovedOn }) => hasMovedOn),
);

const duplicating = { network: "set", symmetric: true } as const;
const three = { ...duplicating, parameters: { servers: 3 } } as const;
const oneEntry = { ...three, within: uncontested(1) } as const;
const twoEntries = {
  ...three,
  parameters: { servers: 3, entries: 2 },
  within: uncontested(2),
} as const;
/** One founding voter, and a spare server. */
const growing = {
  ...duplicating,
  parameters: { servers: 2, voters: 1, entries: 2, effective: "applied" },
} as const;
const restarting = { faults: { crash: 1, restart: 1 } } as const;

const quiet = { PreCampaign: 0, StepDown: 0, Notify: 0, Execute: 0, LoadSnapshot: 0 };
/** Only elections and replication. */
const plain = { ...quiet, Beat: 0, SendSnapshot: 0, Compact: 0, Reconfigure: 0 };
/** One message with entries and one acknowledgement: enough to commit once. */
const once = { ...plain, Replicate: 1, Acknowledge: 1 };

type Rules = typeof server;

/** Runs a rule on a state in which some fields are false, so that a guard passes. */
const pretending =
  <Event, Context>(
    rule: (node: Server, event: Event, context: Context) => Outcome<Server> | null,
    falsify: (node: Server, event: Event) => Partial<Server>,
  ) =>
  (node: Server, event: Event, context: Context): Outcome<Server> | null => {
    const lies = falsify(node, event);
    const outcome = rule({ ...node, ...lies }, event, context);
    const truths = Object.keys(lies).map((name) => [name, node[name as keyof Server]]);
    return outcome && become({ ...outcome.state, ...Object.fromEntries(truths) }, ...outcome.sends);
  };

const allSynced = ({ last }: Server) => ({ synced: last });

const commitsOlderTerms = pretending(server.Commit, (node, { index }) => ({
  term: termAt(node, index),
}));
const ignoresMatch = pretending(server.Beat, ({ last }, { peer }) => ({
  match: each([peer], last),
}));
const ignoresLaterConfigs = pretending(server.Lead, (node) => ({ configs: [configOf(node)] }));
const discardsLog: Rules["InstallSnapshot"] = (node, event, context) =>
  server.InstallSnapshot({ ...node, ...NO_ENTRIES }, event, context);
const skipsJointConsensus: Rules["Reconfigure"] = (node, { voters }, context) => {
  const outcome = server.Reconfigure(node, { voters, joint: true }, context);
  if (outcome === null) return null;
  const config = { index: outcome.state.last, voters, outgoing: empty };
  return become({ ...outcome.state, configs: [...node.configs, config] });
};

export default model({
  name: "raft-open",
  source: "Ongaro 2014",
  population: ({ servers }) => ({ server: servers }),
  defaults: { voters: ({ servers }) => servers, effective: () => "appended", entries: () => 1 },
  initial: {
    server: ({ everyone, parameters: { voters, effective } }) =>
      setsOf(Math.min(voters, everyone.length), everyone).map((founders) =>
        become({
          ...following,
          term: 0,
          votedFor: null,
          ...NO_ENTRIES,
          configs: [{ index: 0, voters: new Set(founders), outgoing: empty }],
          commit: 0,
          synced: 0,
          agreed: 0,
          executed: 0,
          applied: effective === "applied" ? 0 : null,
        }),
      ),
  },
  initially: within(founding, ({ server }) => server.every((peer) => equal(peer, server[0]))),
  rules: { server },
  obsolete: {
    server: {
      RequestVote: isStale,
      Vote: isObsoleteVote,
      AppendEntries: isStale,
      Heartbeat: isStale,
      InstallSnapshot: isStale,
      Appended: (node, { from, term, index }) =>
        term < node.term ||
        (term === node.term &&
          node.phase !== "candidate" &&
          (node.phase !== "leader" || index <= (node.match.get(from) ?? 0))),
    },
  },
  history: {
    initial: {
      elected: [],
      committed: NO_ENTRIES,
      committedIn: [],
      executed: NONE_EXECUTED,
      hasInstalled: false,
    },
    record: {
      server: (history, event, { tag, before, after }) => {
        if ("command" in event) {
          const executed = withExecution(history.executed, event.index, event.command);
          return executed === history.executed ? history : { ...history, executed };
        }
        if (tag === "Lead") return withElection(history, after.term);
        const installs = tag === "InstallSnapshot" && after.snapshot.index > before.snapshot.index;
        return withCommit(installs ? { ...history, hasInstalled: true } : history, after);
      },
    },
  },
  properties: {
    /** At most one leader is ever elected in a term. */
    "election-safety": always(elections, ({ history }) => isDistinct(history)),
    /** If two logs have an entry with the same index and term, they are identical up to it. */
    "log-matching": always(logs, ({ server, history }) => beginAlike([history, ...server])),
    /** A committed entry is in the logs of the leaders of all later terms. */
    "leader-completeness": always(leaders, ({ server, history: { committed, committedIn } }) =>
      server.every((leader) => {
        if (leader === null) return true;
        const since = committedIn[countWhile(committedIn, ({ term }) => term < leader.term)];
        return hasCommitted(leader, committed, since ? since.index - 1 : committed.last);
      }),
    ),
    /** No two servers ever commit different entries at the same index. */
    "state-machine-safety": always(commits, ({ server, history }) =>
      server.every((log) => hasCommitted(log, history, Math.min(log.commit, history.last))),
    ),
    /** No two servers execute different commands at the same index. Only a log can violate it. */
    "same-commands": always(conflicts, ({ history }) => history === null),
    commits: sometimes(commits, ({ history }) => history.last > 0),
    "elects-again": sometimes(elections, ({ history }) => history.length > 1),
    /** A server replaces its log with a leader's snapshot. */
    "installs-a-snapshot": sometimes(installs, ({ history }) => history),
    /** A change of voters without joint consensus is committed and in effect. */
    "changes-members": sometimes(changes, ({ server }) => server.includes("directly")),
    "leaves-joint-consensus": sometimes(changes, ({ server }) => server.includes("jointly")),
  },
  scenarios: {
    /** Leaders send whatever the guards allow, any number of times. */
    "two-terms": {
      ...three,
      ...reaching("commits", "elects-again"),
      reduce: true,
      limits: { ...plain, Campaign: 2, Append: 1 },
      expect: holds(2_800),
    },
    "pre-votes": {
      ...duplicating,
      ...reaching(),
      parameters: { servers: 2 },
      limits: {
        ...plain,
        PreCampaign: 1,
        StepDown: 1,
        Notify: 1,
        Campaign: 1,
        Append: 0,
        Replicate: 0,
      },
      expect: holds(2_515),
    },
    restarts: {
      ...three,
      ...restarting,
      ...reaching("elects-again"),
      limits: { ...plain, Campaign: 2, Append: 0, Replicate: 0 },
      expect: holds(626),
    },
    /** A leader replicates an entry before its own fsync, and a server may then lose it. */
    "lost-writes": {
      ...oneEntry,
      ...restarting,
      ...reaching("commits", "elects-again"),
      limits: { ...once, Campaign: 2, Append: 1 },
      expect: holds(8_694),
    },
    heartbeats: {
      ...oneEntry,
      ...reaching("commits", "elects-again"),
      limits: { ...once, Campaign: 2, Append: 2, Sync: 2, Beat: 1 },
      expect: holds(5_871),
    },
    snapshots: {
      ...oneEntry,
      ...reaching("commits", "elects-again", "installs-a-snapshot"),
      limits: { ...once, Campaign: 2, Append: 1, SendSnapshot: 1, Compact: 1 },
      expect: holds(1_522),
    },
    /** State machines execute an entry, or load a snapshot of it. */
    execution: {
      ...duplicating,
      ...reaching("commits"),
      parameters: { servers: 2 },
      within: uncontested(1),
      limits: { ...once, Campaign: 1, Append: 1, Beat: 1, Execute: 2, LoadSnapshot: 1 },
      expect: holds(62),
    },
    /** A leader commits an entry, and then proposes any set of voters. */
    membership: {
      ...twoEntries,
      ...reaching("commits", "elects-again"),
      limits: { ...once, Campaign: 2, Append: 1, Reconfigure: 1 },
      expect: holds(1_912),
    },
    /** Two changes that take effect when applied, directly or through joint consensus. */
    "joint-consensus": {
      ...reaching("commits", "changes-members", "leaves-joint-consensus"),
      ...growing,
      limits: { ...once, Campaign: 1, Append: 0, Reconfigure: 2 },
      expect: holds(18_080),
    },
    "four-terms": {
      ...oneEntry,
      ...reaching("commits", "elects-again"),
      nightly: true,
      limits: { ...once, Campaign: 4, Append: 2, Sync: 2 },
      expect: holds(37_631),
    },
    /** A snapshot may arrive after later entries. */
    "late-snapshots": {
      ...twoEntries,
      ...reaching("commits", "elects-again", "installs-a-snapshot"),
      nightly: true,
      limits: { ...once, Campaign: 2, Append: 2, SendSnapshot: 1, Compact: 1 },
      expect: holds(10_925),
    },
    /** A server restarts with an earlier configuration in effect. */
    "lost-configurations": {
      ...restarting,
      ...reaching("commits", "elects-again", "changes-members", "leaves-joint-consensus"),
      ...growing,
      nightly: true,
      within: afterReplacement,
      limits: { ...once, Campaign: 3, Append: 0, Reconfigure: 2, Beat: 1 },
      expect: holds(89_742),
    },
    /** Like `membership`, with enough messages to commit the change. */
    "completed-change": {
      ...twoEntries,
      ...reaching("commits", "elects-again", "changes-members"),
      nightly: true,
      limits: { ...plain, Campaign: 2, Append: 1, Reconfigure: 1, Replicate: 2, Acknowledge: 2 },
      expect: holds(148_904),
    },
  },
  bugs: {
    "forgets-its-vote": {
      breaks: "election-safety",
      in: "restarts",
      length: 10,
      durable: { server: DURABLE.filter((field) => field !== "votedFor") },
    },
    "counts-itself-before-fsync": {
      breaks: "leader-completeness",
      in: "lost-writes",
      length: 18,
      rules: { server: { Commit: pretending(server.Commit, allSynced) } },
    },
    "acknowledges-before-fsync": {
      breaks: "leader-completeness",
      in: "lost-writes",
      length: 18,
      rules: { server: { Acknowledge: pretending(server.Acknowledge, allSynced) } },
    },
    /** A heartbeat tells a follower to commit an index at which it has another leader's entry. */
    "commits-by-heartbeat": {
      breaks: "state-machine-safety",
      in: "heartbeats",
      length: 14,
      rules: { server: { Beat: ignoresMatch } },
    },
    /** Removes two of three voters in one step, so the old and new majorities are disjoint. */
    "changes-two-at-once": {
      breaks: "leader-completeness",
      in: "membership",
      length: 19,
      rules: { server: { Reconfigure: skipsJointConsensus } },
    },
    /** Figure 8 of the Raft paper: commits an entry of an earlier term by counting replicas. */
    "figure-8": {
      nightly: true,
      breaks: "leader-completeness",
      in: "four-terms",
      length: 27,
      rules: { server: { Commit: commitsOlderTerms } },
    },
    /** A snapshot replaces the whole log, with the acknowledged entries that follow it. */
    "discards-its-log": {
      nightly: true,
      breaks: "leader-completeness",
      in: "late-snapshots",
      length: 19,
      rules: { server: { InstallSnapshot: discardsLog } },
    },
    /** Is elected with a configuration that is two changes behind its log. */
    "leads-two-changes-behind": {
      nightly: true,
      breaks: "election-safety",
      in: "lost-configurations",
      length: 24,
      rules: { server: { Lead: ignoresLaterConfigs } },
    },
  },
});

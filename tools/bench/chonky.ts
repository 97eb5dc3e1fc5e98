/**
 * ChonkyBFT, the consensus of ZKsync: n = 5f + 1, one round of votes, and reproposals. Its timeout
 * certificates allow far too many messages to list, which makes it the benchmark of bulk runs.
 */
import {
  add,
  always,
  atLeast,
  become,
  certificate,
  consistent,
  contentsOf,
  empty,
  equal,
  facts,
  hasVoted,
  int,
  leaderOf,
  list,
  mixedCertificate,
  NodeId,
  Schema as S,
  signed,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";

const View = int(0, "views");
const Height = int(0, "blocks - 1");
const Hash = S.Literal("a", "b");
const Ballot = S.Struct({ view: View, height: Height, hash: Hash });
const CommitVote = signed(Ballot.fields);
const CommitQC = certificate(CommitVote, "quorum");
const TimeoutVote = signed({ view: View, highVote: S.NullOr(Ballot), highView: S.NullOr(View) });
const TimeoutQC = S.Struct({
  votes: mixedCertificate(TimeoutVote, "quorum"),
  highQC: S.NullOr(CommitQC),
});
const Justification = S.Union(
  S.Struct({ kind: S.Literal("commit"), qc: CommitQC }),
  S.Struct({ kind: S.Literal("timeout"), qc: TimeoutQC }),
);
const Replica = S.Struct({
  view: int(0, "views + 1"),
  phase: S.Literal("prepare", "commit", "timeout"),
  proposed: S.Boolean,
  highVote: S.NullOr(Ballot),
  highCommit: S.NullOr(CommitQC),
  highTimeout: S.NullOr(TimeoutQC),
  cached: S.ReadonlySet(S.Struct({ height: Height, hash: Hash })),
  chain: list(CommitQC, "blocks"),
  commits: S.ReadonlySet(CommitVote),
  timeouts: S.ReadonlySet(TimeoutVote),
  /** The commit certificates that came with stored timeout votes. */
  shown: S.ReadonlySet(CommitQC),
});
type Replica = typeof Replica.Type;
type Ballot = typeof Ballot.Type;
type TimeoutQC = typeof TimeoutQC.Type;
type Justification = typeof Justification.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(1, 7),
    traitors: int(0, 3),
    quorum: int(1, 7),
    subquorum: int(1, 7),
    views: int(1, 6),
    blocks: int(1, 2),
    countsViews: S.Boolean,
    checksRepeat: S.Boolean,
  }),
  roles: {
    replica: {
      ordered: "replicas lead in turn",
      state: Replica,
      requests: { Propose: { hash: Hash } },
      timers: { Expire: {} },
      receives: {
        Proposal: { block: S.NullOr(Hash), justification: Justification },
        Commit: { vote: CommitVote },
        Timeout: { vote: TimeoutVote, highQC: S.NullOr(CommitQC) },
        NewView: { justification: Justification },
        Block: { qc: CommitQC },
      },
    },
  },
});

const timedOutView = (qc: TimeoutQC) => [...qc.votes][0]!.view;
const viewAfter = (why: Justification) =>
  (why.kind === "commit" ? why.qc.view : timedOutView(why.qc)) + 1;

function isValid(why: Justification): boolean {
  if (why.kind === "commit") return true;
  const votes = [...why.qc.votes];
  if (votes.some(({ view }) => view !== timedOutView(why.qc))) return false;
  return Math.max(...votes.map(({ highView }) => highView ?? -1)) === (why.qc.highQC?.view ?? -1);
}

type Counting = { subquorum: number; countsViews: boolean };
/** The block that a subquorum has voted for last, if there is exactly one. */
function highVoteOf(qc: TimeoutQC, { subquorum, countsViews }: Counting) {
  const blocks = [...qc.votes].flatMap(({ highVote }) =>
    highVote === null ? [] : [{ ...highVote, view: countsViews ? highVote.view : 0 }],
  );
  const strong = [...new Set(blocks)].filter(
    (block) => blocks.filter((other) => equal(other, block)).length >= subquorum,
  );
  return strong.length === 1 ? strong[0]! : null;
}

/** The height of the next proposal, and the hash that it must repeat, if any. */
function implied(
  why: Justification,
  counting: Counting,
): { height: number; hash: "a" | "b" | null } {
  if (why.kind === "commit") return { height: why.qc.height + 1, hash: null };
  const vote = highVoteOf(why.qc, counting);
  const done = why.qc.highQC?.height ?? -1;
  return vote !== null && vote.height > done ? vote : { height: done + 1, hash: null };
}

function withCommit(node: Replica, qc: Ballot | null): Replica {
  if (qc === null) return node;
  const highCommit =
    node.highCommit !== null && node.highCommit.view >= qc.view ? node.highCommit : qc;
  const finalises =
    node.chain.length === qc.height && node.cached.has({ height: qc.height, hash: qc.hash });
  return { ...node, highCommit, chain: finalises ? [...node.chain, qc] : node.chain };
}

function withJustification(node: Replica, why: Justification): Replica {
  if (why.kind === "commit") return withCommit(node, why.qc);
  const newer = node.highTimeout === null || timedOutView(why.qc) > timedOutView(node.highTimeout);
  return { ...withCommit(node, why.qc.highQC), highTimeout: newer ? why.qc : node.highTimeout };
}

function justify({ highCommit, highTimeout }: Replica): Justification | null {
  if (highCommit !== null && (highTimeout === null || highCommit.view >= timedOutView(highTimeout)))
    return { kind: "commit", qc: highCommit };
  return highTimeout === null ? null : { kind: "timeout", qc: highTimeout };
}

const enter = (node: Replica, view: number): Replica => ({
  ...node,
  view,
  phase: "prepare",
  proposed: false,
  commits: new Set([...node.commits].filter((vote) => vote.view >= view)),
  timeouts: new Set([...node.timeouts].filter((vote) => vote.view >= view)),
});

type Context = { peers: readonly (typeof NodeId.Type)[] };
/** A replica that has finalised a block gossips it. */
const gossip = (before: Replica, after: Replica, { peers }: Context) =>
  after.chain.slice(before.chain.length).map((qc) => to(peers, "Block", { qc }));

function startView(before: Replica, node: Replica, view: number, context: Context) {
  const next = enter(node, view);
  return become(
    next,
    to(context.peers, "NewView", { justification: justify(next)! }),
    ...gossip(before, next, context),
  );
}

const replica = rules.replica({
  Expire: (node, _, { self, nodes, peers, parameters }) => {
    if (node.view > parameters.views || node.phase === "timeout") return null;
    const vote = {
      view: node.view,
      highVote: node.highVote,
      highView: node.highCommit?.view ?? null,
      by: self,
    };
    const justification = justify(node);
    const resent = justification === null ? [] : [to(peers, "NewView", { justification })];
    return become(
      { ...node, phase: "timeout" },
      to(nodes.replica, "Timeout", { vote, highQC: node.highCommit }),
      ...resent,
    );
  },
  Propose: (node, { hash }, { self, nodes, parameters }) => {
    if (
      node.view === 0 ||
      node.view > parameters.views ||
      node.proposed ||
      self !== leaderOf(node.view, nodes.replica)
    )
      return null;
    const justification = justify(node)!;
    const next = implied(justification, parameters);
    if (next.height !== node.chain.length || next.height >= parameters.blocks) return null;
    return become(
      { ...node, proposed: true },
      to(nodes.replica, "Proposal", { block: next.hash === null ? hash : null, justification }),
    );
  },
  Proposal: (node, { from, block, justification }, context) => {
    const { self, nodes, parameters } = context;
    if (!isValid(justification)) return null;
    const view = viewAfter(justification);
    if (
      view < node.view ||
      (view === node.view && node.phase !== "prepare") ||
      view > parameters.views
    )
      return null;
    if (from !== leaderOf(view, nodes.replica)) return null;
    const { height, hash: repeated } = implied(justification, parameters);
    if (height !== node.chain.length || height >= parameters.blocks) return null;
    if (block === null ? repeated === null : repeated !== null && parameters.checksRepeat)
      return null;
    const hash = (block ?? repeated)!;
    const cached = block === null ? node.cached : add(node.cached, { height, hash });
    const highVote = { view, height, hash };
    const next = withJustification(
      { ...(view > node.view ? enter(node, view) : node), phase: "commit", highVote, cached },
      justification,
    );
    return become(
      next,
      to(nodes.replica, "Commit", { vote: { ...highVote, by: self } }),
      ...gossip(node, next, context),
    );
  },
  Commit: (node, { vote }, context) => {
    const { view, height, hash, by } = vote;
    if (view < node.view || hasVoted(node.commits, by, (other) => other.view === view)) return null;
    const commits = add(node.commits, vote);
    if (!atLeast(context.parameters.quorum, commits, { view, height, hash }))
      return become({ ...node, commits });
    return startView(
      node,
      withCommit({ ...node, commits }, { view, height, hash }),
      view + 1,
      context,
    );
  },
  Timeout: (node, { vote, highQC }, context) => {
    const { view, by } = vote;
    if (view < node.view || vote.highView !== (highQC?.view ?? null)) return null;
    if (hasVoted(node.timeouts, by, (other) => other.view === view)) return null;
    const timeouts = add(node.timeouts, vote);
    const shown = highQC === null ? node.shown : add(node.shown, highQC);
    const these = new Set([...timeouts].filter((other) => other.view === view));
    if (these.size < context.parameters.quorum) return become({ ...node, timeouts, shown });
    const top = Math.max(...[...these].map(({ highView }) => highView ?? -1));
    const qc = {
      votes: contentsOf(these),
      highQC: [...shown].find((entry) => entry.view === top) ?? null,
    };
    return startView(
      node,
      withJustification({ ...node, timeouts, shown }, { kind: "timeout", qc }),
      view + 1,
      context,
    );
  },
  NewView: (node, { justification }, context) => {
    if (!isValid(justification) || viewAfter(justification) < node.view) return null;
    const next = withJustification(node, justification);
    if (viewAfter(justification) === node.view) return become(next, ...gossip(node, next, context));
    return startView(node, next, viewAfter(justification), context);
  },
  Block: (node, { qc }) =>
    qc.height === node.chain.length ? become({ ...node, chain: [...node.chain, qc] }) : null,
});

const chains = observe({ replica: ({ chain }) => chain.map(({ hash }) => hash) });
const certified = facts(
  Ballot,
  observe({ replica: ({ highCommit }) => (highCommit === null ? [] : [highCommit]) }),
);
const votesCast = facts(
  S.Struct({ by: NodeId, ...Ballot.fields }),
  observe({
    replica: ({ highVote }, { self }) => (highVote === null ? [] : [{ by: self, ...highVote }]),
  }),
);
const justified = observe({
  replica: (node) => node.view === 0 || viewAfter(justify(node)!) >= node.view,
});

const six = { nodes: 6, quorum: 5, subquorum: 3, countsViews: false, checksRepeat: true };
export const chonky = model({
  name: "chonky",
  source: "the informal specification in matter-labs/era-consensus",
  population: ({ nodes }) => ({ replica: nodes }),
  traitors: "traitors",
  countsInCertificates: true,
  initial: {
    replica: () => [
      become({
        view: 0,
        phase: "prepare",
        proposed: false,
        highVote: null,
        highCommit: null,
        highTimeout: null,
        cached: empty,
        chain: [],
        commits: empty,
        timeouts: empty,
        shown: empty,
      }),
    ],
  },
  rules: { replica },
  properties: {
    agreement: always(chains, ({ replica }) =>
      replica.every((first) =>
        replica.every((other) => first.every((hash, at) => (other[at] ?? hash) === hash)),
      ),
    ),
    "no-rogue-block": consistent(certified, {
      conflict: (one, other) => one.height === other.height && one.hash !== other.hash,
    }),
    "votes-once": consistent(votesCast, {
      conflict: (one, other) => one.by === other.by && one.view === other.view,
    }),
    "views-justified": always(justified, ({ replica }) => replica.every(Boolean)),
    finalises: sometimes(chains, ({ replica }) => replica.some((chain) => chain.length > 0)),
  },
  scenarios: {
    loyal: { parameters: { ...six, traitors: 0, views: 3, blocks: 1 } },
    traitor: { parameters: { ...six, traitors: 1, views: 5, blocks: 2 } },
  },
  bugs: {
    /** Votes for one block in different views are counted apart, so a reproposal splits the subquorum. */
    "counts-by-view": { breaks: "agreement", in: "loyal", parameters: { countsViews: true } },
    "two-traitors": {
      breaks: "agreement",
      in: "traitor",
      parameters: { traitors: 2, views: 3, blocks: 1 },
    },
    "large-subquorum": { breaks: "agreement", in: "traitor", parameters: { subquorum: 4 } },
    /** A replica accepts a new block although the justification demands a reproposal. */
    "skips-reproposal": { breaks: "agreement", in: "traitor", parameters: { checksRepeat: false } },
  },
});

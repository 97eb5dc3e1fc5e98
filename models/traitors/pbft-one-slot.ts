/**
 * PBFT for one slot: replicas agree on one request, even if fewer than a third of them are
 * Byzantine. The primary proposes a request, and the replicas vote on it twice, to prepare it and
 * to commit it. If they time out, the next primary takes over in a new view. It must show what a
 * quorum has prepared, and propose that again, since a replica may have executed it.
 *
 * Source    Castro & Liskov, "Practical Byzantine Fault Tolerance" (1999), sections 4.2 and 4.4.
 * Network   delivers every message of a loyal replica, in any order and any number of times, over
 *           authenticated channels. A message that is early waits. Timers may fire at any time.
 * Left out  Clients, further slots, checkpoints and the window, which the model `pbft` has. A
 *           pre-prepare is signed as the primary's prepare, so that one type of certificate holds
 *           all signatures. A replica enters a view only after its own timeout. If nothing is
 *           prepared, the new-view message already proposes a new request.
 */
import {
  add,
  always,
  atLeast,
  atQuiescence,
  become,
  certificate,
  cite,
  contentsOf,
  empty,
  hasVoted,
  highest,
  int,
  leaderOf,
  mixedCertificate,
  NodeId,
  Schema as S,
  type Send,
  signed,
  sometimes,
  vocabulary,
  within,
} from "../language/protocol.ts";

const View = int(0, "views - 1");
const Request = S.Literal("a", "b");

/** A signed vote for a request in a view. */
const Prepare = signed({ view: View, request: Request });
type Prepare = typeof Prepare.Type;
/** A prepared certificate: a quorum has signed the same prepare. Nobody can forge one. */
const Prepared = certificate(Prepare, "quorum");
/** A signed vote for a new view, with the voter's latest certificate. */
const ViewChange = signed({ view: View, prepared: S.NullOr(Prepared) });
/** The view-change votes of a quorum. Nobody can forge these either. */
const Changes = mixedCertificate(ViewChange, "quorum");

const Replica = S.Struct({
  view: View,
  phase: S.Literal("waiting", "preparing", "committing"),
  /** The request that this replica has accepted in this view. */
  accepted: S.NullOr(Request),
  /** Its latest certificate, which it keeps from view to view. */
  prepared: S.NullOr(Prepared),
  executed: S.NullOr(Request),
  /** The votes that it is collecting. */
  prepares: S.ReadonlySet(Prepare),
  commits: S.ReadonlySet(NodeId),
  changes: S.ReadonlySet(ViewChange),
});
type Replica = typeof Replica.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(3, 32),
    traitors: int(0, "nodes"),
    views: int(1, 16),
    quorum: int(2, "nodes"),
  }),
  roles: {
    replica: {
      state: Replica,
      ordered: "replicas are primary in turn",
      requests: { Request: {} },
      timers: { Timeout: {} },
      receives: {
        PrePrepare: { proposal: Prepare },
        Prepare: { vote: Prepare },
        Commit: { view: View, request: Request },
        ViewChange: { vote: ViewChange },
        NewView: { proposal: Prepare, changes: Changes },
      },
    },
  },
});

type Rules = ReturnType<typeof rules.replica>;
type Context = Parameters<Rules["Request"]>[2];

/** What a replica resets in each view. */
const fresh = {
  phase: "waiting",
  accepted: null,
  prepares: empty,
  commits: empty,
  changes: empty,
} as const;

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const primaryOf = (view: number, { nodes }: Context) => leaderOf(view, nodes.replica);

/** The primary accepts its own proposal, and sends it. */
const propose = (node: Replica, proposal: Prepare, send: Send) => {
  const prepares = add(empty, proposal);
  return become(
    { ...node, ...fresh, phase: "preparing", accepted: proposal.request, prepares },
    send,
  );
};

/** A backup accepts a proposal, and broadcasts its prepare. */
const accept = (node: Replica, proposal: Prepare, context: Context) => {
  // A traitor can replay a signed vote as a proposal of another view. To accept that would use
  // up the vote in this view, and prevent progress.
  if (proposal.view !== node.view || proposal.request === node.accepted) return null;
  // Only the primary proposes, or a faulty backup could use up a replica's vote, and prevent progress.
  if (proposal.by !== primaryOf(node.view, context)) return null;
  // A faulty primary may propose two requests. If replicas voted for both, both could be executed.
  if (node.accepted !== null) return null;

  const vote = { ...proposal, by: context.self };
  const prepares = add(empty, proposal);
  const next: Replica = { ...node, ...fresh, phase: "preparing", accepted: vote.request, prepares };
  return countPrepare(next, vote, context, to(context.peers, "Prepare", { vote }));
};

/** With prepares from a quorum, a replica has a certificate, and broadcasts its commit. */
const countPrepare = (node: Replica, vote: Prepare, context: Context, ...sends: Send[]) => {
  const order = { view: vote.view, request: vote.request };
  const prepares = add(node.prepares, vote);
  const isPrepared = atLeast(context.parameters.quorum, prepares, order);
  const next = { ...node, prepares, prepared: isPrepared ? order : node.prepared };
  // Without a certificate, a commit leaves no proof, and the next view may execute another request.
  if (!isPrepared) return become(next, ...sends);

  const commits = add(empty, context.self);
  const commit = to(context.peers, "Commit", order);
  return become({ ...next, phase: "committing", prepares: empty, commits }, ...sends, commit);
};

/**
 * The request of the latest certificate among view-change votes, or null if they have none. If a
 * request is executed, a quorum has certificates for it, and no later view prepares another.
 */
const latestOf = (changes: typeof Changes.Type) =>
  highest(
    changes,
    ({ prepared }) => prepared,
    ({ view }) => view,
  )?.request ?? null;

const replica = rules.replica({
  // A client asks the first primary for the request a.
  Request: cite("4.2", (node, _, context) => {
    if (node.view > 0 || node.accepted !== null || context.self !== primaryOf(0, context))
      return null;
    const proposal: Prepare = { view: 0, request: "a", by: context.self };
    return propose(node, proposal, to(context.peers, "PrePrepare", { proposal }));
  }),
  PrePrepare: cite("4.2", (node, { proposal }, context) => {
    // A later view begins with `NewView`, or a faulty primary could replace an executed request.
    if (proposal.view > 0) return null;
    return accept(node, proposal, context);
  }),
  Prepare: cite("4.2", (node, { vote }, context) => {
    if (node.phase !== "preparing" || hasVoted(node.prepares, vote.by)) return null;
    if (vote.view !== node.view || vote.request !== node.accepted) return null;
    return countPrepare(node, vote, context);
  }),
  Commit: cite("4.2", (node, { from, view, request }, { parameters }) => {
    if (node.phase !== "committing" || node.executed !== null || node.commits.has(from))
      return null;
    // A commit counts only for its own view and request, or it could get another request executed.
    if (view !== node.view || request !== node.accepted) return null;
    const commits = add(node.commits, from);
    // Until a quorum has certificates, the next view may see none, and execute another request.
    if (!atLeast(parameters.quorum, commits)) return become({ ...node, commits });
    return become({ ...node, executed: node.accepted, commits: empty });
  }),

  // The view change: a replica leaves its view for good, and shows its certificate to the next.
  Timeout: cite("4.4", (node, _, { self, peers, parameters }) => {
    const view = node.view + 1;
    if (view === parameters.views) return null;
    const vote = { view, prepared: node.prepared, by: self };
    // A replica counts its own vote, since it sends that vote only to its peers.
    const next = { ...node, ...fresh, view, changes: add(empty, vote) };
    return become(next, to(peers, "ViewChange", { vote }));
  }),
  // With a quorum of votes, the new primary proposes their latest request, or else the request b.
  ViewChange: cite("4.4", (node, { vote }, context) => {
    const { self, peers, parameters } = context;
    if (vote.view !== node.view || node.view === 0 || hasVoted(node.changes, vote.by)) return null;
    // Only the primary opens a view, or backups vote for their own proposals and prevent progress.
    if (self !== primaryOf(node.view, context)) return null;
    // The primary opens its view once, or later votes could get a second request executed.
    if (node.phase !== "waiting") return null;

    const votes = add(node.changes, vote);
    if (atLeast(parameters.quorum, votes)) {
      const changes = contentsOf(votes);
      const proposal: Prepare = { view: node.view, request: latestOf(changes) ?? "b", by: self };
      return propose(node, proposal, to(peers, "NewView", { proposal, changes }));
    }
    return become({ ...node, changes: votes });
  }),
  NewView: cite("4.4", (node, { proposal, changes }, context) => {
    // Votes for an earlier view lack the later certificates, and so could hide an executed request.
    if (atLeast(1, changes, ({ view }) => view !== proposal.view)) return null;
    const latest = latestOf(changes);
    // The latest prepared request may be executed, so a faulty primary must not replace it.
    if (latest !== null && proposal.request !== latest) return null;
    return accept(node, proposal, context);
  }),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const executed = observe({ replica: ({ executed }) => executed });
const outcome = observe({
  replica: ({ executed }, context) => ({
    executed,
    isLastPrimary: context.self === leaderOf(context.parameters.views - 1, context.nodes.replica),
  }),
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const forgetsItsCertificate: Rules["Timeout"] = (node, _, { self, peers, parameters }) => {
  const view = node.view + 1;
  if (view === parameters.views) return null;
  const vote = { view, prepared: null, by: self };
  const next = { ...node, ...fresh, view, prepared: null, changes: add(empty, vote) };
  return become(next, to(peers, "ViewChange", { vote }));
};

export default model({
  name: "pbft-one-slot",
  source: "Castro & Liskov 1999",
  population: ({ nodes }) => ({ replica: nodes }),
  traitors: "traitors",
  // This is 2t + 1 of 3t + 1 replicas. Two such quorums share a loyal replica.
  thresholds: { quorum: "n - t" },
  initial: { replica: () => [become({ ...fresh, view: 0, prepared: null, executed: null })] },
  rules: { replica },
  properties: {
    /** No two loyal replicas execute different requests. */
    agreement: always(executed, ({ replica }) => !(replica.includes("a") && replica.includes("b"))),
    /** If the last view's primary is loyal, all loyal replicas execute a request in the end. */
    progress: atQuiescence(
      outcome,
      ({ replica }) =>
        !replica.some((peer) => peer.isLastPrimary) ||
        replica.every((peer) => peer.executed !== null),
    ),
    "all-execute": sometimes(executed, ({ replica }) => !replica.includes(null)),
  },
  scenarios: {
    /** The normal case. The traitor may be the primary or a backup. */
    "one-view": {
      parameters: { nodes: 4, traitors: 1, views: 1 },
      network: "set",
      expect: { verdict: "holds-within-bounds", states: 1_525 },
    },
    /** One view change, after which the traitor is the primary. */
    "faulty-new-primary": {
      parameters: { nodes: 4, traitors: 1, views: 2 },
      network: "set",
      within: within(outcome, ({ replica }) => !replica.some((peer) => peer.isLastPrimary)),
      expect: { verdict: "holds-within-bounds", states: 16_360 },
    },
    /** Delays alone make a view change dangerous, so three loyal replicas show many of its bugs. */
    "no-traitor": {
      parameters: { nodes: 3, traitors: 0, views: 2, quorum: 2 },
      network: "set",
      expect: { verdict: "holds-within-bounds", states: 957 },
    },
    /** After two view changes, the votes may have certificates for different requests. */
    "three-views": {
      parameters: { nodes: 3, traitors: 0, views: 3, quorum: 2 },
      network: "set",
      expect: { verdict: "holds-within-bounds", states: 18_317 },
    },
    /** One view change. The traitor may be the old primary, the new one, or a backup. */
    "two-views": {
      parameters: { nodes: 4, traitors: 1, views: 2 },
      network: "set",
      expect: { verdict: "holds-within-bounds", states: 126_293 },
    },
    /** Two view changes with a traitor, which are too many to search. */
    "three-views-by-lemmas": {
      parameters: { nodes: 4, traitors: 1, views: 3 },
      network: "set",
      method: "lemmas",
      skip: ["progress"],
    },
    /** Among three replicas, two quorums may share only the traitor. */
    "three-replicas": {
      parameters: { nodes: 3, traitors: 1, views: 1 },
      network: "set",
      expect: { verdict: "violated", property: "agreement", length: 4 },
    },
  },
  bugs: {
    /** Two quorums of t + 1 replicas need not share a loyal one. */
    "quorums-too-small": {
      breaks: "agreement",
      in: "one-view",
      length: 4,
      parameters: { quorum: 2 },
    },
    /** A replica drops its certificate with the rest of the old view, so the new view sees none. */
    "forgets-its-certificate": {
      breaks: "agreement",
      in: "no-traitor",
      length: 10,
      rules: { replica: { Timeout: forgetsItsCertificate } },
    },
    /** A backup accepts the new primary's proposal without checking the view-change votes. */
    "trusts-the-new-primary": {
      breaks: "agreement",
      in: "faulty-new-primary",
      length: 15,
      rules: {
        replica: { NewView: (node, { proposal }, context) => accept(node, proposal, context) },
      },
    },
  },
});

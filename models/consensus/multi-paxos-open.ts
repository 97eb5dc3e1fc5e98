/**
 * Multi-Paxos with its policy left open: each campaign, proposal and snapshot is a step with a
 * guard, which a server may take at any time. It admits any timeouts, batching and catch-up, and so
 * explains the traces of `strategos cluster multi-paxos`.
 *
 * Source    Lamport, "Paxos Made Simple" (2001), sections 2.2, 2.3 and 3. Snapshots are from
 *           Chandra, Griesemer & Redstone, "Paxos Made Live" (2007), section 5.5, cited as "Live".
 * Network   may lose, duplicate and reorder messages, which also covers retransmission. Servers
 *           crash and restart. A leader's own proposals and all snapshots reach the disk late.
 * Left out  Pre-votes, heartbeats and rejections, which only liveness needs. Reads. The contents of
 *           a snapshot. A value is a number, which stands for a batch of commands or a no-op.
 */
import {
  add,
  always,
  become,
  cite,
  empty,
  int,
  NodeId,
  put,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { holds } from "./shared/expected.ts";

const Ballot = int(1, "ballots");
const Slot = int(1, "slots");
/** The end of a prefix of the log. */
const End = int(0, "slots");
const Value = int(1, "values");
const Values = S.ReadonlyMap({ key: Slot, value: Value });
const Proposal = S.Struct({ ballot: Ballot, value: Value });
const Proposals = S.ReadonlyMap({ key: Slot, value: Proposal });

const Server = S.Struct({
  promised: int(0, "ballots"),
  /** The accepted proposals and the values known to be chosen, in the slots after the snapshot. */
  accepted: Proposals,
  chosen: Values,
  applied: End,
  /** The last slot of the snapshot in memory, and of one that is certainly on disk. */
  snapshot: End,
  saved: End,
  /** The slots between those two. They stay on disk until the snapshot has replaced them. */
  covered: S.Struct({ accepted: Proposals, chosen: Values }),
  /** The server's own proposals that have not reached its disk yet. A crash may lose any of them. */
  writing: Values,
  /** The servers that have promised this one's ballot, and their latest proposal for each slot. */
  promises: S.ReadonlySet(NodeId),
  found: Proposals,
  /** The lowest slot in which the server may still propose. */
  next: int(1, "slots + 1"),
  open: S.ReadonlyMap({
    key: Slot,
    value: S.Struct({ value: Value, votes: S.ReadonlySet(NodeId) }),
  }),
});
type Server = typeof Server.Type;

const entry = { slot: Slot, value: Value };

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    servers: int(1, 32),
    ballots: int(1, 3),
    slots: int(1, 3),
    values: int(1, 3),
  }),
  roles: {
    server: {
      state: Server,
      durable: ["promised", "accepted", "chosen", "snapshot", "saved", "covered", "writing"],
      receives: {
        Prepare: { ballot: Ballot, first: Slot },
        Promise: { ballot: Ballot, accepted: Proposals },
        Accept: { ballot: Ballot, ...entry },
        Accepted: { ballot: Ballot, slot: Slot },
        Chosen: entry,
        Snapshot: { slot: Slot },
      },
      timers: {
        Campaign: { ballot: Ballot, first: Slot },
        StepDown: { ballot: Ballot },
        Write: { slot: Slot },
        Choose: { slot: Slot },
        Apply: entry,
        SendChosen: entry,
        Compact: { slot: Slot },
        SendSnapshot: { slot: Slot },
        Save: { slot: Slot },
        Reload: { slot: End, last: End },
      },
      requests: { Propose: entry },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const none = new Map<number, never>();
const follower = { promises: empty, found: none, next: 1, open: none, writing: none } as const;

const only = <T>(slots: Iterable<readonly [number, T]>, isKept: (slot: number) => boolean) =>
  new Map([...slots].filter(([slot]) => isKept(slot)));

const promising = (node: Server, ballot: number): Server =>
  ballot > node.promised ? { ...node, ...follower, promised: ballot } : node;

const voting = (node: Server, slot: number, by: NodeId): Server => {
  const open = node.open.get(slot);
  if (open === undefined) return node;
  return { ...node, open: put(node.open, slot, { ...open, votes: add(open.votes, by) }) };
};

const learning = (node: Server, slot: number, value: number): Server =>
  slot <= node.snapshot || node.chosen.has(slot)
    ? node
    : { ...node, chosen: put(node.chosen, slot, value) };

/** Moves the snapshot forwards or back, and divides the slots that are not saved around it. */
const withSnapshot = (node: Server, snapshot: number): Server => {
  const part = (isKept: (slot: number) => boolean) => ({
    accepted: only([...node.covered.accepted, ...node.accepted], isKept),
    chosen: only([...node.covered.chosen, ...node.chosen], isKept),
  });
  const covered = part((slot) => slot > node.saved && slot <= snapshot);
  return { ...node, ...part((slot) => slot > snapshot), snapshot, covered };
};

const server = rules.server({
  Campaign: cite("2.2, phase 1 (a)", (node, { ballot, first }, { self, peers }) => {
    if (ballot <= node.promised || first <= node.snapshot) return null;
    const found = only(node.accepted, (slot) => slot >= first);
    return become(
      { ...promising(node, ballot), promises: add(empty, self), found, next: first },
      to(peers, "Prepare", { ballot, first }),
    );
  }),
  // An acceptor cannot report compacted slots, so a candidate that asks for one gets no promise.
  Prepare: cite("2.2, phase 1 (b)", (node, { from, ballot, first }) => {
    if (ballot <= node.promised || first <= node.snapshot) return null;
    const accepted = only(node.accepted, (slot) => slot >= first);
    return become(promising(node, ballot), to(from, "Promise", { ballot, accepted }));
  }),
  StepDown: cite("2.2", (node, { ballot }) =>
    ballot > node.promised ? become(promising(node, ballot)) : null,
  ),
  Promise: cite("3", (node, { from, ballot, accepted }, { everyone, quorum }) => {
    const { promises, found } = node;
    if (ballot !== node.promised || promises.size === 0 || quorum(promises, everyone)) return null;
    const later = [...accepted].filter(
      ([slot, one]) => one.ballot > (found.get(slot)?.ballot ?? 0),
    );
    return become({ ...node, promises: add(promises, from), found: new Map([...found, ...later]) });
  }),
  Propose: cite("2.2, phase 2 (a)", (node, { slot, value }, { peers, everyone, quorum }) => {
    if (!quorum(node.promises, everyone) || slot < node.next) return null;
    if ((node.found.get(slot)?.value ?? value) !== value) return null;
    const open = put(node.open, slot, { value, votes: empty });
    return become(
      { ...node, next: slot + 1, open, writing: put(node.writing, slot, value) },
      to(peers, "Accept", { ballot: node.promised, slot, value }),
    );
  }),
  // A leader writes in parallel with its followers, and only then counts its own vote.
  Write: cite("2.5", (node, { slot }, { self }) => {
    const value = node.writing.get(slot);
    if (value === undefined) return null;
    const accepted = put(node.accepted, slot, { ballot: node.promised, value });
    const written = { ...node, accepted, writing: only(node.writing, (other) => other !== slot) };
    const kept = slot > node.snapshot ? written : withSnapshot(written, node.snapshot);
    return become(voting(kept, slot, self));
  }),
  // A compacted slot needs no record: only the value that is chosen there can be chosen again.
  Accept: cite("2.2, phase 2 (b)", (node, { from, ballot, slot, value }) => {
    if (ballot < node.promised) return null;
    const isCompacted = slot <= node.snapshot;
    const accepted = isCompacted ? node.accepted : put(node.accepted, slot, { ballot, value });
    return become({ ...promising(node, ballot), accepted }, to(from, "Accepted", { ballot, slot }));
  }),
  Accepted: cite("2.3", (node, { from, ballot, slot }) =>
    ballot === node.promised && node.open.has(slot) ? become(voting(node, slot, from)) : null,
  ),
  Choose: cite("2.3", (node, { slot }, { peers, everyone, quorum }) => {
    const proposal = node.open.get(slot);
    if (proposal === undefined || !quorum(proposal.votes, everyone)) return null;
    const [{ value }, open] = [proposal, only(node.open, (other) => other !== slot)];
    return become({ ...learning(node, slot, value), open }, to(peers, "Chosen", { slot, value }));
  }),
  SendChosen: cite("3", (node, { slot, value }, { peers }) =>
    (node.chosen.get(slot) ?? node.covered.chosen.get(slot)) === value
      ? become(node, to(peers, "Chosen", { slot, value }))
      : null,
  ),
  Chosen: cite("2.3", (node, { slot, value }) => become(learning(node, slot, value))),
  Apply: cite("3", (node, { slot, value }) =>
    slot === node.applied + 1 && node.chosen.get(slot) === value
      ? become({ ...node, applied: slot })
      : null,
  ),
  Compact: cite("Live, 5.5", (node, { slot }) =>
    slot > node.snapshot && slot <= node.applied ? become(withSnapshot(node, slot)) : null,
  ),
  SendSnapshot: cite("Live, 5.5", (node, { slot }, { peers }) =>
    slot <= node.snapshot ? become(node, to(peers, "Snapshot", { slot })) : null,
  ),
  Snapshot: cite("Live, 5.5", (node, { slot }) =>
    slot > node.applied && slot > node.snapshot
      ? become({ ...withSnapshot(node, slot), applied: slot })
      : null,
  ),
  Save: cite("Live, 5.5", (node, { slot }) =>
    slot > node.saved && slot <= node.snapshot
      ? become(withSnapshot({ ...node, saved: slot }, node.snapshot))
      : null,
  ),
  // After a crash, a server has whichever snapshot reached its disk, and some chosen values.
  Reload: cite("Live, 5.5", (node, { slot, last }) => {
    if (node.applied > 0 || slot < node.saved || slot > node.snapshot) return null;
    const loaded = withSnapshot({ ...node, saved: slot }, slot);
    const chosen = only(loaded.chosen, (other) => other <= last);
    return become({ ...loaded, chosen, applied: slot, writing: none });
  }),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const chosen = observe({ server: (node) => [...node.chosen].toSorted(([a], [b]) => a - b) });
const leaders = observe({
  server: ({ promised, promises }, { everyone, quorum }) =>
    quorum(promises, everyone) ? promised : null,
});
const installed = observe({
  server: ({ snapshot, saved, covered }) => snapshot > saved + covered.chosen.size,
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const three = {
  parameters: { servers: 3, ballots: 2, slots: 1, values: 2 },
  network: "set",
  symmetric: true,
} as const;
/** Limits for two campaigns. `Apply` is what makes snapshots possible. */
const limits = { Campaign: 2, StepDown: 0, Apply: 0, SendChosen: 0, Save: 0, Reload: 0 };
const faults = { crash: 1, restart: 1 };

type Rules = typeof server;

const votesAtOnce: Rules["Propose"] = (node, event, context) => {
  const outcome = server.Propose(node, event, context);
  return outcome && become(voting(outcome.state, event.slot, context.self), ...outcome.sends);
};
const promisesCompactedSlots: Rules["Prepare"] = (node, event, context) => {
  const outcome = server.Prepare({ ...node, snapshot: 0 }, event, context);
  return outcome && become({ ...outcome.state, snapshot: node.snapshot }, ...outcome.sends);
};

export default model({
  name: "multi-paxos-open",
  source: "Lamport 2001; Chandra, Griesemer & Redstone 2007",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: () => {
      const log = { accepted: none, chosen: none };
      const ends = { applied: 0, snapshot: 0, saved: 0 };
      return [become({ ...follower, ...log, ...ends, promised: 0, covered: log })];
    },
  },
  rules: { server },
  obsolete: {
    server: {
      Prepare: ({ promised }, { ballot }) => ballot <= promised,
      Promise: ({ promised }, { ballot }) => ballot < promised,
      Accept: ({ promised }, { ballot }) => ballot < promised,
      Accepted: ({ promised }, { ballot }) => ballot < promised,
    },
  },
  properties: {
    /** No two servers learn different values for one slot. */
    agreement: always(chosen, ({ server }) => {
      const values = new Map(server.flat());
      return server.every((known) => known.every(([slot, value]) => values.get(slot) === value));
    }),
    /** No two servers lead in one ballot. */
    "one-leader": always(leaders, ({ server }) =>
      server.every((ballot, at) => ballot === null || server.indexOf(ballot) === at),
    ),
    "all-learn": sometimes(chosen, ({ server }) => server.every(({ length }) => length > 0)),
    /** A server skips a slot by installing another's snapshot. */
    installs: sometimes(installed, ({ server }) => server.includes(true)),
  },
  scenarios: {
    /** Two servers take every kind of step, and one may lose its snapshot in a crash. */
    "one-ballot": {
      ...three,
      parameters: { servers: 2, ballots: 1, slots: 1, values: 1 },
      faults,
      expect: holds(899),
    },
    "two-ballots": { ...three, limits, outOfReach: ["installs"], expect: holds(8_452) },
    restarts: {
      ...three,
      nightly: true,
      limits,
      faults,
      outOfReach: ["installs"],
      expect: holds(48_618),
    },
    snapshots: { ...three, nightly: true, limits: { ...limits, Apply: 1 }, expect: holds(195_298) },
  },
  bugs: {
    "ignores-earlier-proposals": {
      breaks: "agreement",
      in: "two-ballots",
      length: 16,
      rules: {
        server: {
          Propose: (node, event, context) =>
            server.Propose({ ...node, found: none }, event, context),
        },
      },
    },
    /** A leader counts its own vote while its proposal is still on the way to its disk. */
    "votes-before-it-writes": {
      breaks: "agreement",
      in: "two-ballots",
      length: 14,
      rules: { server: { Propose: votesAtOnce } },
    },
    /** A promise omits the slots that a snapshot covers, so a new leader takes them for free. */
    "promises-compacted-slots": {
      breaks: "agreement",
      in: "snapshots",
      nightly: true,
      length: 19,
      rules: { server: { Prepare: promisesCompactedSlots } },
    },
    "forgets-its-promise": {
      breaks: "one-leader",
      in: "restarts",
      length: 8,
      durable: { server: ["accepted", "chosen", "snapshot", "saved", "covered"] },
      obsolete: { server: {} },
    },
  },
});

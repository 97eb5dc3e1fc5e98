/**
 * Presumed abort for many transactions, with its policy left open: each decision is a step with a
 * guard, which a node may take at any time. One number, the floor, lets participants forget all
 * finished transactions. It explains the traces of `strategos cluster presumed-abort`.
 *
 * Source    Mohan, Lindsay & Obermarck, "Transaction Management in the R* Distributed Database
 *           Management System" (1986), cited as "R*". Cooperative termination is from Bernstein,
 *           Hadzilacos & Goodman, "Concurrency Control and Recovery in Database Systems" (1987),
 *           section 7.4.
 * Network   may lose, duplicate and reorder messages, which also covers retransmission, and a peer
 *           that passes on a commit or a floor. Nodes crash and restart.
 * Left out  No votes, timeouts and inquiries: they only prompt a node to send a decision, which it
 *           may do anyway. What the transactions do.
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

const Id = int(1, "transactions");
/** Every transaction below a floor has aborted, or all participants have logged its commit. */
const Floor = int(1, "transactions + 1");
const Ids = S.ReadonlySet(Id);
const Replies = S.ReadonlyMap({ key: Id, value: S.ReadonlySet(NodeId) });

const Coordinator = S.Struct({
  /** The lowest id that is unused. */
  next: Floor,
  /** The yes votes of each undecided transaction. */
  votes: Replies,
  /** The logged commits, each with its acknowledgements. */
  commits: Replies,
});

const Participant = S.Struct({
  floor: Floor,
  /** The transactions with a logged yes vote, but no decision. */
  inDoubt: Ids,
  /** The decisions from the floor on. */
  committed: Ids,
  aborted: Ids,
});
type Participant = typeof Participant.Type;

const id = { id: Id };

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ participants: int(1, 9), transactions: int(1, 3) }),
  roles: {
    coordinator: {
      state: Coordinator,
      durable: ["next", "commits"],
      receives: { Yes: id, Ack: id },
      timers: { Decide: id, GiveUp: id, Finish: { floor: Floor } },
      requests: { Begin: id },
    },
    participant: {
      state: Participant,
      durable: ["floor", "inDoubt", "committed", "aborted"],
      receives: { Prepare: id, Commit: id, Abort: id, Finished: { floor: Floor } },
      timers: { Refuse: id },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const none = new Map<number, never>();

const without = <T>(all: ReadonlyMap<number, T>, id: number): ReadonlyMap<number, T> =>
  new Map([...all].filter(([one]) => one !== id));

const coordinator = rules.coordinator({
  Begin: cite("R*", (node, { id }, { nodes }) =>
    id >= node.next
      ? become(
          { ...node, next: id + 1, votes: put(node.votes, id, empty) },
          to(nodes.participant, "Prepare", { id }),
        )
      : null,
  ),
  Yes: cite("R*", (node, { from, id }) => {
    const yes = node.votes.get(id);
    return yes === undefined
      ? null
      : become({ ...node, votes: put(node.votes, id, add(yes, from)) });
  }),
  Decide: cite("R*", (node, { id }, { nodes, quorum }) =>
    quorum(node.votes.get(id) ?? empty, nodes.participant)
      ? become(
          { ...node, votes: without(node.votes, id), commits: put(node.commits, id, empty) },
          to(nodes.participant, "Commit", { id }),
        )
      : null,
  ),
  // The presumption: a transaction without a commit record has aborted, even a forgotten commit.
  GiveUp: cite("R*, presumed abort", (node, { id }, { nodes }) => {
    if (node.commits.has(id)) return null;
    const [next, votes] = [Math.max(node.next, id + 1), without(node.votes, id)];
    return become({ ...node, next, votes }, to(nodes.participant, "Abort", { id }));
  }),
  Ack: cite("R*, presumed abort", (node, { from, id }, { nodes }) => {
    if (!node.commits.has(id)) return null;
    const acknowledged = add(node.commits.get(id)!, from);
    return acknowledged.size === nodes.participant.length
      ? become({ ...node, commits: without(node.commits, id) })
      : become({ ...node, commits: put(node.commits, id, acknowledged) });
  }),
  Finish: cite("R*, presumed abort", (node, { floor }, { nodes }) =>
    [...node.votes.keys(), ...node.commits.keys()].every((id) => id >= floor)
      ? become(
          { ...node, next: Math.max(node.next, floor) },
          to(nodes.participant, "Finished", { floor }),
        )
      : null,
  ),
});

const from = (floor: number, ids: Iterable<number>): ReadonlySet<number> =>
  new Set([...ids].filter((id) => id >= floor));

const deciding = (node: Participant, id: number, as: "committed" | "aborted"): Participant => ({
  ...node,
  inDoubt: new Set([...node.inDoubt].filter((other) => other !== id)),
  [as]: from(node.floor, add(node[as], id)),
});

const participant = rules.participant({
  // A participant need not log its floor, so it may vote on a finished transaction, to no effect.
  Prepare: cite("R*", (node, { id }, { nodes }) =>
    node.committed.has(id) || node.aborted.has(id)
      ? null
      : become({ ...node, inDoubt: add(node.inDoubt, id) }, to(nodes.coordinator, "Yes", { id })),
  ),
  Commit: cite("R*", (node, { id }, { nodes }) =>
    node.inDoubt.has(id) || node.committed.has(id) || id < node.floor
      ? become(deciding(node, id, "committed"), to(nodes.coordinator, "Ack", { id }))
      : null,
  ),
  Abort: cite("R*, presumed abort", (node, { id }) =>
    node.committed.has(id) ? null : become(deciding(node, id, "aborted")),
  ),
  // Below the floor nobody is in doubt about a commit, so whoever is in doubt may abort.
  Refuse: cite("7.4, cooperative termination", (node, { id }, { peers }) =>
    id < node.floor || !(node.inDoubt.has(id) || node.committed.has(id))
      ? become(deciding(node, id, "aborted"), to(peers, "Abort", { id }))
      : null,
  ),
  Finished: cite("R*, presumed abort", (node, { floor }) => {
    if (floor <= node.floor) return null;
    const [committed, aborted] = [from(floor, node.committed), from(floor, node.aborted)];
    return become({ ...node, floor, committed, aborted });
  }),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const logs = observe({
  coordinator: ({ commits }) => [...commits.keys()],
  participant: ({ floor, inDoubt, committed }) => ({
    floor,
    inDoubt: [...inDoubt],
    committed: [...committed],
  }),
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const two = { network: "set", symmetric: true } as const;
const holds = (states: number) => ({ verdict: "holds-within-bounds", states }) as const;
const faults = { crash: 1, restart: 1 };

export default model({
  name: "presumed-abort-open",
  source: "Mohan, Lindsay & Obermarck 1986",
  population: ({ participants }) => ({ coordinator: 1, participant: participants }),
  initial: {
    coordinator: () => [become({ next: 1, votes: none, commits: none })],
    participant: () => [become({ floor: 1, inDoubt: empty, committed: empty, aborted: empty })],
  },
  rules: { coordinator, participant },
  quorum: (yes, participants) => yes.size === participants.length,
  properties: {
    /** Once a participant has committed, every other has too, or has forgotten, or is in doubt. */
    atomicity: always(logs, ({ participant }) =>
      participant
        .flatMap(({ committed }) => committed)
        .every((id) =>
          participant.every(
            (peer) => peer.committed.includes(id) || id < peer.floor || peer.inDoubt.includes(id),
          ),
        ),
    ),
    /** The coordinator remembers a commit for as long as a participant is in doubt about it. */
    "presumption-holds": always(logs, ({ coordinator: [commits], participant }) =>
      participant
        .flatMap(({ floor, inDoubt }) => [...from(floor, inDoubt)])
        .every(
          (id) => commits!.includes(id) || !participant.some((peer) => peer.committed.includes(id)),
        ),
    ),
    /** No participant's floor passes a commit that awaits an acknowledgement. */
    "floor-is-finished": always(logs, ({ coordinator: [commits], participant }) =>
      commits!.every((id) => participant.every(({ floor }) => floor <= id)),
    ),
    commits: sometimes(logs, ({ participant }) =>
      participant.every(({ committed }) => committed.length > 0),
    ),
    "forgets-a-commit": sometimes(
      logs,
      ({ participant }) =>
        participant.some(({ committed }) => committed.includes(1)) &&
        participant.some(({ floor }) => floor > 1),
    ),
  },
  scenarios: {
    "one-transaction": {
      ...two,
      parameters: { participants: 2, transactions: 1 },
      expect: holds(376),
    },
    restarts: {
      ...two,
      parameters: { participants: 2, transactions: 1 },
      faults,
      expect: holds(1_902),
    },
    "two-transactions": {
      ...two,
      nightly: true,
      parameters: { participants: 2, transactions: 2 },
      faults,
      expect: holds(448_214),
    },
  },
  bugs: {
    "forgets-at-the-first-ack": {
      breaks: "presumption-holds",
      in: "one-transaction",
      length: 8,
      rules: {
        coordinator: {
          Ack: (node, { id }) => become({ ...node, commits: without(node.commits, id) }),
        },
      },
    },
    /** The floor waits only for undecided transactions, and not for acknowledgements. */
    "floor-passes-a-commit": {
      breaks: "floor-is-finished",
      in: "one-transaction",
      length: 8,
      rules: {
        coordinator: {
          Finish: (node, event, context) => {
            const outcome = coordinator.Finish({ ...node, commits: none }, event, context);
            return outcome && become({ ...outcome.state, commits: node.commits }, ...outcome.sends);
          },
        },
      },
    },
    "participant-loses-its-vote": {
      breaks: "atomicity",
      in: "restarts",
      length: 9,
      durable: { participant: ["floor", "committed", "aborted"] },
    },
  },
});

/**
 * The ring election with a member list: a node that suspects the leader sends a list around the
 * ring, and every live node appends itself. The highest node in the list wins, and a second lap
 * announces it. Several nodes may initiate concurrently and nodes may crash meanwhile; eventually
 * all follow the highest live node.
 *
 * Source    Tanenbaum & Van Steen, "Distributed Systems: Principles and Paradigms" (2nd ed., 2007),
 *           section 6.5.1, "A ring algorithm".
 * Network   delivers every message once, in any order; crashed nodes never restart. The failure
 *           detector is perfect: it reports only a node that is down and has no message in flight.
 * Left out  How a sender learns that its successor has crashed. In the book it simply skips such
 *           nodes. Here it skips the nodes that its failure detector has reported, and resends its
 *           last message if the receiver is reported later. The membership of the new ring, which
 *           the second lap announces in the book.
 * Claims    In the book, and in the article on elections and split brain, only the initiator ends a
 *           lap. If the initiator crashes, its list circulates forever, or is lost if other nodes
 *           drop it. Here any node that finds itself in a list ends the lap; only then is it true
 *           that all concurrent lists disappear. The elected leader need not be alive either: it
 *           may crash after joining the list, which triggers another election.
 */
import {
  add,
  always,
  atQuiescence,
  become,
  cite,
  type Context,
  empty,
  int,
  list,
  NodeId,
  type Outcome,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Members = list(NodeId, "nodes");
type Members = S.Schema.Type<typeof Members>;

/** The first lap (`leader` is null) collects the members; the second announces the leader. */
const Lap = S.Struct({ leader: S.NullOr(NodeId), path: Members });
type Lap = S.Schema.Type<typeof Lap>;

const Node = S.Struct({
  leader: S.NullOr(NodeId),
  /** The nodes that this node's failure detector has reported as crashed. */
  silent: S.ReadonlySet(NodeId),
  /** The last ring message that this node forwarded, kept for resending. */
  last: S.NullOr(Lap),
});
type Node = S.Schema.Type<typeof Node>;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(3, 6) }),
  roles: {
    node: {
      state: Node,
      ordered: "they stand in a ring, and the greatest leads",
      receives: { Election: { members: Members }, Coordinator: { leader: NodeId, told: Members } },
      timers: { Silence: { peer: NodeId } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type Ring = Pick<Context, "self" | "everyone">;
type Route = (silent: ReadonlySet<NodeId>, ring: Ring) => NodeId;
type Choice = (members: Members, ring: Ring) => NodeId;

/** The other nodes in ring order, starting with this node's successor. */
const successors = ({ self, everyone }: Ring): readonly NodeId[] => {
  const position = everyone.indexOf(self);
  return [...everyone.slice(position + 1), ...everyone.slice(0, position)];
};

/** The next node on the ring that is not known to have crashed; the node itself if none is left. */
const nextAlive: Route = (silent, ring) =>
  successors(ring).find((id) => !silent.has(id)) ?? ring.self;

const greatest: Choice = (members, { everyone }) =>
  everyone.findLast((id) => members.includes(id))!;

const forward = (node: Node, last: Lap, receiver: NodeId): Outcome<Node> => {
  const { leader, path } = last;
  const message =
    leader === null
      ? to(receiver, "Election", { members: path })
      : to(receiver, "Coordinator", { leader, told: path });
  return become<Node>({ ...node, last }, message);
};

const nodeWith = (next: Route, choice: Choice): ReturnType<typeof rules.node> => {
  const startElection = (node: Node, ring: Ring): Outcome<Node> => {
    const lap = { leader: null, path: [ring.self] };
    return forward({ ...node, leader: null }, lap, next(node.silent, ring));
  };
  /**
   * Adopts and forwards an announced leader, or starts a new election if it is known to be down.
   */
  const announce = (node: Node, leader: NodeId, path: Members, ring: Ring): Outcome<Node> =>
    node.silent.has(leader)
      ? startElection(node, ring)
      : forward({ ...node, leader }, { leader, path }, next(node.silent, ring));
  return rules.node({
    Silence: cite("6.5.1, the coordinator or a successor is down", (node, { peer }, ring) => {
      if (peer === ring.self || node.silent.has(peer)) return null;
      const aware = { ...node, silent: add(node.silent, peer) };
      if (node.leader === peer) return startElection(aware, ring);
      return node.last !== null && next(node.silent, ring) === peer
        ? forward(aware, node.last, next(aware.silent, ring))
        : become(aware);
    }),
    Election: cite("6.5.1, the list of members", (node, { members }, ring) => {
      if (members.includes(ring.self))
        return announce(node, choice(members, ring), [ring.self], ring);
      const lap = { leader: null, path: [...members, ring.self] };
      return forward(node, lap, next(node.silent, ring));
    }),
    Coordinator: cite("6.5.1, the second lap", (node, { leader, told }, ring) =>
      told.includes(ring.self) ? become(node) : announce(node, leader, [...told, ring.self], ring),
    ),
  });
};

const correct = nodeWith(nextAlive, greatest);

/** Faulty routing: skips one crashed successor, but not two in a row. */
const nextButOne: Route = (silent, ring) => {
  const [first, second] = successors(ring);
  return (silent.has(first!) ? second : first) ?? ring.self;
};

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

/** Observes each node's leader as a zero-based position on the ring. */
const leaders = observe({
  node: ({ leader }, { up, everyone }) => ({
    up,
    leader: leader === null ? null : everyone.indexOf(leader),
  }),
});

const missed = observe({
  node: ({ leader, silent }) => leader !== null && silent.has(leader),
});

export default model({
  name: "token-ring-election",
  source: "Tanenbaum & Van Steen 2007",
  population: ({ nodes }) => ({ node: nodes }),
  initial: {
    node: ({ everyone }) => [become({ leader: everyone.at(-1)!, silent: empty, last: null })],
  },
  rules: { node: correct },
  properties: {
    /**
     * No live node follows a node below the highest live one. Stronger properties hold only at
     * quiescence.
     */
    "nobody-follows-less-than-the-greatest": always(leaders, ({ node }) => {
      const greatestUp = node.findLastIndex(({ up }) => up);
      return node.every(({ up, leader }) => !up || leader === null || leader >= greatestUp);
    }),
    "nobody-follows-whom-it-has-missed": always(missed, ({ node }) => !node.includes(true)),
    /** Once all laps have ended and all crashes are detected, all follow the highest live node. */
    "all-follow-the-greatest": atQuiescence(leaders, ({ node }) => {
      const greatestUp = node.findLastIndex(({ up }) => up);
      return node.every(({ up, leader }) => !up || leader === greatestUp);
    }),
    "a-new-leader": sometimes(leaders, ({ node }) =>
      node.slice(0, -1).every(({ up, leader }) => up && leader === node.length - 2),
    ),
    "two-new-leaders-in-turn": sometimes(leaders, ({ node }) =>
      node.slice(0, -2).every(({ up, leader }) => up && leader === node.length - 3),
    ),
    /** A node is elected after it has crashed, so `all-follow-the-greatest` is not an invariant. */
    "elects-one-that-has-crashed": sometimes(leaders, ({ node }) => {
      const elected = node.length - 2;
      return !node[elected]!.up && node.some(({ up, leader }) => up && leader === elected);
    }),
  },
  scenarios: {
    "one-crashes": {
      parameters: { nodes: 4 },
      perfect: ["Silence"],
      faults: { crash: 1 },
      outOfReach: ["two-new-leaders-in-turn", "elects-one-that-has-crashed"],
      expect: { verdict: "holds-within-bounds", states: 4_137, generated: 10_102, depth: 23 },
    },
    "two-of-three-crash": {
      parameters: { nodes: 3 },
      perfect: ["Silence"],
      faults: { crash: 2 },
      expect: { verdict: "holds-within-bounds", states: 390, generated: 564, depth: 16 },
    },
    "two-of-four-crash": {
      parameters: { nodes: 4 },
      perfect: ["Silence"],
      faults: { crash: 2 },
      accepts: ["blocked-detector"],
      expect: { verdict: "holds-within-bounds", states: 714_173, generated: 2_286_669, depth: 36 },
    },
  },
  bugs: {
    "initiator-leads": {
      breaks: "nobody-follows-less-than-the-greatest",
      in: "one-crashes",
      length: 6,
      rules: { node: nodeWith(nextAlive, ([first]) => first!) },
    },
    "skips-one-neighbour-only": {
      breaks: "all-follow-the-greatest",
      in: "two-of-four-crash",
      length: 7,
      rules: { node: nodeWith(nextButOne, greatest) },
    },
    "hands-on-once": {
      breaks: "all-follow-the-greatest",
      in: "two-of-four-crash",
      length: 7,
      rules: {
        node: {
          Silence: (node, { peer }, ring) =>
            node.leader === peer || peer === ring.self || node.silent.has(peer)
              ? correct.Silence(node, { peer }, ring)
              : become({ ...node, silent: add(node.silent, peer) }),
        },
      },
    },
    /**
     * If the initiator has crashed, its list is discarded on the second pass and elects no leader.
     */
    "only-its-initiator-ends-a-lap": {
      breaks: "all-follow-the-greatest",
      in: "two-of-three-crash",
      length: 7,
      rules: {
        node: {
          Election: (node, event, ring) =>
            event.members.slice(1).includes(ring.self)
              ? become(node)
              : correct.Election(node, event, ring),
        },
      },
    },
    "believes-an-old-lap": {
      breaks: "nobody-follows-whom-it-has-missed",
      in: "two-of-four-crash",
      length: 9,
      rules: {
        node: {
          Coordinator: (node, { leader, told }, ring) =>
            told.includes(ring.self)
              ? become(node)
              : forward(
                  { ...node, leader },
                  { leader, path: [...told, ring.self] },
                  nextAlive(node.silent, ring),
                ),
        },
      },
    },
  },
});

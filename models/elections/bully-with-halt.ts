/**
 * The bully election in Garcia-Molina's original form. The winner first halts all lower-priority
 * nodes, then announces itself to the nodes that it has halted. Two working nodes therefore never
 * follow different leaders, which can happen in the shorter textbook version.
 *
 * Source    Garcia-Molina, "Elections in a Distributed Computing System" (1982). Rules cite its
 *           procedures.
 * Network   none. A remote call is one atomic step of caller and callee, because the paper assumes
 *           a bounded response time (assumption 8) and that nodes never pause (assumption 9). A
 *           node that does not respond has therefore crashed.
 * Left out  The task that a new leader distributes, and with it the state between learning the
 *           leader and being ready.
 * Claims    Textbooks omit the halt phase, as `bully` does, so a former leader that restarts can
 *           lead alongside the new leader. Here it cannot. The order of the halts also matters: the
 *           paper starts with the highest of the lower nodes, and other orders allow two leaders
 *           (`halts-in-any-order`).
 */
import { match } from "ts-pattern";
import {
  always,
  become,
  cite,
  type Context,
  infinitelyOften,
  int,
  type JointOutcome,
  list,
  NodeId,
  Peer,
  Schema as S,
  sometimes,
  type Together,
  vocabulary,
} from "../language/protocol.ts";

const Nodes = list(NodeId, "nodes");

const Node = S.Struct({
  /** The leader that this node follows. Null while the node is halted and does no work. */
  leader: S.NullOr(NodeId),
  /** The candidate that most recently halted this node. */
  halter: S.NullOr(NodeId),
  /** The election phase: which group of nodes a candidate is calling, or `nobody` if idle. */
  calls: S.Literal("nobody", "greater", "lower", "halted"),
  /** The nodes still to be called in the current election phase, in order. */
  next: Nodes,
  /** The nodes that this candidate has halted in the current election. */
  halted: Nodes,
});
type Node = typeof Node.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ nodes: int(2, 5) }),
  roles: {
    node: {
      state: Node,
      durable: [],
      ordered: "the greatest leads",
      timers: { Silence: { peer: Peer }, Timeout: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type NodeContext = Pick<Context, "self" | "everyone">;

const idle = { calls: "nobody", next: [], halted: [] } as const;

/** Advances to the next election phase once every node of the current phase has been called. */
const advance = (node: Node, context: NodeContext): Node => {
  if (node.next.length > 0) return node;
  const { self, everyone } = context;
  return match(node.calls)
    .returnType<Node>()
    .with("nobody", () => node)
    .with("greater", () => {
      const next = everyone.slice(0, everyone.indexOf(self)).toReversed();
      return advance({ leader: null, halter: self, calls: "lower", next, halted: [] }, context);
    })
    .with("lower", () =>
      advance({ ...node, leader: self, calls: "halted", next: node.halted, halted: [] }, context),
    )
    .with("halted", () => ({ ...node, ...idle }))
    .exhaustive();
};

const elect = (node: Node, context: NodeContext): Node => {
  const next = context.everyone.slice(context.everyone.indexOf(context.self) + 1);
  return advance({ ...node, calls: "greater", next, halted: [] }, context);
};

const called = (node: Node, callee: NodeId, context: NodeContext): Node =>
  advance({ ...node, next: node.next.filter((id) => id !== callee) }, context);

const node = rules.node({
  Silence: cite("Election and Timeout, ONTIMEOUT", (node, { peer }, context) => {
    const isCallee = node.next[0] === peer;
    return match(node.calls)
      .with("nobody", () => (node.leader === peer ? become(elect(node, context)) : null))
      .with("greater", "lower", () => (isCallee ? become(called(node, peer, context)) : null))
      .with("halted", () => (isCallee ? become(elect(node, context)) : null))
      .exhaustive();
  }),
  Timeout: cite("Timeout", (node, _, context) =>
    node.leader === null && node.calls === "nobody" ? become(elect(node, context)) : null,
  ),
  Restart: cite("Recovery", (node, _, context) =>
    become(elect({ ...node, leader: null, halter: null }, context)),
  ),
});

type Call = (
  node: Node,
  others: readonly Node[],
  together: Together,
  context: NodeContext,
) => JointOutcome<Node, Node> | null;

const halt =
  (isNext: (id: NodeId, next: readonly NodeId[]) => boolean): Call =>
  (node, _, { partners }, context) => {
    const id = partners[0]!;
    if (!isNext(id, node.next)) return null;
    const halted = [...node.halted, id];
    return {
      node: become(called({ ...node, halted }, id, context)),
      partners: [become<Node>({ leader: null, halter: context.self, ...idle })],
    };
  };

const isFirst = (id: NodeId, next: readonly NodeId[]): boolean => next[0] === id;

/**
 * Announces the new leader. A node that another candidate has halted since then ignores the call.
 */
const announce: Call = (node, others, { partners }, context) => {
  const [id, other] = [partners[0]!, others[0]!];
  if (node.next[0] !== id) return null;
  const follows = other.leader === null && other.halter === context.self;
  return {
    node: become(called(node, id, context)),
    partners: [become(follows ? { ...other, leader: context.self } : other)],
  };
};

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const leaders = observe({ node: ({ leader }, { self, up }) => ({ self, up, leader }) });

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const holds = (states: number, generated: number, depth: number) =>
  ({ verdict: "holds-within-bounds", states, generated, depth }) as const;
const fails = (length: number) =>
  ({ verdict: "violated", property: "one-leader", length }) as const;

const call = { role: "node", with: "node", partners: 1 } as const;

export default model({
  name: "bully-with-halt",
  source: "Garcia-Molina 1982",
  population: ({ nodes }) => ({ node: nodes }),
  initial: {
    node: ({ everyone }) => [become({ leader: everyone.at(-1)!, halter: null, ...idle })],
  },
  rules: { node },
  joint: {
    AreYouThere: {
      ...call,
      when: ({ calls }) => calls === "greater",
      rule: cite("AreYouThere", (node, [other], { partners: [id] }) =>
        node.next[0] === id
          ? { node: become<Node>({ ...node, ...idle }), partners: [become(other!)] }
          : null,
      ),
    },
    Halt: {
      ...call,
      when: ({ calls }) => calls === "lower",
      rule: cite("Halt", halt(isFirst)),
    },
    NewCoordinator: {
      ...call,
      when: ({ calls }) => calls === "halted",
      rule: cite("NewCoordinator", announce),
    },
    /** The leader's periodic check: finding a halted node starts a new election. */
    AreYouNormal: {
      ...call,
      when: ({ leader, calls }, { self }) => leader === self && calls === "nobody",
      rule: cite("Check", (node, [other], _, context) =>
        other!.leader === null
          ? { node: become(elect(node, context)), partners: [become(other!)] }
          : null,
      ),
    },
  },
  properties: {
    /** All working nodes follow the same leader at all times (assertion 1 of the paper). */
    "one-leader": always(leaders, ({ node }) => {
      const followed = node.filter(({ up, leader }) => up && leader !== null);
      return new Set(followed.map(({ leader }) => leader)).size <= 1;
    }),
    /**
     * Infinitely often, all live nodes follow the highest live node (assertion 2 of the paper,
     * given finitely many crashes).
     */
    "agree-again-and-again": infinitelyOften(leaders, ({ node }) => {
      const greatest = node.findLast(({ up }) => up);
      return node.every(({ up, leader }) => !up || leader === greatest?.self);
    }),
    "a-new-leader": sometimes(leaders, ({ node }) =>
      node.slice(0, -1).every(({ up, leader }) => up && leader === node.at(-2)?.self),
    ),
  },
  scenarios: {
    "one-returns": {
      parameters: { nodes: 3 },
      perfect: ["Silence"],
      faults: { crash: 1, restart: 1 },
      expect: holds(61, 148, 10),
    },
    "two-return": {
      parameters: { nodes: 3 },
      perfect: ["Silence"],
      faults: { crash: 2, restart: 2 },
      expect: holds(792, 2_312, 14),
    },
    "one-of-four-returns": {
      parameters: { nodes: 4 },
      perfect: ["Silence"],
      faults: { crash: 1, restart: 1 },
      expect: holds(188, 610, 14),
    },
    /** Drops assumption 9 (no pauses): a paused leader is suspected, and keeps leading. */
    "nodes-pause": {
      parameters: { nodes: 3 },
      expect: fails(3),
    },
    /** Drops assumption 8 (bounded delay): each side of a partition has its own leader. */
    "network-is-cut": {
      parameters: { nodes: 3 },
      silence: ["Silence"],
      faults: { partition: { times: 1, sides: [["node1", "node2"]] } },
      expect: fails(4),
    },
  },
  bugs: {
    /** The candidate sends Halt to the lower nodes, but they keep working. */
    "halts-nobody": {
      breaks: "one-leader",
      in: "one-returns",
      length: 4,
      joint: {
        Halt: {
          rule: (node, others, together, context) => {
            const outcome = halt(isFirst)(node, others, together, context);
            return outcome === null ? null : { ...outcome, partners: [become(others[0]!)] };
          },
        },
      },
    },
    /**
     * Lower nodes are halted in any order. The last one may meanwhile have halted the others
     * itself, and they follow it.
     */
    "halts-in-any-order": {
      breaks: "one-leader",
      in: "one-returns",
      length: 8,
      joint: { Halt: { rule: halt((id, next) => next.includes(id)) } },
    },
  },
});

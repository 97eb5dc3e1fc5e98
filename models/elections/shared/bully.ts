/** The state, rules and properties of the textbook bully election, which its variants extend. */
import {
  become,
  cite,
  type Context,
  empty,
  int,
  NodeId,
  type Outcome,
  Peer,
  type Rule,
  Schema as S,
  vocabulary,
} from "../../language/protocol.ts";

export const Node = S.Struct({
  phase: S.Literal("normal", "asking", "waiting"),
  leader: S.NullOr(NodeId),
  /** The higher nodes that may still reply, or the node that replied and took over the election. */
  awaited: S.ReadonlySet(NodeId),
});
export type Node = typeof Node.Type;

export const parameters = S.Struct({ nodes: int(2, 6) });

export const role = {
  state: Node,
  durable: [],
  ordered: "the greatest leads",
  receives: { Election: {}, Alive: {}, Victory: {} },
  timers: {
    LeaderTimeout: { peer: Peer },
    AliveTimeout: { peer: Peer },
    VictoryTimeout: { peer: Peer },
  },
} as const;

const { model, observe, rules, to } = vocabulary({ parameters, roles: { node: role } });

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type NodeContext = Pick<Context, "self" | "peers" | "everyone">;
/** A rule of `bully` or, with another state, of a variant that wraps it. */
export type NodeRule<Event, State = Node> = Rule<
  State,
  Event,
  Context<"node", typeof parameters.Type>
>;

const greaterThan = ({ self, everyone }: NodeContext): readonly NodeId[] =>
  everyone.slice(everyone.indexOf(self) + 1);

export const follow = (leader: NodeId): Node => ({ phase: "normal", leader, awaited: empty });

/** Initially, all nodes follow the highest. */
export const start = ({ everyone }: NodeContext): Node => follow(everyone.at(-1)!);

const lead = ({ self, peers }: NodeContext): Outcome<Node> =>
  become(follow(self), to(peers, "Victory"));

const elect = (context: NodeContext): Outcome<Node> => {
  const greater = greaterThan(context);
  return greater.length === 0
    ? lead(context)
    : become<Node>(
        { phase: "asking", leader: null, awaited: new Set(greater) },
        to(greater, "Election"),
      );
};

export const node = rules.node({
  LeaderTimeout: cite("6.5.1, the coordinator is missed", ({ leader }, { peer }, context) =>
    leader === peer ? elect(context) : null,
  ),
  Election: cite("6.5.1, an election message arrives", (node, { from }, context) => {
    const { state, sends } = node.phase === "normal" ? elect(context) : become(node);
    return become(state, to(from, "Alive"), ...sends);
  }),
  Alive: cite("6.5.1, step 3", (node, { from }) =>
    become(
      node.phase === "asking" ? { ...node, phase: "waiting", awaited: new Set([from]) } : node,
    ),
  ),
  AliveTimeout: cite("6.5.1, step 2", (node, { peer }, context) => {
    if (node.phase !== "asking" || !node.awaited.has(peer)) return null;
    const awaited = new Set([...node.awaited].filter((id) => id !== peer));
    return awaited.size === 0 ? lead(context) : become({ ...node, awaited });
  }),
  VictoryTimeout: cite(
    "6.5.1, the election begins again",
    ({ phase, awaited }, { peer }, context) =>
      phase === "waiting" && awaited.has(peer) ? elect(context) : null,
  ),
  Victory: cite("6.5.1, the winner is announced", (_, { from }, context) =>
    greaterThan(context).includes(from) ? become(follow(from)) : elect(context),
  ),
  Restart: cite("6.5.1, a node comes back up", (_, __, context) => elect(context)),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

export const leaders = observe({ node: ({ leader }, { self, up }) => ({ self, up, leader }) });
type Views = readonly (Pick<Node, "leader"> & { readonly self: NodeId; readonly up: boolean })[];

export const followTheGreatest = (nodes: Views): boolean => {
  const greatest = nodes.findLast(({ up }) => up);
  return nodes.every(({ up, leader }) => !up || leader === greatest?.self);
};

/** Whether all nodes but the highest follow the second highest. */
export const followTheNext = (nodes: Views): boolean =>
  nodes.slice(0, -1).every(({ up, leader }) => up && leader === nodes.at(-2)?.self);

export const countLeaders = (nodes: Views): number =>
  nodes.filter(({ self, up, leader }) => up && leader === self).length;

// ── Scenarios ───────────────────────────────────────────────────────────────────────────────────

export const timeouts = ["LeaderTimeout", "AliveTimeout", "VictoryTimeout"] as const;
export const holds = (states: number, generated: number, depth: number) =>
  ({ verdict: "holds-within-bounds", states, generated, depth }) as const;
export const fails = <P extends string>(property: P, length: number) =>
  ({ verdict: "violated", property, length }) as const;

/** A faulty quorum: exactly half of the nodes are enough. */
export const half = (members: ReadonlySet<NodeId>, of: readonly NodeId[]): boolean =>
  2 * members.size >= of.length;

export { model, to };

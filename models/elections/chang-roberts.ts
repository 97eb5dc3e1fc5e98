/**
 * The Chang-Roberts election on a unidirectional ring: a node forwards a smaller id and withdraws,
 * discards a greater id, and becomes leader when its own id returns. The initiator with the
 * smallest id wins, even if only some nodes initiate and messages are reordered. Ids must be
 * unique.
 *
 * Source    Chang & Roberts, "An improved algorithm for decentralized extrema-finding in circular
 *           configurations of processes" (CACM 22, 1979), as presented in Tel, "Introduction to
 *           Distributed Algorithms" (2nd ed., 2000), algorithm 7.3. The smallest id wins in the
 *           book and the greatest in the paper; the two versions are mirror images.
 * Network   delivers every message once, in any order. A node receives nothing before it has
 *           started. No crashes and no message loss.
 * Left out  The final lap that announces the leader: a node knows that it has lost, but not who
 *           won. Ids increase along the ring, which is the worst case when the smallest wins: every
 *           id travels as far as the first node, for a total of n(n+1)/2 messages.
 */
import { match } from "ts-pattern";
import {
  always,
  alwaysStep,
  atQuiescence,
  become,
  cite,
  type Context,
  eventually,
  int,
  type NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Node = S.Struct({
  /** Whether this node is an initiator. Any subset of the nodes may initiate, even none. */
  initiates: S.Boolean,
  phase: S.Literal("asleep", "candidate", "lost", "leader"),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(1, 7) }),
  roles: {
    node: {
      state: Node,
      ordered: "they stand in a ring, and their ids are compared",
      receives: { Id: { id: int(1, "nodes") } },
      requests: { Start: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type Ring = readonly NodeId[];
type Rules = ReturnType<typeof rules.node>;

const nextOf = ({ self, everyone }: Pick<Context, "self" | "everyone">): NodeId =>
  everyone[(everyone.indexOf(self) + 1) % everyone.length]!;

/** Node ids start at 1 and increase in ring order. */
const idOf = (self: NodeId, ring: Ring): number => ring.indexOf(self) + 1;

const start = (rankOf: typeof idOf): Rules["Start"] =>
  cite("algorithm 7.3, first line", (node, _, context) => {
    if (node.phase !== "asleep") return null;
    if (!node.initiates) return become({ ...node, phase: "lost" });
    const id = rankOf(context.self, context.everyone);
    return become({ ...node, phase: "candidate" }, to(nextOf(context), "Id", { id }));
  });

type ShouldForward = (id: number, own: number) => boolean;

const onId = (rankOf: typeof idOf, shouldForward: ShouldForward): Rules["Id"] =>
  cite("algorithm 7.3, the loop", (node, { id }, context) => {
    const own = rankOf(context.self, context.everyone);
    const forward = () => become({ ...node, phase: "lost" }, to(nextOf(context), "Id", { id }));
    return match(node.phase)
      .with("asleep", () => null)
      .with("lost", forward)
      .with("candidate", "leader", () =>
        shouldForward(id, own)
          ? forward()
          : become(id === own ? { ...node, phase: "leader" } : node),
      )
      .exhaustive();
  });

const isLess: ShouldForward = (id, own) => id < own;

const node = rules.node({ Start: start(idOf), Id: onId(idOf, isLess) });

const forwardsOwnId = onId(idOf, (id, own) => id <= own);

/** Assigns duplicate ids: nodes 1 and 2 share one id, nodes 3 and 4 the next, and so on. */
const sharedId = (self: NodeId, ring: Ring): number => Math.ceil(idOf(self, ring) / 2);

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const ring = observe({ node: ({ initiates, phase }) => ({ initiates, phase }) });
const phases = observe({ node: ({ phase }) => phase });

export default model({
  name: "chang-roberts",
  source: "Chang & Roberts 1979",
  population: ({ nodes }) => ({ node: nodes }),
  initial: {
    node: () => [
      become({ initiates: true, phase: "asleep" }),
      become({ initiates: false, phase: "asleep" }),
    ],
  },
  rules: { node },
  properties: {
    "one-leader": always(
      phases,
      ({ node }) => node.filter((phase) => phase === "leader").length <= 1,
    ),
    /** Once a node is leader, all other nodes know that they have lost, though not who won. */
    "others-have-lost": always(
      phases,
      ({ node }) =>
        !node.includes("leader") || node.every((phase) => phase === "leader" || phase === "lost"),
    ),
    /** Only the initiator with the smallest id becomes leader. Nodes are observed in id order. */
    "least-initiator-leads": always(ring, ({ node }) => {
      const least = node.findIndex(({ initiates }) => initiates);
      return node.every(({ phase }, at) => phase !== "leader" || at === least);
    }),
    "least-initiator-stands": always(ring, ({ node }) => {
      const least = node.find(({ initiates }) => initiates);
      return least?.phase !== "lost";
    }),
    /** The phases `leader` and `lost` are final: a node never leaves them. */
    settled: alwaysStep(phases, (before, after) =>
      before.node.every(
        (phase, at) => (phase !== "leader" && phase !== "lost") || phase === after.node[at],
      ),
    ),
    "elects-if-anybody-initiates": atQuiescence(ring, ({ node }) =>
      node.some(({ initiates }) => initiates)
        ? node.some(({ phase }) => phase === "leader")
        : node.every(({ phase }) => phase === "lost"),
    ),
    /** If any node initiates, a leader is eventually elected: no id circulates forever. */
    "ends-with-a-leader": eventually(
      ring,
      ({ node }) =>
        node.every(({ initiates }) => !initiates) || node.some(({ phase }) => phase === "leader"),
    ),
    "elects-if-all-initiate": sometimes(
      ring,
      ({ node }) =>
        node.every(({ initiates }) => initiates) && node.some(({ phase }) => phase === "leader"),
    ),
    "elects-the-last": sometimes(phases, ({ node }) => node.at(-1) === "leader"),
  },
  /** The state counts for three, four and five nodes match those of TLC for ChangRoberts.tla. */
  scenarios: {
    "three-nodes": {
      parameters: { nodes: 3 },
      expect: { verdict: "holds-within-bounds", states: 137, generated: 227, depth: 10 },
    },
    "four-nodes": {
      parameters: { nodes: 4 },
      expect: { verdict: "holds-within-bounds", states: 823, generated: 1_791, depth: 15 },
    },
    "five-nodes": {
      parameters: { nodes: 5 },
      expect: { verdict: "holds-within-bounds", states: 5_455, generated: 15_113, depth: 21 },
    },
    /** Messages may be duplicated. A second copy of the leader's own id has no effect. */
    "messages-repeat": {
      parameters: { nodes: 3 },
      network: "set",
      expect: { verdict: "holds-within-bounds", states: 107, generated: 274, depth: 8 },
    },
  },
  bugs: {
    "ids-are-shared": {
      breaks: "one-leader",
      in: "three-nodes",
      length: 6,
      rules: { node: { Start: start(sharedId), Id: onId(sharedId, isLess) } },
    },
    "greatest-goes-on": {
      breaks: "least-initiator-leads",
      in: "three-nodes",
      length: 6,
      rules: { node: { Id: onId(idOf, (id, own) => id > own) } },
    },
    "passes-its-own-id-on": {
      breaks: "least-initiator-stands",
      in: "three-nodes",
      length: 6,
      rules: { node: { Id: forwardsOwnId } },
    },
    /** A node forwards its own id, which then circulates forever, so no leader is elected. */
    "never-comes-to-rest": {
      breaks: "ends-with-a-leader",
      in: "three-nodes",
      length: 9,
      rules: { node: { Id: forwardsOwnId } },
    },
    /** A node forwards an id before it has started, and still becomes a candidate afterwards. */
    "starts-after-it-passed-an-id-on": {
      breaks: "least-initiator-leads",
      in: "three-nodes",
      length: 4,
      rules: {
        node: {
          Id: (node, event, context) =>
            node.phase === "asleep"
              ? become(node, to(nextOf(context), "Id", { id: event.id }))
              : onId(idOf, isLess)(node, event, context),
        },
      },
    },
  },
});

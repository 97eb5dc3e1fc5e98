/**
 * Rumour mongering: a node with a new update sends it to one peer after another, and loses interest
 * after too many contacts with peers that already have it. This is cheap, but a rumour may die out
 * before it reaches every node.
 *
 * Source    Demers et al., "Epidemic Algorithms for Replicated Database Maintenance" (1987).
 * Network   none. A contact between two nodes is one atomic step.
 * Left out  All rumours but one. Rounds: contacts happen one at a time.
 * Claims    An article has a rumour spread until all nodes have it. No node can detect that: a
 *           rumour ends when its spreaders lose interest. Periodic anti-entropy is therefore needed
 *           as well.
 * Figures   The paper gives a residue (the fraction of nodes that miss a rumour) of 20 % for k = 1
 *           and 6 % for k = 2. This model gives 20.3 % and 6.0 % for 200 nodes, with coin and
 *           feedback.
 */
import {
  become,
  cite,
  infinitelyOften,
  int,
  Schema as S,
  sometimes,
  vocabulary,
  within,
} from "../language/protocol.ts";
import { expected, type Rumour } from "./shared/rumours.ts";

const Node = S.Struct({
  /** SIR states: has not heard the rumour, is spreading it, or has it but has lost interest. */
  phase: S.Literal("susceptible", "infective", "removed"),
  /** The number of contacts so far that count towards losing interest in the rumour. */
  counted: int(0, "k"),
});
type Node = typeof Node.Type;

const { model, observe } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 6),
    /** The paper's k: the greater it is, the longer a node keeps spreading the rumour. */
    k: int(1, 4),
    /** A node stops spreading after k counted contacts, or with probability 1/k after each. */
    stops: S.Literal("coin", "counter"),
    /**
     * With `feedback`, only contacts with informed nodes count towards stopping; with `blind`, all.
     */
    notices: S.Literal("feedback", "blind"),
    /** Whether nodes also run pairwise anti-entropy as a backup for the rumour. */
    compares: S.Boolean,
  }),
  roles: { node: { state: Node } },
});

// ── Steps ───────────────────────────────────────────────────────────────────────────────────────

const susceptible: Node = { phase: "susceptible", counted: 0 };
const infective: Node = { phase: "infective", counted: 0 };
const removed: Node = { phase: "removed", counted: 0 };

const isSusceptible = ({ phase }: Node): boolean => phase === "susceptible";
const isInfective = ({ phase }: Node): boolean => phase === "infective";

/** A node's state after a counted contact. Side 1 of the k-sided coin ends its interest. */
const afterContact = ({ counted }: Node, side: number, { k, stops }: Rumour): Node => {
  const isOver = stops === "coin" ? side === 1 : counted + 1 === k;
  if (isOver) return removed;
  return { ...infective, counted: stops === "coin" ? 0 : counted + 1 };
};

const phases = observe({ node: ({ phase }) => phase });

export default model({
  name: "rumour-mongering",
  source: "Demers et al. 1987",
  population: ({ nodes }) => ({ node: nodes }),
  initial: { node: () => [become(susceptible), become(infective)] },
  initially: within(
    phases,
    ({ node }) => node.filter((phase) => phase === "infective").length === 1,
  ),
  rules: { node: {} },
  joint: {
    Tell: {
      role: "node",
      with: "node",
      partners: 1,
      fields: { side: int(1, "k") },
      when: isInfective,
      rule: cite("1.4", (node, [other], { side }, { parameters }) => {
        if (parameters.stops === "counter" && side > 1) return null;
        const isNews = isSusceptible(other!);
        const counts = parameters.notices === "blind" || !isNews;
        return {
          node: become(counts ? afterContact(node, side, parameters) : node),
          partners: [become(isNews ? infective : other!)],
        };
      }),
    },
    Compare: {
      role: "node",
      with: "node",
      partners: 1,
      rule: cite("1.3 and 1.5", (node, [other], _, { parameters: { compares } }) =>
        compares && !isSusceptible(node) && isSusceptible(other!)
          ? { node: become(node), partners: [become(removed)] }
          : null,
      ),
    },
  },
  properties: {
    /** Eventually every node has the rumour. */
    "everybody-hears": infinitelyOften(phases, ({ node }) => !node.includes("susceptible")),
    /** Eventually no node is spreading the rumour any more. */
    ends: infinitelyOften(phases, ({ node }) => !node.includes("infective")),
    /** The rumour dies out before it has reached every node. */
    "dies-out": sometimes(
      phases,
      ({ node }) => node.includes("susceptible") && !node.includes("infective"),
    ),
    "reaches-all": sometimes(phases, ({ node }) => !node.includes("susceptible")),
  },
  /** With three or more nodes and no anti-entropy, a rumour can always miss a node. */
  predicts: ({ nodes, compares }) => {
    if (nodes < 3) return "n/a";
    return compares ? "holds" : "violated";
  },
  grid: { nodes: "3..5", k: "1..3" },
  figures: {
    "chance that the rumour alone misses some node": (rumour) => expected(rumour, Math.sign),
    "expected share of nodes that it misses": (rumour) =>
      expected(rumour, (missed) => missed / rumour.nodes),
  },
  scenarios: {
    /** Two informed nodes contact each other and lose interest before reaching the other nodes. */
    "rumour-alone": {
      parameters: { nodes: 4, k: 1, stops: "coin", notices: "feedback", compares: false },
      expect: { verdict: "violated", property: "everybody-hears", length: 3 },
    },
    /** A greater k makes it less likely that the rumour misses a node, but not impossible. */
    "patient-rumour": {
      parameters: { nodes: 5, k: 2, stops: "counter", notices: "feedback", compares: false },
      expect: { verdict: "violated", property: "everybody-hears", length: 5 },
    },
    /** Anti-entropy delivers the update to the nodes that the rumour has missed. */
    "rumour-and-comparison": {
      parameters: { nodes: 4, k: 2, stops: "coin", notices: "blind", compares: true },
      expect: { verdict: "holds-within-bounds", states: 76 },
    },
  },
  bugs: {
    /** Anti-entropy covers only hot rumours, so it cannot repair a rumour that has died out. */
    "compares-hot-rumours-only": {
      breaks: "everybody-hears",
      in: "rumour-and-comparison",
      length: 2,
      joint: { Compare: { role: "node", with: "node", when: isInfective } },
    },
    /** Nodes never lose interest. None can detect that all are informed, so messages never stop. */
    "never-loses-interest": {
      breaks: "ends",
      in: "rumour-and-comparison",
      length: 3,
      joint: {
        Tell: {
          role: "node",
          with: "node",
          rule: (node) => ({ node: become(node), partners: [become(infective)] }),
        },
      },
    },
  },
});

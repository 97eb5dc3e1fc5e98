/**
 * Imbs and Raynal's reliable broadcast takes only two steps, and in return needs n > 5t. A node
 * witnesses the value that it has from the source, and any value that n - 2t nodes have witnessed.
 * It delivers a value that n - t nodes have witnessed.
 *
 * Source    Imbs & Raynal, "Trading off t-Resilience for Efficiency in Asynchronous Byzantine
 *           Reliable Broadcast" (2016).
 * Network   delivers every message of a loyal node once, in any order, over authenticated channels.
 * Left out  More than two values. A node stops when it delivers: if n > 5t, no other value can
 *           still get n - 2t witnesses.
 */
import {
  add,
  always,
  atLeast,
  atQuiescence,
  become,
  cite,
  empty,
  hasVoted,
  int,
  NodeId,
  Schema as S,
  type Send,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { holdsAbove, ofAllRoles, offBy, others, type Voter } from "./shared/thresholds.ts";

const Value = S.Literal("a", "b");
type Value = typeof Value.Type;
const Node = S.Struct({
  witnessed: S.ReadonlySet(Value),
  delivered: S.NullOr(Value),
  /** A node may witness both values, so each sender counts once for each. */
  witnesses: S.ReadonlySet(S.Struct({ by: NodeId, value: Value })),
});
type Node = typeof Node.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 100),
    traitors: int(0, "nodes"),
    /** The number of witnesses of a value after which a node witnesses it too. */
    join: int(1, "nodes + 1"),
    /** The number of witnesses of a value after which a node delivers it. */
    deliver: int(0, "nodes"),
  }),
  roles: {
    source: { state: Node, receives: { Witness: { value: Value } }, requests: { Broadcast: {} } },
    relay: { state: Node, receives: { Init: { value: Value }, Witness: { value: Value } } },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type Context = Voter<"join" | "deliver">;

const count = (node: Node, value: Value, { parameters }: Context, ...sends: readonly Send[]) =>
  become(
    atLeast(parameters.deliver, node.witnesses, value)
      ? { ...node, delivered: value, witnesses: empty }
      : node,
    ...sends,
  );

const witness = (node: Node, value: Value, context: Context, ...sends: readonly Send[]) => {
  const witnesses = add(node.witnesses, { by: context.self, value });
  const next = { ...node, witnessed: add(node.witnessed, value), witnesses };
  return count(next, value, context, ...sends, to(others(context), "Witness", { value }));
};

const relay = rules.relay({
  Init: cite("the algorithm, on INIT", (node, { from, value }, context) =>
    node.witnessed.size === 0 && context.nodes.source.includes(from)
      ? witness(node, value, context)
      : null,
  ),
  Witness: cite("the algorithm, on WITNESS", (node, { from, value }, context) => {
    if (node.delivered !== null || hasVoted(node.witnesses, from, value)) return null;
    const next = { ...node, witnesses: add(node.witnesses, { by: from, value }) };
    if (node.witnessed.has(value)) return count(next, value, context);
    const joins = atLeast(context.parameters.join, next.witnesses, value);
    return joins ? witness(next, value, context) : become(next);
  }),
});

const source = rules.source({
  Broadcast: cite("the algorithm, broadcast", (node, _, context) =>
    node.witnessed.size === 0
      ? witness(node, "a", context, to(others(context), "Init", { value: "a" }))
      : null,
  ),
  Witness: relay.Witness,
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const delivered = observe({
  source: ({ delivered }) => delivered,
  relay: ({ delivered }) => delivered,
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const withOneFewer = (threshold: "join" | "deliver") => {
  const Witness = offBy(-1, threshold, relay.Witness);
  return { source: { Witness }, relay: { Witness } };
};

const start: Node = { witnessed: empty, delivered: null, witnesses: empty };

export default model({
  name: "imbs-raynal",
  source: "Imbs & Raynal 2016",
  population: ({ nodes }) => ({ source: 1, relay: nodes - 1 }),
  traitors: "traitors",
  predicts: ({ nodes, traitors }) => holdsAbove(5, nodes, traitors),
  grid: { nodes: "5..6", traitors: "0..1" },
  thresholds: { join: "max(1, n - 2t)", deliver: "n - t" },
  resilience: "n > 5t",
  votes: { source: { Witness: "witnesses" }, relay: { Witness: "witnesses" } },
  initial: { source: () => [become(start)], relay: () => [become(start)] },
  rules: { source, relay },
  properties: {
    /** No two loyal nodes deliver different values. */
    consistency: always(
      delivered,
      (seen) => !Value.literals.every((value) => ofAllRoles(seen).includes(value)),
    ),
    /** If the source is loyal, no loyal node delivers a value that the source did not send. */
    integrity: always(
      delivered,
      (seen) => seen.source.length === 0 || !ofAllRoles(seen).includes("b"),
    ),
    /** At quiescence, every loyal node has delivered the value of a loyal source. */
    validity: atQuiescence(
      delivered,
      (seen) => seen.source.length === 0 || ofAllRoles(seen).every((value) => value === "a"),
    ),
    /** At quiescence, either all loyal nodes have delivered or none has. */
    totality: atQuiescence(
      delivered,
      (seen) => new Set(ofAllRoles(seen).map((value) => value === null)).size <= 1,
    ),
    "all-deliver": sometimes(delivered, (seen) => !ofAllRoles(seen).includes(null)),
  },
  scenarios: {
    "six-nodes": {
      parameters: { nodes: 6, traitors: 1 },
      symmetric: true,
      countsVotes: true,
      expect: { verdict: "holds-within-bounds", states: 123 },
    },
    /** Among five nodes, a treacherous source splits the others evenly, and both values spread. */
    "five-nodes": {
      parameters: { nodes: 5, traitors: 1 },
      symmetric: true,
      countsVotes: true,
      expect: { verdict: "violated", property: "consistency", length: 6 },
    },
  },
  bugs: {
    /** Joins after n - 2t - 1 witnesses, which two values can both get. */
    "joins-too-early": {
      breaks: "consistency",
      in: "six-nodes",
      length: 8,
      rules: withOneFewer("join"),
    },
    /** Delivers after n - t - 1 witnesses, of which too few are loyal to make the others join. */
    "delivers-too-early": {
      breaks: "totality",
      in: "six-nodes",
      length: 4,
      rules: withOneFewer("deliver"),
    },
  },
});

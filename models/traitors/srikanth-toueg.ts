/**
 * Srikanth and Toueg's broadcast gives a message the effect of a signature: it cannot be forged,
 * and once a loyal node accepts it, all do. A node echoes the message if it has it from the source,
 * or from so many nodes that one is loyal, and accepts it after n - t echoes. This needs n > 3t.
 *
 * Source    Srikanth & Toueg, "Simulating Authenticated Broadcasts to Derive Simple Fault-Tolerant
 *           Algorithms" (1987), the broadcast primitive for asynchronous systems.
 * Network   delivers every message of a loyal node once, in any order, over authenticated channels.
 * Left out  The message's content and round: each has its own instance of the protocol. A node
 *           joins after t + 1 echoes, the fewest that are safe; any number up to n - 2t will do.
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

const Node = S.Struct({
  /** Only ever true at the source. */
  hasBroadcast: S.Boolean,
  phase: S.Literal("waiting", "echoed", "accepted"),
  /** The nodes whose Echo has arrived, including this one. */
  echoes: S.ReadonlySet(NodeId),
});
type Node = typeof Node.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 100),
    traitors: int(0, "nodes"),
    /** The number of echoes after which a node echoes the message itself. */
    join: int(1, "nodes + 1"),
    /** The number of echoes after which a node accepts the message. */
    accept: int(0, "nodes"),
  }),
  roles: {
    source: { state: Node, receives: { Echo: {} }, requests: { Broadcast: {} } },
    relay: { state: Node, receives: { Init: {}, Echo: {} } },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type Context = Voter<"join" | "accept">;

const count = (node: Node, { parameters }: Context, ...sends: readonly Send[]) =>
  become<Node>(
    atLeast(parameters.accept, node.echoes) ? { ...node, phase: "accepted", echoes: empty } : node,
    ...sends,
  );

/** Sends the node's only Echo, unless it has done so. */
const echo = (node: Node, context: Context, ...sends: readonly Send[]) => {
  if (node.phase !== "waiting") return become(node, ...sends);
  const echoed: Node = { ...node, phase: "echoed", echoes: add(node.echoes, context.self) };
  return count(echoed, context, ...sends, to(others(context), "Echo"));
};

const relay = rules.relay({
  Init: cite("broadcast primitive, echo", (node, { from }, context) =>
    node.phase === "waiting" && context.nodes.source.includes(from) ? echo(node, context) : null,
  ),
  Echo: cite("broadcast primitive, echo and accept", (node, { from }, context) => {
    if (node.phase === "accepted" || hasVoted(node.echoes, from)) return null;
    const next = { ...node, echoes: add(node.echoes, from) };
    if (node.phase === "echoed") return count(next, context);
    return atLeast(context.parameters.join, next.echoes) ? echo(next, context) : become(next);
  }),
});

const source = rules.source({
  Broadcast: cite("broadcast primitive, init", (node, _, context) =>
    node.hasBroadcast
      ? null
      : echo({ ...node, hasBroadcast: true }, context, to(others(context), "Init")),
  ),
  Echo: relay.Echo,
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const hasAccepted = ({ phase }: Node): boolean => phase === "accepted";
const accepted = observe({ source: hasAccepted, relay: hasAccepted });
const progress = observe({
  source: (node) => ({ hasBroadcast: node.hasBroadcast, hasAccepted: hasAccepted(node) }),
  relay: hasAccepted,
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const withOneFewer = (threshold: "join" | "accept") => {
  const Echo = offBy(-1, threshold, relay.Echo);
  return { source: { Echo }, relay: { Echo } };
};

const start: Node = { hasBroadcast: false, phase: "waiting", echoes: empty };

export default model({
  name: "srikanth-toueg",
  source: "Srikanth & Toueg 1987",
  population: ({ nodes }) => ({ source: 1, relay: nodes - 1 }),
  traitors: "traitors",
  predicts: ({ nodes, traitors }) => holdsAbove(3, nodes, traitors),
  grid: { nodes: "3..5", traitors: "0..1" },
  thresholds: { join: "t + 1", accept: "n - t" },
  resilience: "n > 3t",
  votes: { source: { Echo: "echoes" }, relay: { Echo: "echoes" } },
  initial: { source: () => [become(start)], relay: () => [become(start)] },
  rules: { source, relay },
  properties: {
    /** No loyal node accepts a message that a loyal source has not broadcast. */
    unforgeability: always(progress, ({ source, relay }) =>
      source.every((node) => node.hasBroadcast || !(node.hasAccepted || relay.includes(true))),
    ),
    /** At quiescence, a loyal source has broadcast, and every loyal node has accepted. */
    correctness: atQuiescence(
      accepted,
      (seen) => seen.source.length === 0 || ofAllRoles(seen).every(Boolean),
    ),
    /** At quiescence, either all loyal nodes have accepted or none has. */
    relay: atQuiescence(accepted, (seen) => new Set(ofAllRoles(seen)).size <= 1),
    "all-accept": sometimes(accepted, (seen) => ofAllRoles(seen).every(Boolean)),
  },
  scenarios: {
    "four-nodes": {
      parameters: { nodes: 4, traitors: 1 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 568 },
    },
    /** Among three nodes, a traitor's echo lets one node accept, and the other never joins. */
    "three-nodes": {
      parameters: { nodes: 3, traitors: 1 },
      symmetric: true,
      expect: { verdict: "violated", property: "relay", length: 3 },
    },
  },
  bugs: {
    /** Joins after t echoes, which may all come from traitors. */
    "joins-a-traitor": {
      breaks: "unforgeability",
      in: "four-nodes",
      length: 3,
      rules: withOneFewer("join"),
    },
    /** Accepts after n - t - 1 echoes, of which too few are loyal to make the others join. */
    "accepts-too-early": {
      breaks: "relay",
      in: "four-nodes",
      length: 4,
      rules: withOneFewer("accept"),
    },
  },
});

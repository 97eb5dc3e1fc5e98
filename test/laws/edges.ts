/**
 * Edge cases that uniform generation hits once in thousands of models. Each metamorphic test steers
 * a share of its models to them, so that the few hundred of `npm test` reach each one.
 */
import type { Prng } from "../fuzz/prng.ts";
import type { Spec } from "./table-models.ts";
import { HAZARDS, type VoteSpec } from "./vote-models.ts";

const STEERED_SHARE = 0.3;

/** Sometimes overrides parts of a random model's description with those of an edge case. */
export const steered = <S>(prng: Prng, spec: S, edges: readonly Partial<S>[]): S =>
  prng.chance(STEERED_SHARE) ? { ...spec, ...prng.pick(edges) } : spec;

type Edges = readonly Partial<Spec>[];

const about = (
  kind: Spec["properties"][number]["kind"],
  readsInbox = false,
): Spec["properties"] => [{ kind, of: "every", x: 2, readsInbox }];
const COUNTER = { "node.A": { "00": [1], "10": [3], "30": [2] } } as const;

export const OF_LOSS: Edges = [
  // Edge case: the inbox becomes empty only if a message is lost.
  {
    tables: { "node.A": { "10": [0, "self", "Pong"] } },
    starts: [1],
    properties: about("always", true),
  },
  // Edge case: only a message loss keeps the run within the bound on messages in flight.
  {
    tables: { "node.A": { "00": [1, "self", "Pong"], "10": [3, "self", "Ping"], "30": [2] } },
    properties: about("always"),
    pings: false,
    scenario: { caps: { inFlight: 1 } },
  },
];

export const OF_OBSOLETE: Edges = [
  // Edge case: the inbox is empty only because its message is pruned as obsolete.
  {
    tables: { "node.A": { "10": [0, "self", "Pong"] } },
    starts: [1],
    properties: about("always", true),
    obsoleteAt: 0,
  },
];

export const OF_FAIRNESS: Edges = [
  // Edge case for fairness: messages keep a node busy, and neither of two timers stays enabled.
  {
    tables: {
      "hub.Ping": { "00": [0, "from", "Pong"] },
      "node.Pong": { "00": [1, "from", "Ping"], "10": [0, "from", "Ping"] },
      "node.A": { "00": [2] },
      "node.B": { "10": [2] },
    },
    pings: true,
    properties: about("eventually"),
  },
];

/**
 * A liveness property that holds trivially unless the Byzantine node is `hub`. Otherwise a
 * violation with another Byzantine node could mask one that the search misses.
 */
const OF_LOYAL_NODES = [{ ...about("eventually")[0]!, needsLoyal: 2 }];

export const OF_TRAITORS: Edges = [
  // A client request that only sends a message is a step, so a fair run may repeat it forever.
  {
    tables: { "hub.Ping": { "00": [0] }, "node.Pick": { "00": [0, "hub", "Ping"], "01": [2] } },
    properties: OF_LOYAL_NODES,
    scenario: { network: "latest" },
  },
  // Edge case: the `hub` node never answers, and a perfect failure detector never suspects it.
  {
    tables: { "node.Pong": { "00": [2] }, "node.Down": { "00": [2] } },
    properties: OF_LOYAL_NODES,
    scenario: { perfect: ["Down"] },
  },
];

export const OF_BUDGETS: Edges = [
  { tables: COUNTER, properties: about("alwaysPossible"), scenario: { limits: { A: 2 } } },
  { tables: COUNTER, properties: about("always"), pings: false, scenario: { symmetric: true } },
];

/**
 * Base model with two learners, which can disagree only if a rule or property uses votes for more
 * than counting a quorum.
 */
const SPLIT = {
  holds: "records",
  voters: 2,
  learners: 2,
  quorum: 2,
  values: 2,
  kinds: ["always"],
  scenario: { parameters: { traitors: 0 } },
} as const;

export const OF_VOTES: readonly Partial<VoteSpec>[] = [
  ...HAZARDS.filter((hazard) => /counts all|reads the votes$/.test(hazard)).map((hazard) => ({
    ...SPLIT,
    hazards: [hazard],
  })),
  // Two learners reach a quorum only if the third, a traitor, forwards votes.
  {
    ...SPLIT,
    holds: "signed",
    voters: 1,
    learners: 3,
    values: 1,
    kinds: ["sometimes"],
    hazards: ["a voter addresses one learner"],
    scenario: { parameters: { traitors: 1 } },
  },
];

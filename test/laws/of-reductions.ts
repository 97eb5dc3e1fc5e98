/** Laws of reductions: each gives the verdict of the plain search, or names its assumption. */
import { strict as assert } from "node:assert";
import type { Dice } from "../fuzz/dice.ts";
import * as edges from "./edges.ts";
import { law } from "./law.ts";
import { checked, expectSame, MAX_STATES, reference, varied } from "./outcome.ts";
import { modelOf, randomSpec, type Spec } from "./table-models.ts";
import { randomVotes, voteModelOf } from "./vote-models.ts";

const FAVOURED = [
  "node.A",
  "node.Pong",
  "node.Pick",
  "joint.Meet",
  "history",
  "obsolete",
  "initial",
];

/**
 * Generates a model in which a rule, recorder, initial state, `obsolete` predicate or property
 * often breaks symmetry.
 */
const nearlySymmetric = (dice: Dice): Spec => {
  const spec = randomSpec(dice);
  const nodes = dice.pick([2, 3, 3]);
  const favours = { part: dice.pick(FAVOURED), rank: dice.below(nodes), x: dice.below(4) };
  return {
    ...spec,
    nodes,
    claims: spec.claims.map((claim) =>
      dice.chance(0.2) ? { ...claim, of: dice.below(nodes) } : claim,
    ),
    ...(dice.chance(0.5) && { favours }),
    ...(dice.chance(0.35) && { obsoleteAt: dice.pick([1, 1, 2, 3]) }),
    scenario: { ...spec.scenario, ...(dice.chance(0.1) && { lossy: true }) },
  };
};

const symmetry = law({
  name: "symmetry",
  claim: "a symmetric search equals the plain one",
  draw: nearlySymmetric,
  test: async (spec) => {
    const model = modelOf(spec);
    const plain = await checked(model);
    if (plain.stopped !== null) return null;
    const reduced = await checked(varied(model, { symmetric: true }));
    if (plain.problem === null) return expectSame(reduced, plain);
    assert.equal(reduced.verdict, "invalid-model");
    return [plain.verdict];
  },
  covers: ["reduced", "fell back", "violated", "holds-within-bounds", "invalid-model"],
  byDay: 200,
});

/**
 * Generates three counters with at most one asymmetry. Random models rarely show one in their
 * verdict; here the status of a census witness does.
 */
const oneAsymmetry = (dice: Dice): Spec => {
  const part = dice.pick(["node.A", "joint.Meet", "history", "initial", "property", "none"]);
  const [rank, x] = [dice.below(3), dice.below(2)];
  const counter: Spec["tables"][string] = dice.chance(0.5) ? { "00": [1], "10": [3] } : { "00": [1] };
  const kind = dice.pick(["always", "sometimes", "leadsTo"] as const);
  return {
    nodes: 3,
    tables: { [part === "joint.Meet" ? part : "node.A"]: counter },
    starts: [0],
    pings: false,
    claims: part === "property" ? [{ kind, of: rank, x, readsInbox: false, isAlone: true }] : [],
    scenario: {},
    favours: { part, rank, x },
    hasCensus: true,
  };
};

const asymmetry = law({
  name: "asymmetry",
  claim: "a symmetric search reaches the orbits of the plain one, or falls back",
  draw: oneAsymmetry,
  test: async (spec) => {
    const model = modelOf(spec);
    return expectSame(await checked(varied(model, { symmetric: true })), await checked(model));
  },
  covers: ["reduced", "fell back"],
  byDay: 40,
});

const countedVotes = law({
  name: "counted-votes",
  claim: "counted votes equal votes that are delivered one by one",
  draw: (dice) => ({
    ...edges.steered(dice, randomVotes(dice), edges.OF_VOTES),
    isSymmetric: dice.chance(0.25),
  }),
  test: async (spec) => {
    const model = voteModelOf(spec);
    const limits = { maxStates: 4 * MAX_STATES };
    const plain = await reference(model, limits);
    if (plain === null) return null;
    const more = { countsVotes: true, ...(spec.isSymmetric && { symmetric: true }) };
    return expectSame(await checked(varied(model, more), { maxStates: Infinity }), plain);
  },
  covers: ["reduced", "fell back", "violated", "holds-within-bounds"],
  byDay: 200,
});

const lossy = law({
  name: "lossy",
  claim: "lossy equals drop: Infinity",
  draw: (dice) => edges.steered(dice, randomSpec(dice), edges.OF_LOSS),
  test: async (spec) => {
    const model = modelOf(spec);
    const plain = await reference(varied(model, { faults: { drop: Infinity } }));
    if (plain === null) return null;
    const reduced = await checked(varied(model, { lossy: true }));
    return reduced.stopped === null ? expectSame(reduced, plain) : null;
  },
  covers: ["reduced", "fell back", "violated", "holds-within-bounds"],
  byDay: 200,
});

const obsolete = law({
  name: "obsolete",
  claim: "an obsolete declaration is refused, changes no status, or is named in the verdict",
  draw: (dice) => ({
    obsoleteAt: dice.pick([1, 2, 2, 3]),
    ...edges.steered(dice, randomSpec(dice), edges.OF_OBSOLETE),
    more: dice.pick([{}, {}, { lossy: true }, { faults: { drop: 1 } }, { perfect: ["Down"] }]),
  }),
  test: async ({ obsoleteAt, more, ...spec }) => {
    const plain = await reference(varied(modelOf(spec), more));
    // Obsolete messages do not count against caps, so caps bound a different set of states.
    if (plain === null || plain.cut > 0) return null;
    const reduced = await checked(varied(modelOf({ ...spec, obsoleteAt }), more));
    if (reduced.problem?.rule.startsWith("obsolete.")) return ["refused"];
    if (reduced.assumptions?.some((one) => one.includes("obsolete"))) return ["assumed"];
    return [...expectSame(reduced, plain), ...(reduced.states < plain.states ? ["smaller"] : [])];
  },
  covers: ["refused", "assumed", "smaller"],
  byDay: 200,
});

export const OF_REDUCTIONS = [symmetry, asymmetry, countedVotes, lossy, obsolete];

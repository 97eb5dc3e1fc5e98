/** Metamorphic laws: each state-space reduction preserves the verdict, or names its assumption. */
import { strict as assert } from "node:assert";
import type { Prng } from "../fuzz/prng.ts";
import { addsVacuity, assumptionsOf, ONLY_OBSOLETE_STEPS } from "./claims.ts";
import * as edges from "./edges.ts";
import { defaults } from "./of-defaults.ts";
import { law } from "./law.ts";
import { checked, expectSame, MAX_STATES, reference, varied } from "./outcome.ts";
import { KINDS, modelOf, randomSpec, type Spec } from "./table-models.ts";
import { randomVotes, voteModelOf } from "./vote-models.ts";
import { randomMessages, messageModelOf } from "./message-models.ts";
import { PARTIAL_ORDER } from "../../checks/results/constants.ts";
import type { CheckReport } from "../../checks/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import { KINDS as PROPERTY_KINDS } from "../../checks/model/kinds.ts";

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
 * Generates a model in which a rule, history variable update, initial state, `obsolete` predicate
 * or property often breaks symmetry.
 */
export const nearlySymmetric = (prng: Prng, kinds = KINDS): Spec => {
  const spec = randomSpec(prng, kinds);
  const nodes = prng.pick([2, 3, 3]);
  const favours = { part: prng.pick(FAVOURED), rank: prng.below(nodes), x: prng.below(4) };
  return {
    ...spec,
    nodes,
    properties: spec.properties.map((property) =>
      prng.chance(0.2) ? { ...property, of: prng.below(nodes) } : property,
    ),
    ...(prng.chance(0.5) && { favours }),
    ...(prng.chance(0.35) && { obsoleteAt: prng.pick([1, 1, 2, 3]) }),
    scenario: { ...spec.scenario, ...(prng.chance(0.1) && { lossy: true }) },
  };
};

const symmetry = law({
  name: "symmetry",
  statement: "a symmetric search equals the plain one",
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
  quickModels: 200,
});

/**
 * Generates a model of three counters in which at most one part breaks node symmetry. That rarely
 * affects a random model's verdict; here a reachability property for each multiset of counter
 * values exposes it.
 */
const oneAsymmetry = (prng: Prng): Spec => {
  const part = prng.pick(["node.A", "joint.Meet", "history", "initial", "property", "none"]);
  const [rank, x] = [prng.below(3), prng.below(2)];
  const counter: Spec["tables"][string] = prng.chance(0.5)
    ? { "00": [1], "10": [3] }
    : { "00": [1] };
  const kind = prng.pick(["always", "sometimes", "leadsTo"] as const);
  return {
    nodes: 3,
    tables: { [part === "joint.Meet" ? part : "node.A"]: counter },
    starts: [0],
    pings: false,
    properties:
      part === "property" ? [{ kind, of: rank, x, readsInbox: false, isAlone: true }] : [],
    scenario: {},
    favours: { part, rank, x },
    hasCensus: true,
  };
};

const asymmetry = law({
  name: "asymmetry",
  statement: "a symmetric search reaches the orbits of the plain one, or falls back",
  draw: oneAsymmetry,
  test: async (spec) => {
    const model = modelOf(spec);
    return expectSame(await checked(varied(model, { symmetric: true })), await checked(model));
  },
  covers: ["reduced", "fell back"],
  quickModels: 40,
});

const countedVotes = law({
  name: "counted-votes",
  statement: "counted votes equal votes that are delivered one by one",
  draw: (prng) => ({
    ...edges.steered(prng, randomVotes(prng), edges.OF_VOTES),
    isSymmetric: prng.chance(0.25),
  }),
  test: async (spec) => {
    const model = voteModelOf(spec);
    const limits = { maxStates: 4 * MAX_STATES };
    const plain = await reference(model, limits);
    if (plain === null) return null;
    const more = { countsVotes: true, ...(spec.isSymmetric && { symmetric: true }) };
    const counted = await checked(varied(model, more), { maxStates: Infinity });
    assert.equal(counted.verdict, plain.verdict);
    return expectSame(counted, plain);
  },
  covers: ["reduced", "fell back", "violated", "holds-within-bounds"],
  quickModels: 200,
});

const lossy = law({
  name: "lossy",
  statement: "lossy equals drop: Infinity",
  draw: (prng) => edges.steered(prng, randomSpec(prng), edges.OF_LOSS),
  test: async (spec) => {
    const model = modelOf(spec);
    const plain = await reference(varied(model, { faults: { drop: Infinity }, unused: ["drop"] }));
    if (plain === null) return null;
    const reduced = await checked(varied(model, { lossy: true }));
    return reduced.stopped === null ? expectSame(reduced, plain) : null;
  },
  covers: ["reduced", "fell back", "violated", "holds-within-bounds"],
  quickModels: 200,
});

const obsolete = law({
  name: "obsolete",
  statement: "an obsolete declaration is refused, changes no status, or is named in the verdict",
  draw: (prng) => ({
    obsoleteAt: prng.pick([1, 2, 2, 3]),
    ...edges.steered(prng, randomSpec(prng), edges.OF_OBSOLETE),
    more: prng.pick([{}, {}, { lossy: true }, { faults: { drop: 1 } }, { perfect: ["Down"] }]),
  }),
  test: async ({ obsoleteAt, more, ...spec }) => {
    const plain = await reference(varied(modelOf(spec), more));
    // Obsolete messages do not count against the bounds on messages in flight, so those bounds cut
    // off a different set of states.
    if (plain === null || plain.cut > 0) return null;
    const reduced = await checked(varied(modelOf({ ...spec, obsoleteAt }), more));
    if (reduced.problem?.rule.startsWith("obsolete.")) return ["refused"];
    if (assumptionsOf(reduced).some((assumption) => assumption.includes("obsolete")))
      return ["assumed"];
    // A message that was removed as obsolete cannot be dropped.
    if (addsVacuity(reduced, plain, ONLY_OBSOLETE_STEPS)) return null;
    return [...expectSame(reduced, plain), ...(reduced.states < plain.states ? ["smaller"] : [])];
  },
  covers: ["refused", "assumed", "smaller"],
  quickModels: 200,
});

const ROOMY = { maxStates: 4 * MAX_STATES };

/** Compares a check with `reduce` to the full one, and returns coverage labels. */
export const comparedWithReduce = async (model: Model): Promise<readonly string[] | null> => {
  const first = await checked(model);
  if (first.stopped !== null) return null;
  // The reduced searches get more room, in which a verification may be completed.
  const plain = assumptionsOf(first).length === 0 ? first : await checked(model, ROOMY);
  // The scenario's field takes urgent steps, and the option also defers steps.
  const labels = await comparedWith(plain, varied(model, { reduce: true }));
  return [...new Set([...labels, ...(await comparedWith(plain, model))])];
};

const comparedWith = async (plain: CheckReport, model: Model): Promise<readonly string[]> => {
  const reduced = await checked(model, { ...ROOMY, reduce: true });
  assert.equal(reduced.verdict, plain.verdict);
  if (plain.problem !== null) return [plain.verdict];
  const labels = expectSame(reduced, plain);
  for (const [at, { rule, fired }] of reduced.rules.entries())
    assert.ok(!fired || plain.rules[at]!.fired, rule);
  assert.equal(reduced.counterexample?.length, plain.counterexample?.length);
  if (reduced.states + reduced.cut >= plain.states + plain.cut) return labels;
  // With no room for the full search, the counterexample is the reduced search's own, shrunk.
  const name = plain.properties.findLast(({ status }) => status === "violated")?.name;
  const tight = { reduce: true, goOn: false, maxStates: reduced.states + reduced.cut };
  const alone = name === undefined ? null : await checked(model, { ...tight, properties: [name] });
  const isShrunk = alone?.reduced !== undefined && alone.counterexample?.minimal === false;
  return [
    ...labels,
    ...(reduced.reduced ?? []).map((reduction) => `smaller with ${reduction}`),
    ...(isShrunk ? ["shrunk"] : []),
  ];
};

const partialOrder = law({
  name: "reduce",
  statement: "a search with reduce observes the states, steps and ends of the full one",
  draw: randomMessages,
  test: (spec) => comparedWithReduce(messageModelOf(spec)),
  covers: [...PARTIAL_ORDER.map((reduction) => `smaller with ${reduction}`), "fell back", "shrunk"],
  quickModels: 200,
});

const partialOrderCombined = law({
  name: "reduce-combined",
  statement: "reduce changes no status, whatever other reductions and properties a scenario has",
  draw: (prng) => {
    const safety = KINDS.filter((kind) => PROPERTY_KINDS[kind].scope !== "run");
    const spec = nearlySymmetric(prng, prng.chance(0.9) ? safety : KINDS);
    return {
      ...spec,
      scenario: { ...spec.scenario, ...(prng.chance(0.5) && { symmetric: true }) },
    };
  },
  test: (spec) => comparedWithReduce(modelOf(spec)),
  covers: ["reduced", "fell back", "violated", "holds-within-bounds"],
  quickModels: 100,
});

export const OF_REDUCTIONS = [
  symmetry,
  asymmetry,
  countedVotes,
  lossy,
  obsolete,
  partialOrder,
  partialOrderCombined,
  defaults,
];

/** Metamorphic laws of strong fairness, `eventuallyAlways` and `forEach`. */
import { strict as assert } from "node:assert";
import { check } from "../../checks/analyses/check/check.ts";
import { follow, simulate, type CheckReport } from "../../checks/index.ts";
import type { Model, Property } from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";
import { eagerLiveness } from "../support/looks.ts";
import { expectSameOnThreads } from "../support/threads.ts";
import { law } from "./law.ts";
import {
  checked,
  expectSame,
  expectStillViolated,
  MAX_STATES,
  reference,
  statusesOf,
  varied,
} from "./outcome.ts";
import { modelOf, randomSpec, type Spec } from "./table-models.ts";

const withProperties = (model: Model, change: (property: Property) => Property): Model => ({
  ...model,
  properties: Object.fromEntries(
    Object.entries(model.properties).map(([name, property]) => [name, change(property)]),
  ),
});

/** Replaces `infinitelyOften` by `eventuallyAlways`, which implies it. */
const staying = (model: Model): Model =>
  withProperties(model, (property) =>
    property.kind === "infinitelyOften" ? { ...property, kind: "eventuallyAlways" } : property,
  );

const drawStrong = (prng: Prng) => {
  const drawn = randomSpec(prng, ["eventually", "infinitelyOften", "infinitelyOften", "leadsTo"]);
  const faults = prng.chance(0.4) ? { faults: { drop: Infinity } } : {};
  const spec: Spec = {
    ...drawn,
    scenario: { ...drawn.scenario, ...faults },
    ...(prng.chance(0.15) && { traitors: 1, nodes: 2 }),
  };
  return { spec, stronglyFair: prng.some(["Ping", "Pong", "A", "B", "Pick"], 0.6) };
};

const strength = law({
  name: "strong-fairness",
  statement: "strong fairness only removes runs, and eventuallyAlways implies infinitelyOften",
  draw: drawStrong,
  test: async ({ spec, stronglyFair }) => {
    const model = varied(modelOf(spec), { stronglyFair });
    const strong = await reference(model);
    if (strong === null) return null;
    const weak = await checked(modelOf(spec));
    for (const [at, { status }] of strong.properties.entries())
      if (status === "violated") assert.equal(weak.properties[at]!.status, "violated");
    const stays = await checked(staying(model));
    if (spec.nodes > 1)
      expectSame(await checked(varied(staying(model), { symmetric: true })), stays);
    const hasMattered = weak.verdict === "violated" && strong.verdict !== "violated";
    return [...expectStillViolated(strong, stays), ...(hasMattered ? ["needs strong"] : [])];
  },
  covers: ["infinitelyOften", "needs strong"],
  quickModels: 40,
});

const guided = law({
  name: "guided-strong",
  statement: "under strong fairness, guided simulation violates only what check violates",
  draw: drawStrong,
  test: async ({ spec, stronglyFair }) => {
    const model = staying(varied(modelOf(spec), { stronglyFair }));
    const whole = await reference(model);
    if (whole === null) return null;
    const { property, counterexample } = await simulate(model, { guided: true, runs: 50 });
    if (counterexample === null) return [];
    const { kind, status } = whole.properties.find(({ name }) => name === property)!;
    assert.equal(status, "violated");
    assert.equal(follow(model, counterexample.path!).outcome, "violates");
    return [kind, counterexample.loop === counterexample.length ? "stutters" : "cycles"];
  },
  covers: ["eventuallyAlways", "cycles"],
  quickModels: 40,
});

const eachNode = law({
  name: "for-each",
  statement: "forEach gives each node the status of the property written out for it",
  draw: (prng) => ({
    spec: { ...randomSpec(prng), nodes: 2 },
    more: prng.pick([{}, { symmetric: true }, { lossy: true }, { reduce: true }]),
  }),
  test: async ({ spec, more }) => {
    const about = (of: number): Model =>
      modelOf({ ...spec, properties: spec.properties.map((property) => ({ ...property, of })) });
    const each = withProperties(about(0), (property) => ({ ...property, forEach: ["node"] }));
    const labels: string[] = [];
    const actual = await reference(varied(each, more));
    for (const node of [0, 1]) {
      const plain = await reference(varied(about(node), "lossy" in more ? more : {}));
      if (plain === null || actual === null) return null;
      for (const { name, status } of plain.properties) {
        assert.ok(statusesOf(actual).includes(`${name}@node${node + 1} ${status}`), name);
        labels.push(status);
      }
    }
    return labels;
  },
  covers: ["holds", "violated", "met"],
  quickModels: 40,
});

const drawReduced = (prng: Prng) => ({
  spec: {
    ...randomSpec(prng, ["eventually", "infinitelyOften", "leadsTo", "alwaysPossible"]),
    nodes: prng.pick([2, 2, 3]),
  },
  more: prng.pick([{}, {}, { symmetric: true }, { lossy: true }]),
});

/** Asserts that a check of a part of the states says nothing that the whole check does not. */
const expectPartOf = (part: CheckReport, whole: CheckReport): void => {
  if (part.verdict !== "budget-exceeded") assert.equal(part.verdict, whole.verdict);
  for (const status of statusesOf(part))
    assert.ok(status.endsWith("unknown") || statusesOf(whole).includes(status), status);
};

const looks = law({
  name: "early-looks",
  statement: "a look during the search finds a true violation, or changes nothing in the report",
  draw: (prng) => ({ ...drawReduced(prng), share: prng.pick([1, 2]), isShared: prng.chance(0.1) }),
  test: async ({ spec, more, share, isShared }) => {
    const model = varied(modelOf(spec), more);
    const whole = await reference(model);
    if (whole === null) return null;
    const eager = eagerLiveness(share);
    if (isShared) await expectSameOnThreads(model, { ...eager, maxStates: MAX_STATES });
    const early = await checked(model, { ...eager, goOn: false });
    expectPartOf(early, whole);
    assert.equal(early.verdict, whole.verdict);
    if (early.verdict === "violated")
      return early.states < whole.states ? ["early", ...Object.keys(more)] : [];
    assert.deepEqual({ ...early, seconds: 0 }, { ...whole, seconds: 0 });
    return [early.verdict];
  },
  covers: ["early", "lossy", "holds-within-bounds"],
  quickModels: 40,
});

const growingBudgets = law({
  name: "growing-budgets",
  statement:
    "a larger budget never loses a liveness violation, and each is one of the whole search",
  draw: (prng) => ({ ...drawReduced(prng), isDepth: prng.chance(0.4) }),
  test: async ({ spec, more, isDepth }) => {
    const model = varied(modelOf(spec), more);
    const whole = await reference(model);
    if (whole === null) return null;
    const labels: string[] = [];
    let before: readonly string[] = [];
    for (const share of [0.2, 0.5, 0.9]) {
      const budget = isDepth
        ? { maxDepth: Math.ceil(share * whole.depth) }
        : { maxStates: Math.ceil(share * whole.states) };
      const part = await checked(model, budget);
      expectPartOf(part, whole);
      for (const status of before) assert.ok(statusesOf(part).includes(status), status);
      before = statusesOf(part).filter((status) => status.endsWith("violated"));
      if (part.stopped !== null) labels.push(part.verdict);
    }
    expectPartOf(await check(model, { goOn: true, signal: AbortSignal.abort() }), whole);
    return labels;
  },
  covers: ["violated", "budget-exceeded"],
  quickModels: 25,
});

export const OF_LIVENESS = [strength, guided, eachNode, looks, growingBudgets];

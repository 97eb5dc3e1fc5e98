/**
 * Metamorphic laws of fairness and bounds: adding runs, renaming, or limiting the search hides no
 * violation.
 */
import { strict as assert } from "node:assert";
import type { Prng } from "../fuzz/prng.ts";
import * as edges from "./edges.ts";
import { law } from "./law.ts";
import {
  checked,
  expectSameStatuses,
  expectStillViolated,
  reference,
  statusesOf,
  varied,
} from "./outcome.ts";
import { modelOf, randomSpec, type Spec } from "./table-models.ts";

const MONOTONE = ["always", "alwaysStep", "eventually", "infinitelyOften", "leadsTo"] as const;

/**
 * Picks a random scenario change that only adds runs. Restarts are excluded: they are weakly fair,
 * so allowing them removes the runs in which a node stays down.
 */
const moreRunsOf = (prng: Prng, network: string): object =>
  prng.pick([
    { lossy: true },
    { unfair: prng.some(["Ping", "Pong", "A", "B", "Pick"], 0.4) },
    { unfair: ["Pong"] },
    { faults: { drop: prng.pick([1, Infinity]) } },
    { faults: { [prng.pick(["partition", "oneWay", "crashMidStep"])]: 1 } },
    ["set", "latest"].includes(network) ? { resetsLinks: undefined } : { faults: { duplicate: 1 } },
  ]);

const moreRuns = law({
  name: "more-runs",
  statement: "loss, more faults and less fairness never turn a violation into holds",
  draw: (prng) => {
    const spec = edges.steered(prng, randomSpec(prng, MONOTONE), edges.OF_FAIRNESS);
    return { spec, more: moreRunsOf(prng, (spec.scenario as { network: string }).network) };
  },
  test: async ({ spec, more }) => {
    const model = modelOf(spec);
    const fewer = await reference(model);
    if (fewer?.verdict !== "violated") return null;
    return expectStillViolated(fewer, await checked(varied(model, more)));
  },
  covers: MONOTONE,
  quickModels: 200,
});

const traitors = law({
  name: "traitors",
  statement: "a traitor, who may do all that a loyal node does, never turns a violation into holds",
  draw: (prng) => {
    const spec = randomSpec(prng, MONOTONE);
    // Traitors take part in no atomic multi-node step, and their messages are in no inbox.
    const { "joint.Meet": _, ...tables } = spec.tables;
    const properties = spec.properties.map((property) => ({ ...property, readsInbox: false }));
    const detector = prng.pick([{}, { perfect: ["Down"] }, { silence: ["Down"] }]);
    const scenario = { ...spec.scenario, ...detector };
    const drawn: Spec = { ...spec, nodes: 2, tables, properties, scenario };
    return edges.steered(prng, drawn, edges.OF_TRAITORS);
  },
  test: async (spec) => {
    const loyal = await reference(modelOf(spec));
    if (loyal?.verdict !== "violated") return null;
    return expectStillViolated(loyal, await checked(modelOf({ ...spec, traitors: 1 })));
  },
  covers: MONOTONE,
  quickModels: 100,
});

const jointSteps = law({
  name: "joint-steps",
  statement: "a joint step that leaves its partner as it is equals a request",
  draw: (prng) => {
    const spec = randomSpec(prng);
    const { network } = spec.scenario as { network: string };
    return { ...spec, scenario: { network } };
  },
  test: async (spec) => {
    const request = await reference(modelOf(spec));
    return (
      request &&
      expectSameStatuses(await checked(modelOf({ ...spec, picksJointly: true })), request)
    );
  },
  covers: ["violated", "holds-within-bounds"],
  quickModels: 150,
});

const budgets = law({
  name: "budgets",
  statement: "a search budget gives the unlimited verdict, or budget-exceeded",
  draw: (prng) => {
    const spec = {
      ...edges.steered(prng, randomSpec(prng), edges.OF_BUDGETS),
      nodes: prng.pick([2, 2, 3]),
    };
    const more = prng.pick([{}, { symmetric: true }, { symmetric: true }, { lossy: true }]);
    const budget = prng.chance(0.5)
      ? { maxDepth: 1 + prng.below(5) }
      : { maxStates: 1 + prng.below(30) };
    return { spec, more, budget, goOn: prng.chance(0.5), counterexamples: 1 + prng.below(2) };
  },
  test: async ({ spec, more, budget, ...options }) => {
    const model = varied(modelOf(spec), more);
    const whole = await reference(model);
    if (whole === null) return null;
    const part = await checked(model, { ...budget, ...options });
    if (part.verdict !== "budget-exceeded") assert.equal(part.verdict, whole.verdict);
    const single = await checked(model, { ...budget, ...options, counterexamples: 1 });
    assert.equal(part.verdict, single.verdict, "more counterexamples cost the verdict");
    assert.equal(part.counterexample === null, part.verdict !== "violated");
    const known = statusesOf(part).filter((status) => !status.endsWith("unknown"));
    assert.deepEqual(
      known.filter((status) => !statusesOf(whole).includes(status)),
      [],
    );
    return [part.verdict];
  },
  covers: ["budget-exceeded", "violated", "holds-within-bounds"],
  quickModels: 200,
});

const renaming = law({
  name: "renaming",
  statement: "renaming and reordering nodes changes nothing",
  draw: (prng) => {
    const spec = randomSpec(prng);
    const properties = spec.properties.map((property) =>
      prng.chance(0.3) ? { ...property, of: prng.below(2) } : property,
    );
    const favours = {
      part: prng.pick(["node.A", "node.Pong", "initial"]),
      rank: 0,
      x: prng.below(4),
    };
    const more = prng.pick([
      {},
      { symmetric: true },
      { lossy: true },
      { faults: { partition: 1 } },
    ]);
    return {
      spec: { ...spec, nodes: 2, claims: properties, ...(prng.chance(0.5) && { favours }) },
      more,
    };
  },
  test: async ({ spec, more }) => {
    const named = await reference(varied(modelOf(spec), more));
    if (named === null) return null;
    const renamed = await checked(varied(modelOf({ ...spec, isRenamed: true }), more));
    assert.deepEqual([renamed.verdict, renamed.states], [named.verdict, named.states]);
    return expectSameStatuses(renamed, named);
  },
  covers: ["violated", "holds-within-bounds"],
  quickModels: 100,
});

export const OF_RUNS = [moreRuns, traitors, jointSteps, budgets, renaming];

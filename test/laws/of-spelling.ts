/** Laws of the methods that read a model's source: how it is spelt decides no verdict. */
import { strict as assert } from "node:assert";
import { check } from "../../checks/analyses/check/check.ts";
import { prove } from "../../checks/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";
import { law } from "./law.ts";
import { instrument, lower, modelIn } from "./respelling.ts";

/** Ways to write `(list, wanted) => ...`, which tests whether some node has a value. */
const UNORDERED = [
  "list.some((value) => value === wanted)",
  "!list.every((value) => value !== wanted)",
  "list.includes(wanted)",
  "list.filter((value) => value === wanted).length > 0",
  "list.map((value) => value === wanted).some(Boolean)",
  "new Set(list).has(wanted)",
  "[...list].includes(wanted)",
  "list.reduce((sum, value) => sum + (value === wanted ? 1 : 0), 0) > 0",
  "{ for (const value of list) if (value === wanted) return true; return false; }",
  "{ return list.filter(isWanted).length > 0; function isWanted(value) { return value === wanted; } }",
];
/** Further ways, which `prove` only samples. */
const ORDERED = [
  "list.indexOf(wanted) >= 0",
  "list.findIndex((value) => value === wanted) !== -1",
  "list.find((value) => value === wanted) !== undefined",
  "{ for (let at = 0; at < list.length; at++) if (list[at] === wanted) return true; return false; }",
  "{ let count = 0; list.forEach((value) => { if (value === wanted) count++; }); return count > 0; }",
];

/** Places for the helper `has`, each as a predicate's text. */
const PLACES = [
  "({ node }) => { const has = HELPER; return CLAIM; }",
  "((has) => ({ node }) => CLAIM)(HELPER)",
  "((helpers) => (seen) => helpers.claim(seen.node, helpers.has))({ has: HELPER, claim: (node, has) => CLAIM })",
];

interface Spec {
  /** The invariant is that no node has "a" while another has this value. Only "b" makes it true. */
  readonly other: string;
  readonly helper: string;
  readonly place: string;
}

const drawSpec = (prng: Prng, helpers: readonly string[]): Spec => ({
  other: prng.pick(["b", "idle"]),
  helper: prng.pick(helpers),
  place: prng.pick(PLACES),
});

const IMPORTS = `
  const { add, always, atLeast, become, empty, int, NodeId, Schema: S, vocabulary } = language;
  const Value = S.Literal("a", "b");
  const Phase = S.Literal("idle", "ready", "a", "b");
`;

/** A leader sends one value to eleven nodes, whose four phases have too many tuples for a table. */
const ORDERS = `
  const { model, observe, to } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      leader: { state: S.Struct({ isDone: S.Boolean }), requests: { Pick: { value: Value } } },
      node: { state: S.Struct({ phase: Phase }), timers: { Wake: {} }, receives: { Order: { value: Value } } },
    },
  });
  result.model = model({
    name: "orders",
    source: "a test",
    population: () => ({ leader: 1, node: 11 }),
    initial: { leader: () => [become({ isDone: false })], node: () => [become({ phase: "idle" })] },
    rules: {
      leader: {
        Pick: ({ isDone }, { value }, { nodes }) =>
          isDone ? null : become({ isDone: true }, to(nodes.node, "Order", { value })),
      },
      node: {
        Wake: ({ phase }) => (phase === "idle" ? become({ phase: "ready" }) : null),
        Order: (node, { value }) => (node.phase === "ready" ? become({ ...node, phase: value }) : null),
      },
    },
    properties: { claim: always(observe({ node: ({ phase }) => phase }), PREDICATE) },
    scenarios: { only: { parameters: {} } },
  });
`;

/** Every node votes once, and decides on n - t equal votes. */
const VOTES = `
  const Votes = S.ReadonlySet(S.Struct({ by: NodeId, value: Value }));
  const { model, observe, to } = vocabulary({
    parameters: S.Struct({ nodes: int(1, 99), traitors: int(0, "nodes"), quorum: int(0, 99) }),
    roles: { node: { state: S.Struct({ votes: Votes, phase: Phase }), receives: { Vote: { value: Value } } } },
  });
  const Vote = (node, { from, ...vote }, { parameters }) => {
    if ((node?.phase ?? "idle") !== "idle") return null;
    const votes = add(node.votes, { by: from, value: vote.value });
    const isDecided = atLeast(parameters.quorum, votes, { value: vote.value });
    return become({ ...node, votes, ...(isDecided && { phase: vote.value }) });
  };
  result.model = model({
    name: "votes",
    source: "a test",
    population: ({ nodes }) => ({ node: nodes }),
    traitors: "traitors",
    thresholds: { quorum: "n - t" },
    resilience: "n > 3t",
    votes: { node: { Vote: "votes" } },
    initial: {
      node: ({ nodes }) =>
        ["a", "b"].map((value) => become({ votes: empty, phase: "idle" }, to(nodes.node, "Vote", { value }))),
    },
    rules: { node: { Vote } },
    properties: { claim: always(observe({ node: ({ phase }) => phase }), PREDICATE) },
    scenarios: { four: { parameters: { nodes: 4, traitors: 1 }, countsVotes: true } },
  });
`;

/** Compares a model whose invariant is written inline with its other spellings. */
const compareSpellings = async (
  template: string,
  { other, helper, place }: Spec,
  outcomeOf: (model: Model) => Promise<{ readonly verdict: string }>,
): Promise<readonly string[]> => {
  const textWith = (predicate: string) => IMPORTS + template.replace("PREDICATE", predicate);
  const inline = `({ node }) => !(node.some((x) => x === "a") && node.some((x) => x === "${other}"))`;
  const expected = await outcomeOf(modelIn(textWith(inline)));

  const claim = `!(has(node, "a") && has(node, "${other}"))`;
  const refactored = textWith(
    place.replace("HELPER", `(list, wanted) => ${helper}`).replace("CLAIM", claim),
  );
  const spellings = {
    refactored,
    instrumented: instrument(refactored),
    lowered: await lower(refactored),
  };
  for (const [spelling, text] of Object.entries(spellings))
    assert.deepEqual({ [spelling]: await outcomeOf(modelIn(text)) }, { [spelling]: expected });
  return [expected.verdict];
};

export const OF_SPELLING = [
  law<Spec>({
    name: "spelling-in-lemmas",
    statement: "refactoring, instrumenting or lowering a model changes no verdict of lemmas",
    draw: (prng) => drawSpec(prng, [...UNORDERED, ...ORDERED]),
    test: (spec) =>
      compareSpellings(ORDERS, spec, async (model) => {
        const { verdict, assumptions } = await check(model, { method: "lemmas" });
        return { verdict, assumptions };
      }),
    covers: ["holds-within-bounds", "violated"],
    quickModels: 32,
    cost: 100,
  }),
  law<Spec>({
    name: "spelling-in-proofs",
    statement: "refactoring, instrumenting or lowering a model changes no verdict of prove",
    draw: (prng) => drawSpec(prng, UNORDERED),
    test: (spec) =>
      compareSpellings(VOTES, spec, async (model) => {
        const { verdict, sampled } = await prove(model);
        return { verdict, sampled };
      }),
    covers: ["proved", "violated"],
    quickModels: 8,
    cost: 200,
  }),
];

/** Symmetry holds if a permutation swaps rules, unless something tells the rules apart. */
import { describe, expect, it } from "vitest";
import type { CheckReport } from "../../../checks/index.ts";
import {
  always,
  become,
  eventually,
  int,
  type Model,
  NodeId,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { prngOf } from "../../fuzz/prng.ts";
import { checked, expectSame, varied } from "../../laws/outcome.ts";
import type { Any } from "../../laws/table-models.ts";
import { runs } from "../../support/tiers.ts";

const TAGS = ["A", "B", "C"];
const FORMS = ["timers", "requests", "joint"] as const;

interface Spec {
  readonly form: (typeof FORMS)[number];
  /** The index of the value that a tag gives to a chooser that holds this one (-1 for none). */
  readonly next: (tag: number, held: number) => number | null;
  readonly records?: "tag" | "value";
  /** Whether joint steps are disabled by `when` rather than by their rule. */
  readonly hasGuards?: boolean;
}

/** Values are nodes, so they are permuted. Each of two choosers holds at most one. */
const choosing = ({ form, next, records, hasGuards }: Spec, scenario: object = {}): Model => {
  const { model }: Any = vocabulary({
    parameters: S.Struct({}),
    history: S.Struct({ last: S.NullOr(NodeId), tag: S.String }),
    roles: {
      value: { state: S.Struct({}) },
      chooser: {
        state: S.Struct({ held: S.NullOr(NodeId), steps: int(0, 2) }),
        ...(form !== "joint" && { [form]: { A: {}, B: {}, C: {} } }),
      },
    },
  });
  const choose = (tag: number, { held, steps }: Any, { nodes }: Any) => {
    const at = steps < 2 ? next(tag, nodes.value.indexOf(held)) : null;
    return at === null ? null : become({ held: nodes.value[at], steps: steps + 1 });
  };
  const byTag = (of: (tag: number) => object) =>
    Object.fromEntries(TAGS.map((tag, at) => [tag, of(at)]));
  const joint = (tag: number) => ({
    role: "chooser",
    with: "chooser",
    ...(hasGuards && { when: (node: Any, context: Any) => choose(tag, node, context) !== null }),
    rule: (node: Any, [other]: Any, _: Any, context: Any) => {
      const outcome = choose(tag, node, context);
      return outcome && { node: outcome, partners: [become(other)] };
    },
  });
  const own = (tag: number) => (node: Any, _: Any, context: Any) => choose(tag, node, context);
  const record = (past: Any, _: Any, { tag, before, after }: Any) =>
    records === "tag"
      ? { ...past, tag }
      : before.steps === after.steps
        ? past
        : { ...past, last: after.held };
  const seen = {
    chooser: ({ steps }: Any) => steps,
    ...(records && { history: (past: Any) => past }),
  };
  const never = (tag: string) =>
    always(seen, ({ chooser, history }: Any) => !(chooser.includes(2) && history?.tag === tag));
  const held = { chooser: ({ held }: Any) => held };
  return model({
    name: "choosing",
    source: "a toy",
    population: () => ({ value: 3, chooser: 2 }),
    initial: { value: () => [become({})], chooser: () => [become({ held: null, steps: 0 })] },
    rules: { value: {}, chooser: form === "joint" ? {} : byTag(own) },
    ...(form === "joint" && { joint: byTag(joint) }),
    history: {
      initial: { last: null, tag: "" },
      record: { chooser: record },
    },
    properties: {
      ...Object.fromEntries(TAGS.map((tag) => [`never-${tag}`, never(tag)])),
      agree: always(held, ({ chooser: [a, b] }: Any) => a === null || b === null || a === b),
      ends: eventually(seen, ({ chooser }: Any) => chooser.every((steps: number) => steps === 2)),
    },
    scenarios: { one: { parameters: {}, ...scenario } },
  });
};

const symmetric = (model: Model) => checked(varied(model, { symmetric: true }));
const fallbacksOf = ({ fallbacks = [] }: CheckReport) =>
  fallbacks.filter(({ property }) => property === null);
/** Each tag takes its own value, unless it is held already. */
const next = (tag: number, held: number) => (tag === held ? null : tag);

describe.each(FORMS)("%s that a permutation swaps", (form) => {
  it.each([{}, { hasGuards: true }, { records: "value" }] as const)(
    "keep symmetry: %o",
    async (more) => {
      const model = choosing({ form, next, ...more });
      const [reduced, plain] = [await symmetric(model), await checked(model)];
      expectSame(reduced, plain);
      expect(fallbacksOf(reduced)).toEqual([]);
      expect(reduced.states).toBeLessThan(plain.states / 4);
      expect(reduced.counterexample).toEqual(plain.counterexample);
    },
  );

  it.each([
    ["a limit on one", {}, { limits: { B: 1 } }],
    ["a limit on each", {}, { limits: { A: 1, B: 1, C: 1 } }],
    ["unfair", {}, { unfair: ["B"] }],
    ["a recorder that reads the tag", { records: "tag" }, {}],
  ] as const)("are told apart by %s", async (_, more, scenario) => {
    const model = choosing({ form, next, ...more }, scenario);
    const reduced = await symmetric(model);
    expectSame(reduced, await checked(model));
    expect(fallbacksOf(reduced)).toMatchObject([{ reduction: "symmetric" }]);
  });

  it.each([0, 1, 2])("do not hide a rule that repeats another only at value %i", async (value) => {
    // The successors are symmetric, and only the history shows that `B` was taken.
    const model = choosing({
      form,
      records: "tag",
      hasGuards: true,
      next: (tag, held) =>
        held >= 0 && (tag === 0 || (tag === 1 && held === value)) ? held : null,
    });
    const holding = ({ nodes }: Any) =>
      nodes.value.map((held: string) => become({ held, steps: 1 }));
    const started = { ...model, initial: { ...model.initial, chooser: holding } };
    const { properties } = await symmetric(started);
    expect(properties.find(({ name }) => name === "never-B")?.status).toBe("violated");
  });
});

it("symmetry is used for random tables of rules exactly if their successors are symmetric", async () => {
  const outcomes = new Set<boolean>();
  for (let seed = 0; seed < runs({ usual: 24, nightly: 2_000 }); seed++) {
    const prng = prngOf(seed, 0);
    // By held value and tag: a shuffled symmetric table, in which one entry may be changed.
    const table = [-1, 0, 1, 2].map((held) => {
      const shift = prng.below(3);
      return [0, 1, 2].map((tag) => next((tag + shift) % 3, held));
    });
    if (prng.chance(0.6)) table[prng.below(4)]![prng.below(3)] = prng.pick([null, 0, 1, 2]);
    const setOf = (row: number) => new Set(table[row]!.filter((at) => at !== null));
    const isSymmetric =
      setOf(0).size === 3 &&
      [0, 1, 2].every((held) => setOf(held + 1).size === 2 && !setOf(held + 1).has(held));
    const records = prng.pick([undefined, "value"] as const);
    const model = choosing({
      form: prng.pick(FORMS),
      hasGuards: prng.chance(0.5),
      next: (tag, held) => table[held + 1]![tag]!,
      ...(records && { records }),
    });
    const reduced = await symmetric(model);
    expectSame(reduced, await checked(model));
    expect([seed, fallbacksOf(reduced).length === 0]).toEqual([seed, isSymmetric]);
    outcomes.add(isSymmetric);
  }
  expect(outcomes.size).toBe(2);
});

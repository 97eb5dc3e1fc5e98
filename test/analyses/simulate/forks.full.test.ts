/** Bulk runs find forks that need several views, and know which values a protocol decides among. */
import { describe, expect, it } from "vitest";
import { Candidates } from "../../../checks/analyses/simulate/bulk/candidates.ts";
import { GuidedSearcher } from "../../../checks/analyses/simulate/guided/searcher.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { always, become, int, Schema as S, vocabulary } from "../../../models/language/protocol.ts";
import { LARGE_DESIGNS } from "../../../tools/bench/large-designs.ts";

const RUNS = 4_000;

describe("bulk runs", () => {
  it.each(
    LARGE_DESIGNS.flatMap((model) =>
      Object.keys(model.bugs).map((bug) => [bug, model.name, model] as const),
    ),
  )("find the bug %s of %s within a few thousand runs", async (bug, _, model) => {
    const searcher = new GuidedSearcher(instanceOf(model, { bug }), {
      bug,
      seed: 1,
      runs: RUNS,
      steps: 1_000,
    });
    const limits = { timeout: Infinity, maxMemory: Infinity };
    let found = null;
    for (let at = 0; found === null && at * searcher.schedulers.plan.searchSize < RUNS; at++)
      ({ found } = await searcher.search(at, limits));
    expect(found).not.toBeNull();
  });
});

/** The candidates of a model with one kind of request, and one kind of message. */
const candidatesOf = (request: S.Struct.Fields, message: S.Struct.Fields): Candidates => {
  const { model, observe, rules } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      node: { state: S.Struct({}), requests: { Lead: request }, receives: { Vote: message } },
    },
  });
  const idle = model({
    name: "idle",
    source: "none",
    population: () => ({ node: 1 }),
    initial: { node: () => [become({})] },
    rules: { node: rules.node({ Lead: () => null, Vote: () => null }) },
    properties: { exists: always(observe({ node: () => 0 }), () => true) },
    scenarios: { one: { parameters: {} } },
  });
  return new Candidates(instanceOf(idle, { scenario: "one" }));
};

describe("the candidates", () => {
  it("are the values of a request, wherever a message holds them", () => {
    const Value = S.Literal("a", "b", "nil");
    const candidates = candidatesOf(
      { value: S.Literal("a", "b") },
      { phase: S.Literal("a", "x"), locks: S.ReadonlySet(S.Struct({ value: S.NullOr(Value) })) },
    );
    expect(candidates.values).toEqual(["a", "b"]);
    const locks = new Set([{ value: "b" }, { value: "nil" }, { value: null }]);
    expect(candidates.mentionedIn({ phase: "a", locks })).toBe(0b10);
  });

  it("may be numbers, and are then told from views by their range", () => {
    const candidates = candidatesOf({ value: int(0, 1) }, { view: int(0, 4), choice: int(0, 1) });
    expect(candidates.mentionedIn({ view: 1, choice: 0 })).toBe(0b01);
  });

  it("are the literals of a message if no request has any, or else none", () => {
    expect(candidatesOf({}, { value: S.Literal("x", "y") }).values).toEqual(["x", "y"]);
    expect(candidatesOf({}, { view: int(0, 4) }).values).toEqual([]);
  });
});

/** Tests replaying a trace against a model that has changed since the trace was recorded. */
import { describe, expect, it } from "vitest";
import {
  always,
  become,
  int,
  Schema as S,
  vocabulary,
  type Model,
} from "../../../models/language/protocol.ts";
import { check, replay, type CheckReport, type Counterexample } from "../../../checks/index.ts";
import twoPhaseCommit from "../../../models/commit/two-phase-commit.ts";
import { avoids, counted, counter, graph } from "../../support/toys.ts";

type Whole = CheckReport & { readonly counterexample: Counterexample };

/** Returns the report of a violated check, after a round trip through JSON. */
const traceOf = async (model: Model, options?: Parameters<typeof check>[1]): Promise<Whole> => {
  const report = await check(model, options);
  expect(report.verdict).toBe("violated");
  return JSON.parse(JSON.stringify(report)) as Whole;
};

const bug = { bug: "decides-on-first-vote" };

describe("a trace whose model was fixed", () => {
  const low = always(counted, ({ counter: counts }) => counts[0]! < 2);

  it("holds if its steps are still enabled but no longer violate the property", async () => {
    const trace = await traceOf(counter({ add: 9, properties: { low } }));
    const higher = always(counted, ({ counter: counts }) => counts[0]! < 3);
    expect(replay(counter({ add: 9, properties: { low: higher } }), trace)).toMatchObject({
      outcome: "holds",
      length: 2,
      reason: null,
      story: expect.stringMatching(/^trace: 2 steps\n[^]*does not violate low/),
    });
  });

  it("names the first step that is no longer enabled", async () => {
    const trace = await traceOf(counter({ add: 9, properties: { low } }));
    const fixed = counter({ add: 1, properties: { low } });
    expect(replay(fixed, trace)).toEqual({
      outcome: "cannot-happen",
      property: "low",
      length: 2,
      reason: "step 2 cannot happen: counter.Add is not enabled",
      story: "step 2 cannot happen: counter.Add is not enabled",
    });
  });

  it("names the step for which no budget is left", async () => {
    const trace = await traceOf(counter({ add: 9, limits: { Add: 2 }, properties: { low } }));
    const stricter = counter({ add: 9, limits: { Add: 1 }, properties: { low } });
    expect(replay(stricter, trace)).toMatchObject({
      outcome: "cannot-happen",
      reason: "step 2 cannot happen: the budget of Add is used up",
    });
  });

  it("names a state that is no longer initial", async () => {
    const properties = { dry: avoids("b") };
    const trace = await traceOf(graph({ a: ["b"] }, { properties }));
    expect(replay(graph({ a: ["b"] }, { from: ["c"], properties }), trace)).toMatchObject({
      outcome: "cannot-happen",
      reason: "initial.walker: not one of its initial states",
    });
  });

  it("still violates if the violation moves to an earlier step", async () => {
    const trace = await traceOf(counter({ add: 9, properties: { low } }));
    const lower = always(counted, ({ counter: counts }) => counts[0]! < 1);
    const worse = counter({ add: 1, properties: { low: lower } });
    expect(replay(worse, trace)).toMatchObject({ outcome: "violates", length: 1 });
  });

  it("is replayed even if state fields were added or removed", async () => {
    const { observe, rules, model } = vocabulary({
      parameters: S.Struct({}),
      roles: { log: { state: S.Struct({ n: int(0, 3) }), requests: { Add: {} } } },
    });
    const fenced = vocabulary({
      parameters: S.Struct({}),
      roles: {
        log: { state: S.Struct({ n: int(0, 3), epoch: int(0, 1) }), requests: { Add: {} } },
      },
    });
    const parts = {
      name: "log",
      source: "a note",
      population: () => ({ log: 1 }),
      scenarios: { only: { parameters: {} } },
      bugs: {},
    };
    const buggy = model({
      ...parts,
      initial: { log: () => [become({ n: 0 })] },
      rules: { log: rules.log({ Add: ({ n }) => (n < 3 ? become({ n: n + 1 }) : null) }) },
      properties: { low: always(observe({ log: ({ n }) => n }), ({ log }) => log[0]! < 2) },
    });
    const fixed = fenced.model({
      ...parts,
      initial: { log: () => [become({ n: 0, epoch: 1 })] },
      rules: {
        log: fenced.rules.log({
          Add: ({ n, epoch }) => (n < epoch ? become({ n: n + 1, epoch }) : null),
        }),
      },
      properties: { low: always(fenced.observe({ log: ({ n }) => n }), ({ log }) => log[0]! < 2) },
    });
    expect(replay(fixed, await traceOf(buggy))).toMatchObject({
      outcome: "cannot-happen",
      reason: "step 2 cannot happen: log.Add is not enabled",
    });
  });

  it("holds when replayed without its bug", async () => {
    const trace = await traceOf(twoPhaseCommit, bug);
    expect(replay(twoPhaseCommit, { ...trace, bug: null }).outcome).toBe("holds");
  });
});

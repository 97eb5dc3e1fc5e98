/** Tests the optional `message` of a property, which says why it is false. */
import { describe, expect, it } from "vitest";
import { check, replay, simulate } from "../../../checks/index.ts";
import {
  always,
  alwaysPossible,
  alwaysStep,
  atQuiescence,
  become,
  eventually,
  eventuallyAlways,
  infinitelyOften,
  int,
  leadsTo,
  noDeadlock,
  type Property,
  Schema as S,
  temporal,
  vocabulary,
} from "../../../models/language/protocol.ts";

const { forEach, model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: { node: { state: S.Struct({ count: int(0, 2) }), timers: { Tick: {} } } },
});
const counts = observe({ node: ({ count }) => count });

/** The first node stays at 0, and the second counts from 1 to 2. */
const ticking = (property: Property) =>
  model({
    name: "ticking",
    source: "a test",
    population: () => ({ node: 2 }),
    initial: { node: ({ self, nodes }) => [become({ count: nodes.node.indexOf(self) })] },
    rules: {
      node: rules.node({ Tick: ({ count }) => (count === 1 ? become({ count: 2 }) : null) }),
    },
    properties: { property },
    scenarios: { only: { parameters: {} } },
  });

type Counts = { readonly node: readonly number[] };
const isLow = ({ node }: Counts): boolean => !node.includes(2);
const never = (): boolean => false;
const listing = { message: ({ node }: Counts) => `counts ${node.join()}` };

describe("the message of a property", () => {
  it.each([
    ["always", always(counts, isLow, listing), "counts 0,2"],
    ["atQuiescence", atQuiescence(counts, isLow, listing), "counts 0,2"],
    ["noDeadlock", noDeadlock(counts, isLow, listing), "counts 0,2"],
    ["eventually", eventually(counts, never, listing), "counts 0,2"],
    ["infinitelyOften", infinitelyOften(counts, isLow, listing), "counts 0,2"],
    ["eventuallyAlways", eventuallyAlways(counts, isLow, listing), "counts 0,2"],
    ["leadsTo", leadsTo(counts, isLow, never, listing), "counts 0,2"],
    ["alwaysPossible", alwaysPossible(counts, isLow, listing), "counts 0,2"],
    ["alwaysPossible with a premise", alwaysPossible(counts, isLow, never, listing), "counts 0,1"],
    ["temporal", temporal(counts, "[]low", { low: isLow }, listing), "counts 0,2"],
    [
      "alwaysStep",
      alwaysStep(counts, never, {
        message: (before, after) => `${before.node[1]} to ${after.node[1]}`,
      }),
      "1 to 2",
    ],
    [
      "forEach",
      forEach(
        "node",
        always(counts, ({ node }) => node[0] !== 2, listing),
      ),
      "counts 2,0",
    ],
    ["a fixed text", always(counts, isLow, { message: "too high" }), "too high"],
  ])("describes the reported state for %s", async (_, property, message) => {
    const { counterexample } = await check(ticking(property));
    expect(counterexample?.why?.message).toBe(message);
  });

  it("is not called if the property holds", async () => {
    const seen: Counts[] = [];
    const message = (counted: Counts) => String(seen.push(counted));
    const { verdict } = await check(ticking(always(counts, () => true, { message })));
    expect([verdict, seen]).toEqual(["holds-within-bounds", []]);
  });

  it.each([
    [() => JSON.parse("") as string, /^it throws: /],
    [() => 7 as unknown as string, /^expected text, actual 7/],
  ])("does not hide the violation if it fails", async (message, error) => {
    const { verdict, counterexample } = await check(ticking(always(counts, isLow, { message })));
    expect(verdict).toBe("violated");
    expect(counterexample?.why?.messageError).toMatch(error);
  });

  it("is in a simulation's report, and escaped in the text of its replay", async () => {
    const subject = ticking(always(counts, isLow, { message: () => "too \u001B[2Jhigh" }));
    const { counterexample, ...report } = await simulate(subject, { guided: false, runs: 5 });
    const { story } = replay(subject, { ...report, counterexample: counterexample! });

    expect(counterexample?.why?.message).toBe("too \u001B[2Jhigh");
    expect(story).toMatch(/message: too .+\[2Jhigh/);
    expect(story).not.toContain("\u001B");
  });
});

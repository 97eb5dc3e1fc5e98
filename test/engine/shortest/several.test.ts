/** Multiple counterexamples: each has a distinct causal structure, and is the shortest with it. */
import { describe, expect, it } from "vitest";
import { check, replay, type CheckOptions, type CheckReport } from "../../../checks/index.ts";
import { follow } from "../../../checks/analyses/simulate/follow.ts";
import { catalogue } from "../../../models/index.ts";
import { always, alwaysStep, sometimes, type Model } from "../../../models/language/protocol.ts";
import {
  avoids,
  counted,
  counter,
  graph,
  logged,
  mail,
  seen,
  placeOrDown,
} from "../../support/toys.ts";

const shownIn = ({ counterexample, others }: CheckReport) =>
  counterexample === null ? others : [counterexample, ...others];

/** Returns the counterexamples' paths. Asserts that each replays, and that counts are unchanged. */
const several = async (model: Model, options: CheckOptions = {}): Promise<readonly string[]> => {
  const report = await check(model, { counterexamples: 5, ...options });
  const { scenario, bug } = options;
  const choice = { ...(scenario && { scenario }), ...(bug && { bug }) };
  for (const one of shownIn(report)) {
    if (options.seek === undefined)
      expect(replay(model, { ...report, counterexample: one }).outcome).toBe("violates");
    const followed = follow(model, one.path!, choice);
    expect(followed.property).toBe(report.property);
    expect(followed.trace.steps).toEqual(one.steps);
  }
  const { others, ...rest } = report;
  const alone = await check(model, options);
  expect({ ...rest, seconds: 0 }).toEqual({ ...alone, others: undefined, seconds: 0 });
  const again = await check(model, { counterexamples: 5, ...options });
  expect(JSON.stringify(again.others)).toBe(JSON.stringify(others));
  return shownIn(report).map(({ path }) => path!);
};

const bothAt = (place: string) => always(seen, ({ walker }) => !walker.every((at) => at === place));

describe("several counterexamples", () => {
  it("are distinct if their actions differ in kind", async () => {
    const holds = always(placeOrDown, ({ walker: [at] }) => at === "a");
    const model = graph({ a: ["b"] }, { faults: { crash: 1 }, properties: { holds } });
    expect(await several(model)).toEqual(["0.0", "0.1"]);
  });

  it("count as one if only the order of independent steps differs", async () => {
    const model = graph({ a: ["b"] }, { walkers: 2, properties: { both: bothAt("b") } });
    expect(await several(model)).toEqual(["0.0.0"]);
  });

  it("count as one if only the ids of interchangeable nodes differ", async () => {
    const model = graph({ a: ["b"] }, { walkers: 3, properties: { no: avoids("b") } });
    expect(await several(model)).toEqual(["0.0"]);
  });

  it("count as one if only payloads differ", async () => {
    const holds = always(logged, ({ reader: [log] }) => log!.length < 1);
    expect(await several(mail([[1], [2]], { properties: { holds } }))).toEqual(["0.0"]);
  });

  it("number three if each of two steps can be a timer or a request", async () => {
    // The three traces: two timer steps; one timer step and one request; two requests.
    const low = always(counted, ({ counter: [count] }) => count! < 2);
    const model = counter({ tick: 2, add: 2, properties: { low } });
    const paths = await several(model);
    expect(paths).toEqual(["0.0.0", "0.0.1", "0.1.1"]);
    expect(await several(model, { counterexamples: 2 })).toEqual(paths.slice(0, 2));
    expect(await several(model, { goOn: true })).toEqual(paths);
  });

  it("may come from deeper BFS levels", async () => {
    // The invariant is violated if the first node moves to d, or both nodes reach c.
    const holds = always(seen, ({ walker }) => !["d,a", "c,c"].includes(walker.join()));
    const model = graph({ a: ["b", "d"], b: ["c"] }, { walkers: 2, properties: { holds } });
    const report = await check(model, { counterexamples: 5 });
    expect(shownIn(report).map(({ length }) => length)).toEqual([1, 4]);
    expect(report.depth).toBe(2);
    expect((await several(model)).length).toBe(2);
  });

  it("are distinguished for action properties too", async () => {
    const rises = alwaysStep(
      counted,
      (before, after) => after.counter[0]! - before.counter[0]! < 1,
    );
    expect(await several(counter({ tick: 1, add: 1, properties: { rises } }))).toEqual([
      "0.0",
      "0.1",
    ]);
  });

  it("can also be paths to a witness selected with `seek`", async () => {
    const two = sometimes(counted, ({ counter: [count] }) => count === 2);
    const model = counter({ tick: 2, add: 2, properties: { two } });
    expect(await several(model, { seek: "two" })).toEqual(["0.0.0", "0.0.1", "0.1.1"]);
  });

  it("are sorted by cost in synchronous rounds", async () => {
    const generals = catalogue.find(({ name }) => name === "oral-messages")!;
    const scenario = "three-generals-one-traitor";
    // The lieutenants are symmetric, so the choice of traitor yields no distinct counterexample.
    expect(await several(generals, { scenario })).toEqual(["4.0.0.0.0.0.0.0.1"]);
    expect(await several(generals, { bug: "one-round-too-few" })).toEqual([
      "0.0.0.0.0.0.0.0.1",
      "0.0.0.0.0.0.0.1.1",
    ]);
  });

  it("are not reported if nothing is violated", async () => {
    expect(await several(counter({ tick: 2 }))).toEqual([]);
  });
});

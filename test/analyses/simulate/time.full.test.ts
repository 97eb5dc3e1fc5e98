/** Random runs of a timed model: what they find, how they shrink, and how they are explained. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { check, scheduleArbitrary, simulate } from "../../../checks/index.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { predecessorsOf } from "../../../checks/semantics/explanation/causality.ts";
import { circumstancesOf } from "../../../checks/semantics/explanation/circumstances.ts";
import { Interpreter } from "../../../checks/semantics/interpreter/interpreter.ts";
import { isSameGlobalState } from "../../../checks/semantics/interpreter/world.ts";
import { endOf } from "../../../checks/semantics/traces/replay.ts";
import lease from "../../reports/lease.ts";
import { shrunk } from "../../support/shrunk.ts";

const properties = ["exclusive"];

it.each([
  ["paused", false],
  ["paused", true],
  ["drifting", false],
  ["drifting", true],
])("finds and shrinks the bug of a long lease: %s, guided %s", async (scenario, guided) => {
  const shortest = (await check(lease, { scenario, properties })).counterexample!.length;
  for (const seed of [1, 2]) {
    const options = { scenario, properties, parameters: { ttl: 40 }, guided, seed };
    const { counterexample } = await simulate(lease, options);
    expect(counterexample!.length).toBeLessThanOrEqual(shortest + 2);
  }
});

it("names whole units as an assumption only if it finds nothing", async () => {
  const options = { scenario: "paused", properties, guided: false };
  const passing = await simulate(lease, { ...options, runs: 1, steps: 1 });
  expect(passing.assumptions).toEqual(["time passes in whole units"]);
  const failing = await simulate(lease, options);
  expect([failing.verdict, failing.assumptions]).toEqual(["violated", undefined]);
});

it("shrinks a schedule to one elapse that is long enough", async () => {
  const schedules = scheduleArbitrary(lease, { scenario: "broken", parameters: { ttl: 20 } });
  const schedule = await shrunk(
    schedules,
    ({ trace }) => trace.steps.reduce((sum, { duration = 0 }) => sum + duration, 0) < 15,
  );
  expect(fc.stringify(schedule)).toMatch(/: client\d request Want; elapse 20$/);
});

it("reaches the same state in any order of steps that respects their causes", async () => {
  const choice = { scenario: "everything" };
  const instance = instanceOf(lease, choice);
  const interpreter = new Interpreter(instance, false);
  const commutes = fc.property(scheduleArbitrary(lease, { ...choice, steps: 25 }), ({ trace }) => {
    const predecessors = predecessorsOf(trace, circumstancesOf(instance, trace.steps));
    // Of the steps whose causes have been taken, always take the latest.
    const order = new Set<number>();
    while (order.size < trace.length)
      order.add(
        predecessors.findLastIndex(
          (causes, at) => !order.has(at) && causes.every((step) => order.has(step - 1)),
        ),
      );
    const steps = [...order].map((at) => trace.steps[at]!);
    const [one, other] = [endOf(interpreter, trace), endOf(interpreter, { ...trace, steps })];
    expect(isSameGlobalState(instance, one.world, other.world)).toBe(true);
  });
  await fc.assert(commutes, { seed: 1, numRuns: 100 });
});

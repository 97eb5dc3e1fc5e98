import { expect, expectTypeOf, it } from "vitest";
import {
  assertHolds,
  assertViolates,
  simulate,
  type SimulateReport,
  type WorldReport,
} from "../../checks/index.ts";
import * as sim from "../../checks/sim.ts";
import "../../checks/vitest.ts";
import model from "../../checks/templates/models/lock.ts";

const late = sim.world((w) => {
  let isLate = false;
  w.host("a", (host) => host.sleep(5).then(() => (isLate = true)));
  w.always("early", () => !isLate);
});

const messageOf = (assertion: Promise<void>): Promise<string> =>
  assertion.then(
    () => "passed",
    ({ message }: Error) => message,
  );

it("simulate takes a model or a world", async () => {
  const [ofModel, ofWorld] = [await simulate(model, { runs: 1 }), await simulate(late)];
  expectTypeOf(ofModel).toEqualTypeOf<SimulateReport>();
  expectTypeOf(ofWorld).toEqualTypeOf<WorldReport>();
  expect([ofModel.verdict, ofWorld.verdict]).toEqual(["nothing-found", "violated"]);
});

it("the assertions judge a model, and fail as the matchers do", async () => {
  const bug = { bug: "no-fence" };
  await assertHolds(model);
  await assertViolates(model, "fenced", { ...bug, within: 9 });
  await expect(assertViolates(model, { ...bug, within: 8 })).rejects.toThrow("within 8 steps");
  const message = await messageOf(assertHolds(model, bug));
  expect(message).toContain("counterexample: 9 steps");
  expect(message).toBe(await messageOf(expect(model).toHold(bug)));
});

it("the hint for a replay names the function that was called", async () => {
  const throwing = sim.world((w) => {
    w.host("a", () => Promise.reject(new Error("oops")));
    w.always("p", () => true);
  });
  const hintOf = async (assertion: Promise<void>) =>
    (await messageOf(assertion)).split(/replay this run:\s+/)[1];
  expect(await hintOf(sim.assertHolds(late))).toBe('assertHolds(world, { replay: "v6; 1" })');
  expect(await hintOf(sim.assertViolates(throwing))).toBe(
    'assertViolates(world, { replay: "v6; 1" })',
  );
  expect(await messageOf(sim.assertViolates(throwing, "p"))).toContain(
    'assertViolates(world, "p", { replay: "v6; 1',
  );
  expect(await hintOf(expect(late).not.toViolate())).toBe('not.toViolate({ replay: "v6; 1" })');
});

it("no inconclusive result passes", async () => {
  const vacuous = sim.world((w) => {
    w.host("a", () => {});
    w.sometimes("never", () => false);
  });
  const invalid = sim.world((w) => w.host("a", (host) => host.import("./missing.js")));
  const idle = sim.world((w) => w.host("a", (host) => host.sleep(1)));
  for (const assert of [sim.assertHolds, sim.assertViolates]) {
    await expect(assert(vacuous, { runs: 2 })).rejects.toThrow("vacuous");
    await expect(assert(invalid, {})).rejects.toThrow("cannot be simulated");
    await expect(assert(idle, { signal: AbortSignal.abort() })).rejects.toThrow("unknown, since");
  }
  await expect(assertHolds(model, { maxStates: 2 })).rejects.toThrow("unknown, since");
  await expect(assertViolates(model, { maxStates: 2 })).rejects.toThrow("unknown, since");
  // @ts-expect-error a number is neither a model nor a world
  await expect(assertHolds(3)).rejects.toThrow("assertHolds expects a model");
});

it.each<[string, () => Promise<void>]>([
  ['unknown option "bugs"', () => assertHolds(model, { bugs: "x" } as never)],
  ["must be an object", () => assertHolds(model, "x" as never)],
  ["unknown property", () => assertViolates(model, /x/ as never)],
  [
    "expected a list of names",
    () =>
      assertViolates(
        sim.world(() => {}),
        /x/ as never,
      ),
  ],
])("refuses an argument that it would otherwise ignore: %s", (message, assert) =>
  expect(assert()).rejects.toThrow(message),
);

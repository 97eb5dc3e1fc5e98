import { expect, test } from "vitest";
import { worldText } from "../../../checks/reports/world/world-text.ts";
import { assertHolds, simulate } from "../../../checks/sim.ts";
import { RACY, UNTESTABLE } from "./services/faulty.ts";
import { RETRY } from "./services/toolkit.ts";
import { serviceWorld } from "./services/world.ts";

test.each(Object.entries(RACY))("a race is found in %s", async (name, { options, says }) => {
  const { property, reason } = await simulate(serviceWorld(name, options), { runs: 10 });

  expect(property).toBe("serializable");
  expect(reason).toContain(says);
});

test.each(Object.entries(UNTESTABLE))("a test is vacuous with %s", async (name, { says }) => {
  const { verdict, vacuity } = await simulate(serviceWorld(name), { runs: 10 });

  expect(verdict).toBe("vacuous");
  expect(vacuity.join()).toContain(says);
});

test("a crash makes a retry charge twice, unless it has an idempotency key", async () => {
  const search = (name: string) =>
    simulate(serviceWorld(name, RETRY), { faults: { crash: { app: 1 } }, outages: [5], runs: 40 });

  expect((await search("a double charge")).reason).toContain("2 calls to api.test/charges");
  expect((await search("a charge with an idempotency key")).verdict).toBe("nothing-found");
});

test("a late race is shown before its assumptions, also in a replay", async () => {
  const world = serviceWorld("a late lost update");
  const report = await simulate(world, { runs: 10 });
  const order =
    /^(?:(?!assum).)*left n = 1(?:(?!assum).)*counterexample.*assumes that:.*api\.test/s;

  expect(worldText(report)).toMatch(order);
  await expect(assertHolds(world, { replay: report.schedule!.token })).rejects.toThrow(order);
});

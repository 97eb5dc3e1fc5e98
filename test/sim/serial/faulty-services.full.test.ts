import { expect, test } from "vitest";
import { cached } from "../../../checks/base/collections.ts";
import { assertHolds, redis, simulate, world } from "../../../checks/sim.ts";
import { RACY, UNTESTABLE } from "./services/faulty.ts";
import { RETRY } from "./services/toolkit.ts";
import { serviceWorld } from "./services/world.ts";
import { worldText, worldWords } from "../../reports/world-report-text.ts";

const searchRacy = cached((name: string) => {
  const { options, redisHost } = RACY[name]!;
  return simulate(serviceWorld(name, options, redisHost), { runs: 10 });
});

test.each(Object.entries(RACY))("a race is found in %s", async (name, { says }) => {
  const { property, reason } = await searchRacy(name);

  expect(property).toBe("serializable");
  expect(reason).toContain(says);
});

test.each(Object.entries(UNTESTABLE))("a test is vacuous with %s", async (name, { says }) => {
  const { verdict, vacuity } = await simulate(serviceWorld(name), { runs: 10 });

  expect(verdict).toBe("vacuous");
  expect(vacuity.join()).toContain(says);
});

test.each([
  ["a partial refund", ["api.test/charges", "api.test/refunds"]],
  ["a job that is queued twice", ["redis:q"]],
])("the failure of %s says what to ignore, which makes it pass", async (name, ignore) => {
  const report = await searchRacy(name);
  expect(report.races!.differences.at(-1)).toContain(`ignore: ["${ignore.join('", "')}"]`);
  expect(worldWords(report)).toMatch(/FAIL .* the option ignore: \[/);

  const { verdict } = await simulate(serviceWorld(name, { ignore }), { runs: 10 });
  expect(verdict).toBe("nothing-found");
});

test("a difference only in the errors of replies says how to accept it", async () => {
  const { races } = await searchRacy("a code that GraphQL redeems twice");

  expect(races!.differences.at(-1)).toContain("return only { status }");
});

test("the verdict says that the imitation of Redis is not compared", async () => {
  const imitated = world((w) => {
    w.host("kv", redis);
    const env = { SERVICE: "a counter in Redis", REDIS_HOST: "kv" };
    w.races(w.app("./services/main.ts", { env }), { a: (client) => client.get("/a") });
  });
  const { assumptions } = await simulate(imitated, { runs: 1 });

  expect(assumptions.join()).toContain("the data in kv, an imitation of Redis, does not matter");
});

test("a crash makes a retry charge twice, unless it has an idempotency key", async () => {
  const search = (name: string) =>
    simulate(serviceWorld(name, RETRY), { faults: { crash: { app: 1 } }, outages: [5], runs: 40 });

  expect((await search("a double charge")).reason).toContain("2 calls to api.test/charges");
  expect((await search("a charge with an idempotency key")).verdict).toBe("nothing-found");
});

test("a late race is shown before its assumptions, also in a replay", async () => {
  const late = serviceWorld("a late lost update");
  const report = await searchRacy("a late lost update");
  const order = /^(?:(?!assum).)*counterexample(?=.*assum.*api\.test).*FAIL.*left n = 1/s;

  expect(worldText(report)).toMatch(order);
  await expect(assertHolds(late, { replay: report.schedule!.token })).rejects.toThrow(order);
});

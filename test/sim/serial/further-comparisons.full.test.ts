/** What `w.races` does not count as a race, but does not let pass either. */
import { expect, test } from "vitest";
import { conclusionOfReport } from "../../../checks/results/conclusion.ts";
import { type RaceOptions, simulate, type WorldOptions } from "../../../checks/sim.ts";
import { RETRY } from "./services/toolkit.ts";
import { serviceWorld } from "./services/world.ts";

const refusedIn = async (name: string, options?: RaceOptions, search?: WorldOptions) => {
  const report = await simulate(serviceWorld(name, options), { runs: 10, ...search });
  expect(report).toMatchObject({ reason: null, problem: null, vacuity: [] });
  return report.refused?.map(({ kind }) => kind) ?? [];
};

test("a body that no serial order gives is open until `bodies` is set", async () => {
  const name = "the same ticket";
  expect(await refusedIn(name)).toEqual(["unexplained-body"]);
  expect(await refusedIn(name, { bodies: false })).toEqual([]);
  expect(await refusedIn(name, { ignore: ["a.body.ticket", "b.body.ticket"] })).toEqual([]);
  expect((await simulate(serviceWorld(name, { bodies: true }))).property).toBe("serializable");
});

test("generated values in bodies leave nothing open", async () =>
  expect(await refusedIn("bodies with new ids and times")).toEqual([]));

test("generated values in headers leave nothing open, nor does a shared time", async () =>
  expect(await refusedIn("headers with new ids, and a token that depends on the time")).toEqual(
    [],
  ));

test.each([
  ["the same location", "unexplained-body", "location"],
  ["the same entity tag", "unexplained-body", "etag"],
  ["the same token", "shared-value", "body.token"],
])("%s in two replies is open until its field is ignored", async (name, kind, field) => {
  expect(await refusedIn(name)).toEqual([kind]);
  expect(await refusedIn(name, { ignore: [`a.${field}`, `b.${field}`] })).toEqual([]);
});

test.each([
  ["updates that are queued out of order", "unexplained-redis", "redis:updates.position"],
  ["a key that loses its expiry", "unexplained-redis", "redis:cart.expires"],
  ["a code that is sent twice", "repeated-call", "api.test/verify"],
])("the result for %s is open until that is ignored", async (name, kind, part) => {
  expect(await refusedIn(name)).toEqual([kind]);
  expect(await refusedIn(name, { ignore: [part] })).toEqual([]);
});

test("the calls of a scheduled job are not taken for repeated ones", async () =>
  expect(await refusedIn("a job that polls", RETRY)).toEqual([]));

test("a server error in reply to a retry is open", async () =>
  expect(await refusedIn("a retry that gets 500", RETRY)).toEqual(["failed-retry"]));

test("an outside call that a crash loses is open, unlike one that a retry makes up for", async () => {
  const crashes = { faults: { crash: { app: 1 } }, outages: [5], runs: 40 };
  const search = (name: string) => refusedIn(name, RETRY, crashes);

  expect(await search("an e-mail that a crash loses")).toEqual(["unexplained-after-fault"]);
  expect(await search("a retried charge with a key in its body")).toEqual([]);
});

test("a race in which every request is redirected is vacuous, whatever it writes", async () => {
  const report = await simulate(serviceWorld("a gate that counts its visitors"), { runs: 10 });
  expect(conclusionOfReport(report)).toBe("vacuous");
});

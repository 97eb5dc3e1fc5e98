/** Progress after GST: a view with a loyal leader decides, if it begins after stabilisation. */
import { expect, it } from "vitest";
import { check, replay, simulate } from "../../checks/index.ts";
import { recordedOf } from "../../checks/semantics/traces/recorded.ts";
import { runs } from "../support/tiers.ts";
import { views } from "./views.ts";

it("a view that outlasts a round trip decides, with no open assumption", async () => {
  const { verdict, refused, vacuity } = await check(views);
  expect([verdict, refused, vacuity]).toEqual(["holds-within-bounds", undefined, []]);
});

it("whole units are exact for four replicas too, whose clock regions are too many", async () => {
  const parameters = { nodes: 4, quorum: 3, views: runs({ usual: 2, nightly: 3 }) };
  const { verdict, refused } = await check(views, { parameters });
  expect([verdict, refused]).toEqual(["holds-within-bounds", undefined]);
});

it("a view with too short a timeout need not decide", async () => {
  const report = await check(views, { parameters: { patience: 2 } });
  expect(report.property).toBe("decides");
  expect(replay(views, recordedOf(report, ["decides"])!).outcome).toBe("violates");
});

it.each([
  [2, "violated"],
  [3, "nothing-found"],
])("random runs agree for a timeout of %i", async (patience, verdict) => {
  const report = await simulate(views, { parameters: { patience }, runs: 500 });
  expect(report.verdict).toBe(verdict);
});

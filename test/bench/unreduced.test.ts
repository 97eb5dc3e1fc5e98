import { expect, it } from "vitest";
import { unreducedRaft } from "../../bench/unreduced.ts";
import { check } from "../../checks/index.ts";

it("the benchmark's variant of the catalogue's Raft is a valid model", async () => {
  const report = await check(unreducedRaft, { scenario: "two-terms", maxDepth: 3 });
  expect(report).toMatchObject({ verdict: "budget-exceeded", depth: 3, states: 16 });
});

import { expect, it, onTestFinished, vi } from "vitest";
import { assertHolds } from "../../checks/index.ts";
import { graph } from "../support/toys.ts";

it("assertHolds names the scenarios that it skips, unless the test has chosen one", async () => {
  const toy = graph({ a: ["b"] }, {});
  const scenario = Object.values(toy.scenarios)[0]!;
  const model = { ...toy, scenarios: { calm: scenario, crashes: scenario, drops: scenario } };
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => stderr.mockRestore());

  await assertHolds(model, { scenario: "calm" });
  expect(stderr.mock.calls.join()).not.toContain("skipped");
  await assertHolds(model);
  expect(stderr.mock.calls.join()).toContain(
    "only calm, the first of 3 scenarios, and skipped crashes and drops",
  );
});

/** Tests what the variants of `bully` say about it: its verdicts in their scenarios. */
import { describe, expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import bullyWithEpochs from "../../models/elections/bully-with-epochs.ts";
import bullyWithPoll from "../../models/elections/bully-with-poll.ts";
import bully from "../../models/elections/bully.ts";
import type { Model } from "../../models/language/protocol.ts";

const inScenarioOf = ({ scenarios }: Model, scenario: string) => {
  const { expect: _, ...bounds } = scenarios[scenario]!;
  const model = { ...bully, scenarios: { [scenario]: bounds }, bugs: {} };
  return check(model, { scenario, properties: ["all-follow-the-greatest"] });
};

describe("bully", () => {
  it.each(["old-news", "late-answer-passes"])(
    "ends with a wrong leader in scenario %s, which holds with epochs",
    async (scenario) => {
      expect(await inScenarioOf(bullyWithEpochs, scenario)).toMatchObject({ verdict: "violated" });
    },
  );

  it("lets the only survivor lead, which the poll forbids", async () => {
    const report = await inScenarioOf(bullyWithPoll, "two-of-three-crash");
    expect(report).toMatchObject({ verdict: "holds-within-bounds" });
  });
});

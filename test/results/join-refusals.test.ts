import { expect, it } from "vitest";
import { joinRefusals, refusalsUnlessAccepted } from "../../checks/results/accepts-option.ts";
import { historyCaveat } from "../../checks/results/history-caveats.ts";
import { runCaveat } from "../../checks/results/run-caveats.ts";

it("the refusals of a run and of its history offer one line that accepts them all", () => {
  const refusals = [historyCaveat("retention"), runCaveat("uninjected-fault", "crash")].flatMap(
    (caveat) => refusalsUnlessAccepted([caveat]).refused!,
  );
  const { refused = [] } = joinRefusals(refusals, ["no-reads"]);

  expect(refused.map(({ conclusion }) => conclusion)).toEqual(["vacuous", "incomplete"]);
  for (const { remedy } of refused)
    expect(remedy.match(/--accepts \S+/g)).toEqual([
      "--accepts no-reads,retention,uninjected-fault",
    ]);
  expect(refused[1]!.remedy).toContain("retention off");
});

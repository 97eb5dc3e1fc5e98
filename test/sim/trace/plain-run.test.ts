import { expect, test } from "vitest";
import { pageOfWorld } from "../../../checks/reports/world/world-page.ts";
import { simulate, world } from "../../../checks/sim.ts";
import { worldText } from "../../reports/world-report-text.ts";

const silent = world((w) => {
  w.host("api", async (host) => {
    process.stdout.write("\u001B[31mno ");
    await host.sleep(7);
    console.error("database\ngiving up");
  });
  w.sometimes("served", () => false);
});
const LINES = ["api at 0 ms: no database", "api at 7 ms: giving up"];

test("a replay without a violation shows its steps and the hosts' output", async () => {
  const report = await simulate(silent, { replay: "1" });

  expect(report).toMatchObject({ verdict: "nothing-found", counterexample: null, schedule: null });
  for (const text of ["api: timer of 7 ms", ...LINES]) expect(worldText(report)).toContain(text);
  expect(pageOfWorld(report, report.run!.trace, [])).toMatchObject({
    output: LINES,
    view: { end: "no violation", isBad: false },
  });
});

test("a vacuous search shows the output of its fault-free run", async () => {
  const report = await simulate(silent, { runs: 3, seed: 5 });

  expect(report).toMatchObject({ verdict: "vacuous", run: { token: "v6; 5" } });
  expect(worldText(report)).toContain(LINES[0]);
});

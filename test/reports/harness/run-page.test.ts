import { describe, expect, it } from "vitest";
import type { RecordedCall } from "../../../checks/harness/run/recorder.ts";
import { pageOfRun } from "../../../checks/reports/harness/run-page.ts";
import { hostileRun, PASSING, runOf } from "./runs.ts";

const passing = await runOf(PASSING);

describe("the page of a run", () => {
  it("thins the plot of a long run, and keeps its failures and its outliers", () => {
    const calls = Array.from({ length: 50_000 }, (_, at): RecordedCall => {
      const latency = at === 777 ? 900 : 5 + (at % 3);
      const failure = at === 999 && { completion: { outcome: "failed", error: "no" } as const };
      return { ...passing.calls[0]!, invokedAt: at, completedAt: at + latency, ...failure };
    });
    const { points, caption, powers } = pageOfRun({ ...passing, calls }, "").plot!;
    expect(points.ok.length).toBeLessThan(1000);
    expect(points.ok).toContainEqual([777, 900]);
    expect(points.failed).toEqual([[999, 5]]);
    expect(powers).toEqual([0, 3]);
    expect(caption).toContain(`one is drawn: ${points.ok.length + 1} in all`);
  });

  it("has no plot without a call", () => {
    expect(pageOfRun({ ...passing, calls: [] }, "").plot).toBeNull();
  });

  it("keeps the end of each long log, and says so", () => {
    const log = {
      node: "n0",
      file: "n0.log",
      text: `${"chatter\n".repeat(20_000)}end\n`,
      isCut: false,
    };
    const { logs } = pageOfRun({ ...passing, logs: Array.from({ length: 25 }, () => log) }, "");
    expect(JSON.stringify(logs).length).toBeLessThan(800_000);
    expect(logs[24]!.text).toMatch(/\nchatter\nend$/);
    expect(logs[24]!.extent).toMatch(/^the last [\d,]+ lines of n0.log$/);
  });

  it("does not grow with the size of values", async () => {
    const page = pageOfRun({ ...(await hostileRun("x".repeat(200_000))), logs: [] }, "");
    expect(JSON.stringify(page).length).toBeLessThan(20_000);
  });
});

import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { Fault } from "../../../checks/harness/nemesis/schedule.ts";
import { driveWorkload } from "../../../checks/harness/run/run-workload.ts";
import { assertPassed } from "../../../checks/reports/harness/run-outputs.ts";
import { runSummary } from "../../../checks/reports/harness/run-summary.ts";
import { after, inVirtualTime, memory, never, READ, register, run } from "../run/systems.ts";

/** A fault that logs its injections and healings. */
const logged =
  (log: string[], ms = 0): Fault =>
  async () => {
    await after(ms);
    log.push("inject");
    return () => log.push("heal");
  };

const victim: Fault = (random) => ({ description: `n${random.below(1000)}`, heal: () => {} });
const failing = (): never => {
  throw new Error("broken");
};

describe("the nemesis", () => {
  const faults = { a: victim, b: victim, c: victim };

  it("injects every kind of fault, one at a time, and heals before the final reads", async () => {
    for (let seed = 1; seed <= 10; seed++) {
      const { report, calls } = await run({ faults, seed, rate: 5 });
      expect(new Set(report.faults.map(({ name }) => name)).size).toBe(3);
      const times = [
        ...report.faults.flatMap(({ from, to }) => [from, to]),
        calls.at(-1)!.invokedAt,
      ];
      expect(times).toEqual(times.toSorted((one, other) => one - other));
    }
  });

  it("repeats kinds, victims and times with a seed, whatever the clients do", async () => {
    const { report } = await run({ faults, seed: 7 });
    const reordered = { c: victim, b: victim, a: victim };
    const again = await run({ faults: reordered, seed: 7, rate: 50, concurrency: 1 });
    expect(again.report.faults).toEqual(report.faults);
    expect((await run({ faults, seed: 8 })).report.faults).not.toEqual(report.faults);
    expect(new Set(report.faults.map(({ description }) => description)).size).toBeGreaterThan(1);
  });

  it("is vacuous if the run was too short for a fault, unless that is accepted", async () => {
    const { report } = await run({ faults: { kill: victim }, interval: 5 });
    expect(report.warnings).toEqual(["the run ended before any fault of the kind kill"]);
    expect(runSummary(report).bounds).toContain("faults: kill (never injected)");

    expect(() => assertPassed({ report, calls: [] })).toThrow(/before any\s+fault/);
    expect(runSummary(report).conclusion).toBe("vacuous");

    const accepted = await run({
      faults: { kill: victim },
      interval: 5,
      accepts: ["uninjected-fault"],
    });
    const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    onTestFinished(() => write.mockRestore());
    assertPassed(accepted);
    expect(write.mock.calls.join()).toContain("warning: the run ended before any fault");
  });

  it("does not hold a fault beyond the end after a slow injection", async () => {
    const { report } = await run({ faults: { slow: logged([], 650) }, interval: 0.25 });
    expect(report.faults.map(({ to }) => Math.round(to / 10) * 10)).toEqual([1000]);
  });

  it.each<[string, Fault, string]>([
    ["throws", failing, "broken"],
    ["throws when healed", () => failing, "broken"],
    ["hangs", never, 'injecting the fault "f" took more than 2 s'],
    ["hangs when healed", () => never, 'healing the fault "f" took more than 2 s'],
    ["returns nothing", (() => {}) as unknown as Fault, "must return the function that heals it"],
  ])("ends the run if a fault %s", async (_, f, message) => {
    await expect(run({ faults: { f }, faultTimeout: 2 })).rejects.toThrow(message);
  });

  it("heals a fault whose injection ends after the run gave up on it", async () => {
    const log: string[] = [];
    await inVirtualTime(async () => {
      const options = { workload: register(), invoke: memory(), seconds: 1, rate: 1 };
      const running = driveWorkload({
        ...options,
        faults: { f: logged(log, 900) },
        faultTimeout: 0.1,
      });
      await expect(running).rejects.toThrow("faultTimeout");
      await after(1000);
    });
    expect(log).toEqual(["inject", "heal"]);
  });

  describe("when other code throws during a fault", () => {
    const log: string[] = [];
    const duringFault = () => (log.length > 0 ? failing() : READ);
    const long = { seconds: 10, interval: 1, invoke: () => null };

    it.each([
      ["the generator", { workload: register({ next: duringFault }) }],
      ["its observer", { workload: register({ observe: duringFault }) }],
      ["onProgress", { onProgress: duringFault }],
    ])("heals it, and rejects with the error of %s", async (_, options) => {
      log.length = 0;
      await expect(run({ ...long, ...options, faults: { f: logged(log) } })).rejects.toThrow(
        /^broken$/,
      );
      expect(log).toEqual(["inject", "heal"]);
    });

    it("reports a failure to heal it too", async () => {
      log.length = 0;
      const f: Fault = () => (log.push("inject"), () => Promise.reject(new Error("stuck")));
      const running = run({ ...long, workload: register({ next: duringFault }), faults: { f } });
      await expect(running).rejects.toThrow("Error: broken; then Error: stuck");
    });
  });
});

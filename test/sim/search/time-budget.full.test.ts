import { expect, it, onTestFinished, vi } from "vitest";
import { assertHolds, simulate, world } from "../../../checks/sim.ts";
import { shop } from "../serial/shop-world.ts";

/** A budget that has ended before the first run has. */
const timeBudget = 1e-9;

const ticking = world((w) =>
  w.host("a", async (host) => {
    for (let tick = 0; tick < 50; tick++) await host.sleep(5);
  }),
);

it("a pass names the runs for which there was time", async () => {
  const { verdict, search, assumptions } = await simulate(ticking, { runs: 500, timeBudget });
  expect(verdict).toBe("nothing-found");
  expect(search.runs).toBeLessThan(500);
  expect(assumptions.join()).toContain(`the ${search.runs} of 500 runs for which there was time`);
});

it("a test within its budget reports its runs, and assumes nothing", async () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await assertHolds(ticking, { runs: 30, timeBudget: 1e6, onRuns: () => {} });
  expect(write.mock.calls).toEqual([[expect.stringContaining(": 30 runs in ")]]);
});

it("a budget that ends before every pair was tried is no pass", async () => {
  const { verdict, vacuity } = await simulate(shop(["read", "signUp"]), { timeBudget });
  expect(verdict).toBe("vacuous");
  expect(vacuity.join()).toMatch(/^the time ran out.*not tried/);
});

it("an exhaustive search takes no budget", () =>
  expect(simulate(ticking, { deviations: 1, timeBudget })).rejects.toThrow("timeBudget"));

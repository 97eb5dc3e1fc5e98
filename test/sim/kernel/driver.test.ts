import { expect, test } from "vitest";
import { range } from "../../../checks/base/collections.ts";
import { simulate, world } from "../../../checks/sim.ts";

test("an uncaught error is reported at every step, also at the last of a batch", async () => {
  for (const steps of range(50)) {
    const failing = world((w) => {
      w.host("a", async (host) => {
        for (let step = 0; step < steps; step++) await host.sleep(1);
        queueMicrotask(() => {
          throw new Error("late");
        });
      });
      w.always("goes on", () => true);
    });
    expect((await simulate(failing, { runs: 1 })).property).toBe("no uncaught error");
  }
});

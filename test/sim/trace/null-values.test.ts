import { expect, it } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import { worldText } from "../../reports/world-report-text.ts";

it("a trace shows null as an item and as a key, and an ellipsis only for what has no data", async () => {
  const subject = world((w) => {
    const ids: unknown[] = [];
    const owners = new Map<unknown, string>();
    w.host("app", () => {
      ids.push("first", null, () => {});
      owners.set(null, "nobody");
    });
    w.always("every job has an id", () => !ids.includes(null) || owners.size === 0);
  });

  const text = worldText(await simulate(subject));

  expect(text).toMatch(/ids +\[first, null, "…"\]/);
  expect(text).toMatch(/owners +\{"null": nobody\}/);
});

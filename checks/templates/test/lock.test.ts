import "strategos/vitest";
import { describe, expect, it } from "vitest";
import model from "../models/lock.js";

describe("lock", () => {
  it.each(Object.keys(model.scenarios))("holds in scenario %s", async (scenario) => {
    await expect(model).toHold({ scenario, strict: true });
  });

  it("can save twice", async () => {
    await expect(model).toReach("saves-twice");
  });

  it("would be broken without the fence", async () => {
    await expect(model).toViolate("fenced", { bug: "no-fence" });
  });
});

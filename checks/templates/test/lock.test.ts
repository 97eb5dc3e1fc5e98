import { counts } from "strategos";
import "strategos/vitest";
import { describe, expect, it } from "vitest";
import model from "../models/lock.js";

describe("lock", () => {
  it.each(Object.keys(model.scenarios))("holds in scenario %s", async (scenario) => {
    await expect(model).toHold({ scenario, strict: true });
  });

  it("can save twice", async () => {
    await expect(model).toReach("saves-twice", { within: 7 });
  });

  it("would be broken without the fence", async () => {
    await expect(model).toViolate("fenced", { bug: "no-fence", within: 9 });
  });

  it("has as many states as before", async () => {
    expect(await counts(model)).toEqual({ states: 284, generated: 771, depth: 16 });
  });
});

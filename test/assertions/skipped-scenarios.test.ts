/** Without a scenario, an assertion skips only those that are `nightly` or meant to fail. */
import { expect, it } from "vitest";
import { assertHolds, assertViolates } from "../../checks/index.ts";
import lock from "../../checks/templates/models/lock.ts";
import "../../checks/vitest.ts";
import type { Model, Scenario } from "../../models/language/protocol.ts";

const written = lock.scenarios["two-clients"]!;
const alone = { ...written, limits: { Lock: 1 }, outOfReach: ["saves-twice"] };
const failing = { ...written, expect: { verdict: "violated", property: "fenced" } } as const;

/** The lock without its fence, which holds only as long as it is taken once. */
const unfenced = (scenarios: Record<string, Scenario>): Model => {
  const { store } = lock.bugs["no-fence"]!.rules!;
  const rules = { ...lock.rules, store: { ...lock.rules["store"], ...store } };
  return { ...lock, rules, scenarios, bugs: {} } as Model;
};

it("a violation in a later scenario fails a test that has chosen none", async () => {
  const model = unfenced({ alone, written });
  await assertHolds(model, { scenario: "alone" });
  await expect(assertHolds(model)).rejects.toThrow("FAIL  lock > written: it violates fenced");
  await expect(expect(model).not.toViolate("fenced")).rejects.toThrow("it violates fenced");
  await expect(expect(model).not.toReach("saves-twice")).rejects.toThrow("it is reached");
});

it("any of those scenarios may supply the trace that a test expects", async () => {
  const model = unfenced({ alone, written });
  await assertViolates(model, "fenced");
  await expect(model).not.toHold();
  await expect(model).toReach("saves-twice");
  await assertViolates(unfenced({ failing, alone }), "fenced");
});

it("scenarios that are nightly or meant to fail are skipped", async () => {
  const model = unfenced({ failing, slow: { ...written, nightly: true }, alone });
  await assertHolds(model);
  await expect(assertHolds(model, { scenario: "slow" })).rejects.toThrow("it violates fenced");
});

it("the first scenario is checked if all would be skipped", async () => {
  await expect(assertHolds(unfenced({ failing }))).rejects.toThrow("it violates fenced");
});

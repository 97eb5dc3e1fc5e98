/** Tests which scenarios and bugs are left to the soak. */
import { describe, expect, it } from "vitest";
import { avoids, graph } from "./toys.ts";
import { cachedCheck } from "./cached-check.ts";
import { IS_NIGHTLY, isInThisRun, isNightly } from "./tiers.ts";

const walk = graph({ a: ["b"] }, { properties: { never: avoids("c") } });
const bug = { breaks: "never", in: "long", length: 1 } as const;
const model = {
  ...walk,
  name: "nightly-walk",
  scenarios: {
    short: { parameters: {} },
    long: { parameters: {}, nightly: true as const },
  },
  bugs: { quick: bug, slow: { ...bug, in: "short", nightly: true as const } },
};

describe("the nightly flag", () => {
  it.each([
    [{ scenario: "short" }, false],
    [{ scenario: "long" }, true],
    // A bug does not inherit the `nightly` flag from its scenario.
    [{ scenario: "long", bug: "quick" }, false],
    [{ scenario: "short", bug: "slow" }, true],
  ])("of %j is %s", (selection, expected) => {
    expect(isNightly(model, selection)).toBe(expected);
    expect(isInThisRun(model, selection)).toBe(IS_NIGHTLY || !expected);
  });

  it("makes a test that ignores it throw in the default test run", async () => {
    const result = cachedCheck(model, { scenario: "long" }).then(
      ({ states }) => states,
      ({ message }: Error) => message,
    );
    expect(await result).toBe(IS_NIGHTLY ? 2 : "nightly-walk long runs only nightly");
  });
});

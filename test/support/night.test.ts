/** Tests that scenarios and bugs marked `nightly` are excluded from the default test run. */
import { describe, expect, it } from "vitest";
import { avoids, graph } from "./toys.ts";
import { cachedCheck } from "./cached-check.ts";
import { isInThisRun, isNightly, sized } from "./night.ts";

const walk = graph({ a: ["b"] }, { properties: { never: avoids("c") } });
const bug = { breaks: "never", in: "long", length: 1 } as const;
const model = {
  ...walk,
  name: "nightly-walk",
  scenarios: { short: { parameters: {} }, long: { parameters: {}, nightly: true as const } },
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
    expect(isInThisRun(model, selection)).toBe(sized(!expected, true));
  });

  it("makes a test that ignores it throw in the default test run", async () => {
    const result = cachedCheck(model, { scenario: "long" }).then(
      ({ states }) => states,
      ({ message }: Error) => message,
    );
    expect(await result).toBe(sized<string | number>("nightly-walk long runs only nightly", 2));
  });
});

/** What is nightly is left to the night by tests, too. */
import { describe, expect, it } from "vitest";
import { avoids, graph } from "./toys.ts";
import { explored } from "./explored.ts";
import { isAskedNow, isNightly, sized } from "./night.ts";

const walk = graph({ a: ["b"] }, { properties: { never: avoids("c") } });
const bug = { breaks: "never", in: "long", length: 1 } as const;
const model = {
  ...walk,
  name: "walk-by-night",
  scenarios: { short: { parameters: {} }, long: { parameters: {}, nightly: true as const } },
  bugs: { quick: bug, slow: { ...bug, in: "short", nightly: true as const } },
};

describe("a nightly question", () => {
  it.each([
    [{ scenario: "short" }, false],
    [{ scenario: "long" }, true],
    // A bug does not inherit it from its scenario.
    [{ scenario: "long", bug: "quick" }, false],
    [{ scenario: "short", bug: "slow" }, true],
  ])("is %j: %s", (asked, expected) => {
    expect(isNightly(model, asked)).toBe(expected);
    expect(isAskedNow(model, asked)).toBe(sized(!expected, true));
  });

  it("is refused by day where a test forgets that", async () => {
    const answer = explored(model, { scenario: "long" }).then(
      ({ states }) => states,
      ({ message }: Error) => message,
    );
    expect(await answer).toBe(
      sized<string | number>("walk-by-night long is nightly, and it is day", 2),
    );
  });
});

/** Tests `follow`: replaying a printed path reproduces the trace that was printed with it. */
import { describe, expect, it } from "vitest";
import { follow } from "../../../checks/analyses/simulate/follow.ts";
import { catalogue } from "../../../models/index.ts";
import { counter, graph } from "../../support/toys.ts";
import { violations } from "../../semantics/explanation/violations.ts";
import { cachedCheck } from "../../support/cached-check.ts";
import { IS_NIGHTLY } from "../../support/tiers.ts";

/**
 * The counterexamples of the bundled models. Scenarios that are slow to search, and fast only when
 * checked compositionally, run only nightly.
 */
const cases = violations
  .filter(([, { recursion }, choice]) => IS_NIGHTLY || recursion === undefined || "bug" in choice)
  .map(([, { name }, choice]) => [name, choice] as const);

describe("replaying the path of a counterexample", () => {
  it.each(cases)("gives the same trace and outcome: %s, %o", async (name, of) => {
    const model = catalogue.find((entry) => entry.name === name)!;
    const { property, counterexample } = await cachedCheck(model, of);
    const { minimal, path, trap } = counterexample!;
    // In asynchronous models, a trace with traitors has a replayable path only if the checker could
    // tell which of their messages are lies.
    if (path === null) {
      expect([minimal, counterexample!.traitors.length]).toEqual([false, 1]);
      return;
    }
    const followed = follow(model, path, of);
    expect(followed).toMatchObject({ property, outcome: "violates", bug: null, ...of });
    // A replay cannot recompute `minimal` (no shorter counterexample exists) or `trap` (why a goal
    // became unreachable), so copy them from the original.
    expect({ ...followed.trace, minimal, ...(trap && { trap }) }).toEqual(counterexample);
  });

  it("covers at least 44 counterexamples of the catalogue, including synchronous ones", () => {
    expect(cases.length).toBeGreaterThanOrEqual(44);
  });
});

describe("a printed path", () => {
  // State a has the successors b and c; b has none.
  const model = graph({ a: ["b", "c"], c: ["a"] }, { from: ["a", "b"] });
  const message = (path: string): string => {
    try {
      follow(model, path);
      return "";
    } catch (error) {
      return String(error);
    }
  };

  it.each(["", ".", "0.", ".0", "0..1", "0,1", "-1", "0.1e3", " 0", "a", "0.1234567890"])(
    "is rejected if it is %j",
    (path) => {
      expect(message(path)).toBe(
        `UsageError: path: expected numbers separated by dots, as in 0.2.1, actual "${path}"`,
      );
    },
  );

  it("must begin in an existing initial state", () => {
    expect(message("1")).toBe("");
    expect(message("2")).toBe(
      "UsageError: path: it begins in initial state 2, but there are only 2, numbered from 0",
    );
  });

  const elsewhere = "; is it from another version of the model?";

  it("must take only enabled actions", () => {
    expect(message("0.1.0.0")).toBe("");
    expect(message("0.1.1")).toBe(
      `UsageError: path: step 2 is action 1, but there is only 1, numbered from 0${elsewhere}`,
    );
    expect(message("0.2")).toBe(
      `UsageError: path: step 1 is action 2, but there are only 2, numbered from 0${elsewhere}`,
    );
  });

  it("cannot continue where no action is enabled", () => {
    expect(message("0.0.0")).toBe(`UsageError: path: no action is enabled at step 2${elsewhere}`);
    expect(message("1.0")).toBe(`UsageError: path: no action is enabled at step 1${elsewhere}`);
  });

  it("gives a trace without an explanation if it violates or witnesses no property", () => {
    expect(follow(counter({ add: 2 }), "0.0.0")).toMatchObject({
      scenario: "only",
      bug: null,
      parameters: {},
      property: null,
      outcome: "holds",
      trace: { length: 2, path: "0.0.0", why: null, steps: [{ state: { count: 1 } }, {}] },
    });
  });
});

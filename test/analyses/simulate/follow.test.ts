/** `follow`: a printed path leads to the trace that was printed with it. */
import { describe, expect, it } from "vitest";
import { follow } from "../../../checks/analyses/simulate/follow.ts";
import { catalogue } from "../../../models/index.ts";
import { counter, graph } from "../../support/toys.ts";
import { broken } from "../../semantics/explanation/broken.ts";
import { explored } from "../../support/explored.ts";
import { sized } from "../../support/night.ts";

/** Only at night those whose search takes long where composition does not. */
const questions = broken
  .filter(([, { recursion }, choice]) => sized(recursion === undefined || "bug" in choice, true))
  .map(([, { name }, choice]) => [name, choice] as const);

describe("following the path of a counterexample", () => {
  it.each(questions)("gives the same trace and outcome: %s, %o", async (name, of) => {
    const model = catalogue.find((one) => one.name === name)!;
    const { property, counterexample } = await explored(model, of);
    const { minimal, path, trap } = counterexample!;
    // Without rounds, traitors have paths only where their lies could be counted.
    if (path === null) {
      expect([minimal, counterexample!.traitors.length]).toEqual([false, 1]);
      return;
    }
    const followed = follow(model, path, of);
    expect(followed).toMatchObject({ property, outcome: "violates", bug: null, ...of });
    // A path alone does not say whether there is a better one, nor what leads past a trap.
    expect({ ...followed.trace, minimal, ...(trap && { trap }) }).toEqual(counterexample);
  });

  it("covers at least 44 counterexamples of the catalogue, rounds included", () => {
    expect(questions.length).toBeGreaterThanOrEqual(44);
  });
});

describe("a path", () => {
  // From a the walker goes to b or c; from b it goes nowhere.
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
    "cannot be %j",
    (path) => {
      expect(message(path)).toBe(
        "UsageError: path: expected numbers with points between them, as in 0.2.1, " +
          `actual "${path}"`,
      );
    },
  );

  it("begins in an existing initial state", () => {
    expect(message("1")).toBe("");
    expect(message("2")).toBe(
      "UsageError: path: it begins in initial state 2, and there are 2, from 0 on",
    );
  });

  const elsewhere = "; is it of another text of the model?";

  it("takes enabled actions only", () => {
    expect(message("0.1.0.0")).toBe("");
    expect(message("0.1.1")).toBe(
      `UsageError: path: step 2 is action 1, and there are 1, from 0 on${elsewhere}`,
    );
    expect(message("0.2")).toBe(
      `UsageError: path: step 1 is action 2, and there are 2, from 0 on${elsewhere}`,
    );
  });

  it("cannot go on where no action is enabled", () => {
    expect(message("0.0.0")).toBe(
      `UsageError: path: nothing can happen any more at step 2${elsewhere}`,
    );
    expect(message("1.0")).toBe(
      `UsageError: path: nothing can happen any more at step 1${elsewhere}`,
    );
  });

  it("gives a trace without an explanation if it settles no claim", () => {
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

/** Compares the check of `absent` and `mismatch` with brute force. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { checkHistory } from "../../../checks/histories/linearizability/check-history.ts";
import type { Operation } from "../../../checks/histories/linearizability/history.ts";
import { runs, SEED } from "../../support/tiers.ts";
import { isLinearizable, isSequential, ORDERS, STEPS, subsetsOf } from "./orders.ts";
import { historyOf } from "./random.ts";

const step: typeof STEPS.register = (state, operation) => {
  const { call, answer } = operation;
  if (answer === "absent") return state === null ? { state } : null;
  if (answer === "mismatch") return state !== null && state !== call["from"] ? { state } : null;
  return STEPS.register(state, operation);
};

/** The register starts without a value, and most refusals have a reason. */
const withReasons = (operation: Operation): Operation => {
  const { call, answer, start } = operation;
  if (call.do === "read" && answer === 0) return { ...operation, answer: null };
  if (call.do !== "compare-and-set" || answer === undefined) return operation;
  return { ...operation, answer: ["mismatch", "absent", "mismatch", answer][start % 4]! };
};

it.each(ORDERS)("the reason for a refusal is checked: %s", async (guarantee) => {
  const holds = (some: readonly Operation[]): boolean =>
    (guarantee === "sequential" ? isSequential : isLinearizable)(some, null, step);
  let decisive = 0;
  await fc.assert(
    fc.property(historyOf("register", { most: 5, clients: 3 }), async (given) => {
      const all = given.map(withReasons);
      const { conflict } = await checkHistory(all, {
        object: "register",
        guarantee,
        initial: null,
      });
      expect(conflict === null).toBe(holds(all));
      if (conflict === null) return;
      const others = all.filter((operation) => !conflict.includes(operation));
      expect(subsetsOf(others).some((more) => holds([...conflict, ...more]))).toBe(false);
      if (conflict.some(({ answer }) => typeof answer === "string")) decisive++;
    }),
    {
      numRuns: runs({ usual: 600, nightly: 20_000 }),
      seed: SEED,
    },
  );
  expect(decisive).toBeGreaterThan(10);
});

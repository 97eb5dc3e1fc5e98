/** Tests how the method `lemmas` confirms the runs that its prover proposes. */
import { expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import {
  always,
  become,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const LAST = 8;
const { model, observe } = vocabulary({
  parameters: S.Struct({ locks: int(1, 5) }),
  roles: {
    lock: {
      state: S.Struct({ correct: int(0, LAST), isJammed: S.Boolean }),
      requests: { Dial: { digit: int(0, 9) } },
    },
  },
});

/** One wrong digit jams a lock, so neither a breadth-first search nor random runs open five. */
const opened = observe({ lock: ({ correct }) => correct === LAST });
const safe = model({
  name: "safe",
  source: "a test",
  population: ({ locks }) => ({ lock: locks }),
  initial: { lock: () => [become({ correct: 0, isJammed: false })] },
  rules: {
    lock: {
      Dial: ({ correct, isJammed }, { digit }) => {
        if (isJammed || correct === LAST) return null;
        return become(
          digit === correct ? { correct: correct + 1, isJammed } : { correct, isJammed: true },
        );
      },
    },
  },
  properties: {
    closed: always(opened, ({ lock }) => lock.includes(false)),
    opens: sometimes(opened, ({ lock }) => lock.includes(true)),
  },
  scenarios: {
    five: { parameters: { locks: 5 }, method: "lemmas" },
    hurried: { parameters: { locks: 3 }, limits: { Dial: LAST }, method: "lemmas" },
  },
  bugs: { fewer: { breaks: "closed", in: "hurried", parameters: { locks: 2 } } },
});

it("finds a long run whose requests the proposal does not name", async () => {
  const report = await check(safe, { scenario: "five", properties: ["closed"] });
  expect(report).toMatchObject({ verdict: "violated", counterexample: { length: 5 * LAST } });
});

it("gives a reason for each unknown property if it finds no run", async () => {
  const { verdict, properties } = await check(safe, { bug: "fewer" });
  expect(verdict).toBe("budget-exceeded");
  expect(properties[0]!.reason).toMatch(/^closed[^,;]* may really be violated.*smaller parameters/);
  expect(properties[1]!.reason).toContain("not the target of the bug");
});

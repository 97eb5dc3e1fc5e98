/** Tests the checker of sets: by example, on simulated replicas, and against a search. */
import { describe, expect, it } from "vitest";
import { Random } from "../../../checks/base/random.ts";
import { stableLatencies } from "../../../checks/histories/invariants/elements.ts";
import type { Operation } from "../../../checks/histories/linearizability/history.ts";
import type { Json } from "../../../checks/results/trace.ts";
import {
  checkAll,
  failed,
  final,
  inTurn,
  outcomeOf,
  outcomesOf,
  pending,
  read,
  simulate,
  type Step,
} from "./histories.ts";

const EVENTUAL = { object: "set" } as const;
const LINEARIZABLE = { object: "set", guarantee: "linearizable" } as const;

const add = (value: Json): Step => ({ call: { do: "add", value }, answer: null });
const on = (key: string, step: Step): Step => ({ ...step, key });

describe("an eventually consistent set", () => {
  it.each<[string, string, ...Step[]]>([
    ["a stale read", "yes", add(1), read([]), read([1])],
    ["values in any spelling", "yes", add({ a: 1, b: 2 }), read([{ b: 2, a: 1 }])],
    ["a string for a number", "lost 1 2, unexpected 2", add(1), read(["1"])],
    ["an element missing from the last read", "lost 1 3", add(1), read([1]), read([])],
    ["a pending add without effect", "yes", add(1), pending(add(2)), read([1])],
    ["a pending add that was read, and lost", "lost 1 2 3", pending(add(1)), read([1]), read([])],
    ["one final read that lacks it", "lost 1 2", add(1), final(read([]), "n1"), final(read([1]))],
    ["an element of a failed add", "aborted-read 1 2", failed(add(1)), read([1])],
    ["a failed add that was repeated", "yes", failed(add(1)), add(1), read([1])],
    ["an element from nowhere", "unexpected 2", add(1), read([1, 7]), read([1])],
    ["an element from the future", "unexpected 1 2", read([1]), add(1), read([1])],
    ["an element twice", "duplicate 2", add(1), read([1, 1])],
    ["keys apart", "yes", on("a", add(1)), on("a", read([1])), on("b", read([]))],
    ["an element under another key", "unexpected 2", on("a", add(1)), on("b", read([1]))],
    ["no read", "vacuous", add(1), pending(read([]))],
    ["no read after the add", "vacuous", read([]), add(1)],
    ["a silent node", "unknown", add(1), final(read([1])), pending(final(read([]), "n1"))],
    ["a final read that was repeated", "yes", add(1), failed(final(read([]))), final(read([1]))],
  ])("judges %s: %s", async (_, outcome, ...steps) => {
    expect(await outcomeOf(EVENTUAL, ...steps)).toBe(outcome);
  });

  it("counts the lost elements, and explains the first", async () => {
    const { anomalies } = await checkAll(inTurn(add(1), add(2), add(3), read([2])), EVENTUAL);
    const explanation = "1 was acknowledged, but the last read that began later lacks it";
    expect(anomalies).toMatchObject([{ name: "lost", count: 2, explanation }]);
  });

  it("says what it tolerated, and what it did not check", async () => {
    const history = inTurn(add(1), read([]), final(read([1])), add(2), add(3));
    expect(await checkAll(history, EVENTUAL)).toMatchObject({
      verdict: "yes",
      notes: [
        "1 element stale for a time, which this guarantee allows",
        "2 elements not checked: no final read began late enough",
      ],
    });
  });

  it("takes no other read for a final one, in a run that ended before those", async () => {
    expect(await outcomeOf({ ...EVENTUAL, marksFinalReads: true }, add(1), read([]))).toBe(
      "vacuous",
    );
  });

  it("has a stable latency for each element of the last read", () => {
    const history = inTurn(add(1), add(2), add(3), read([1]), read([1]), read([1, 2]));
    expect(stableLatencies(history, (position) => 2 * position)).toEqual([0, 2 * (50 - 25)]);
  });

  it("refuses a guarantee that it cannot check", async () => {
    await expect(outcomeOf({ object: "set", guarantee: "sequential" }, add(1))).rejects.toThrow(
      "sequential is not supported for the object set: expected eventual or linearizable",
    );
  });
});

type Defect = "none" | "lags" | "drops" | "never-reaches-n2" | "repeats";

const runOf = (defect: Defect) => (seed: number) => {
  const random = new Random(seed);
  const elements: number[] = [];
  let added = 0;
  return simulate(
    {
      next: () => (random.below(2) === 0 ? { do: "read" } : { do: "add", value: added++ }),
      apply: (call, node, isFinal) => {
        if (call.do === "add") {
          const isOdd = random.below(4) === 0;
          if (!(defect === "drops" && isOdd)) elements.push(call["value"] as number);
          if (defect === "repeats" && isOdd) elements.push(call["value"] as number);
          return null;
        }
        if (defect === "never-reaches-n2" && node === "n2")
          return elements.filter((element) => element % 3);
        return elements.slice(0, defect === "lags" && !isFinal ? -random.below(6) : undefined);
      },
      *finalReads() {
        yield { do: "read" };
      },
    },
    random,
    300,
  );
};

describe("a simulated set", () => {
  it.each<[Defect, string, string]>([
    ["none", "yes", "yes"],
    ["lags", "yes", "stale"],
    ["drops", "lost", "lost"],
    ["never-reaches-n2", "lost", "lost"],
    ["repeats", "duplicate", "duplicate"],
  ])(
    "with the defect %s is judged %s, and %s as a linearizable one",
    async (defect, ...expected) => {
      expect(await outcomesOf(runOf(defect), EVENTUAL)).toEqual([expected[0]]);
      expect(await outcomesOf(runOf(defect), LINEARIZABLE)).toEqual([expected[1]]);
    },
  );
});

/** Tries every order of the calls. */
const isLinearizable = (rest: readonly Operation[], state: ReadonlySet<Json>): boolean =>
  rest.every(({ end }) => end === null) ||
  rest.some((next) => {
    if (rest.some(({ end }) => end !== null && end < next.start)) return false;
    const others = rest.filter((other) => other !== next);
    if (next.call.do === "add")
      return isLinearizable(others, new Set([...state, next.call["value"]!]));
    const answer = next.answer as Json[];
    const isState = answer.length === state.size && answer.every((value) => state.has(value));
    return isState && isLinearizable(others, state);
  });

describe("a linearizable set", () => {
  it("gets the verdict of a search through all orders, and a conflict that is one", async () => {
    const random = new Random(1);
    const seen = new Set<string>();
    for (let run = 0; run < 2000; run++) {
      const timed = (step: Step, from: number): Step => {
        const start = from + random.below(6);
        return { ...step, start, end: step.answer === undefined ? null : start + random.below(9) };
      };
      const adds = [0, 1, 2, random.below(3)].map((value) =>
        timed(random.below(4) === 0 ? pending(add(value)) : add(value), 0),
      );
      const reads = Array.from({ length: 1 + random.below(3) }, () =>
        timed(read([0, 1, 2].filter(() => random.below(3) > 0)), 1),
      );
      const history = inTurn(...adds, ...reads);
      const { verdict, anomalies, conflict } = await checkAll(history, LINEARIZABLE);
      expect(verdict !== "no", JSON.stringify(history)).toBe(isLinearizable(history, new Set()));
      if (conflict !== null) expect(isLinearizable(conflict, new Set())).toBe(false);
      seen.add(anomalies![0]?.name ?? verdict);
    }
    expect([...seen]).toEqual(
      expect.arrayContaining(["yes", "lost", "stale", "incompatible-reads", "reordered"]),
    );
  });
});

/** Tests the checker of eventually consistent counters. */
import { describe, expect, it } from "vitest";
import { Random } from "../../../checks/base/random.ts";
import { subsetSums } from "../../../checks/histories/invariants/subset-sums.ts";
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

const EVENTUAL = { object: "counter", guarantee: "eventual" } as const;

const add = (amount: number): Step => ({ call: { do: "add", amount }, answer: null });

describe("an eventually consistent counter", () => {
  it.each<[string, string, ...Step[]]>([
    ["a stale read", "yes", add(2), add(-1), read(-1), read(2), final(read(1))],
    ["a read of more than was added", "out-of-range 1 2", add(2), read(3), add(1), final(read(3))],
    [
      "an increment to more than was added",
      "out-of-range 1",
      { ...add(2), answer: 3 },
      final(read(2)),
    ],
    ["a lost add", "impossible-sum 1 2 3", add(2), add(3), final(read(2))],
    ["one wrong node", "impossible-sum 1 2", add(2), final(read(0), "n1"), final(read(2))],
    ["pending adds", "yes", add(2), pending(add(-5)), pending(add(4)), final(read(-3))],
    [
      "a sum between possible ones",
      "impossible-sum 1 2 3",
      add(2),
      pending(add(4)),
      final(read(4)),
    ],
    ["a failed add that counts", "impossible-sum 1 3", add(2), failed(add(4)), final(read(6))],
    ["an add after the read", "yes", add(2), final(read(2)), add(4)],
    ["an add from the future", "impossible-sum 1 2", add(2), final(read(6)), add(4)],
    ["an unmarked last read that is right", "yes", add(2), read(0), read(2)],
    ["an unmarked last read that may be stale", "unknown", add(2), add(3), read(3)],
    ["an unmarked last read that cannot be stale", "impossible-sum 1 2 3", add(2), add(3), read(4)],
    ["fractions", "unknown", add(0.1), add(0.2), final(read(0.3))],
    ["no read", "vacuous", add(2)],
    ["no acknowledged add", "vacuous", pending(add(2)), final(read(0))],
  ])("judges %s: %s", async (_, outcome, ...steps) => {
    expect(await outcomeOf(EVENTUAL, ...steps)).toBe(outcome);
  });

  it("says that final reads differ, where pending adds allow both", async () => {
    const history = inTurn(add(1), pending(add(2)), final(read(1)), final(read(3), "n1"));
    expect((await checkAll(history, EVENTUAL)).refused).toMatchObject([
      { kind: "replicas-differ" },
    ]);
  });

  it.each([
    [1, "yes"],
    [0, "impossible-sum"],
    [2, "impossible-sum"],
  ])("that applies some adds %i times is judged %s", async (times, outcome) => {
    const runOf = (seed: number) => {
      const random = new Random(seed);
      let sum = 0;
      return simulate(
        {
          next: () =>
            random.below(3) === 0 ? { do: "read" } : { do: "add", amount: 1 + random.below(5) },
          apply: (call, _, isFinal) => {
            if (call.do === "read") return isFinal ? sum : random.below(sum + 1);
            sum += (call["amount"] as number) * (random.below(2) === 0 ? times : 1);
            return null;
          },
          *finalReads() {
            yield { do: "read" };
          },
        },
        random,
        600,
      );
    };
    expect(await outcomesOf(runOf, EVENTUAL)).toEqual([outcome]);
  });
});

describe("subset sums", () => {
  it("are those of an enumeration", () => {
    const random = new Random(1);
    for (let run = 0; run < 300; run++) {
      const unit = 1 + random.below(3);
      const numbers = Array.from({ length: random.below(6) }, () => unit * (random.below(15) - 7));
      const sums = numbers.reduce(
        (some, number) => some.flatMap((sum) => [sum, sum + number]),
        [0],
      );
      const candidates = Array.from({ length: 441 }, (_, at) => at / 2 - 110);
      expect(candidates.filter(subsetSums(numbers, { steps: Infinity })!)).toEqual(
        candidates.filter((sum) => sums.includes(sum)),
      );
    }
  });

  it("take a few steps for each small number, and give up on exponentially many", () => {
    const small = Array.from({ length: 5000 }, (_, at) => 2 * ((at % 10) - 5));
    expect(subsetSums(small, { steps: 20 * small.length })).not.toBeNull();
    const powers = Array.from({ length: 30 }, (_, at) => 3 ** at);
    expect(subsetSums(powers, { steps: 20 * small.length })).toBeNull();
  });
});

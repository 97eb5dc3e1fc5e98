/** Tests the checker of banks. */
import { describe, expect, it } from "vitest";
import { Random } from "../../../checks/base/random.ts";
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

const BANK = { object: "bank" } as const;

const transfer: Step = { call: { do: "transfer", from: "a", to: "b", amount: 1 }, answer: null };
const moving = (from: string, to: string, amount: number): Step => ({
  ...transfer,
  call: { do: "transfer", from, to, amount },
});
const balances = (a: number | null, b: number | null): Step => read({ a, b });

describe("a bank", () => {
  it.each<[string, string, ...Step[]]>([
    ["a constant total", "yes", balances(5, 5), transfer, read({ b: 6, a: 4 })],
    ["fractions", "yes", balances(0.1, 0.2), balances(0.3, 0)],
    ["half of a transfer", "wrong-total 1 3", balances(5, 5), transfer, balances(4, 5)],
    ["an odd first read", "wrong-total 1 2", balances(4, 5), balances(5, 5), balances(4, 6)],
    ["a missing account", "wrong-accounts 1 2", balances(5, 0), read({ a: 5 })],
    ["another account", "wrong-accounts 1 2", balances(5, 0), read({ a: 5, b: 0, c: 0 })],
    ["a balance of nil", "nil-balance 2", balances(5, 0), balances(5, null)],
    ["a debt", "negative-balance 2", balances(5, 5), balances(-1, 11)],
    ["a lost transfer", "wrong-balance 1 2 3", balances(5, 5), transfer, final(balances(5, 5))],
    ["a stale read", "yes", balances(5, 5), transfer, balances(5, 5), final(balances(4, 6))],
    [
      "a read of a failed transfer",
      "wrong-balance 1 3",
      balances(5, 5),
      failed(moving("a", "b", 3)),
      balances(2, 8),
      transfer,
      final(balances(4, 6)),
    ],
    ["cents", "yes", balances(0.3, 0), moving("a", "b", 0.1), final(balances(0.2, 0.1))],
    [
      "lost cents",
      "wrong-balance 1 2 3",
      balances(0.3, 0),
      moving("a", "b", 0.1),
      final(balances(0.3, 0)),
    ],
    [
      "unknown transfers that explain each account alone",
      "wrong-balance 1 2 3 4",
      read({ a: 1, b: 1, c: 1, d: 1 }),
      pending(moving("a", "b", 1)),
      pending(moving("c", "d", 1)),
      final(read({ a: 0, b: 1, c: 1, d: 2 })),
    ],
    [
      "a read of half of each of two transfers",
      "wrong-balance 1 2 3 4",
      read({ a: 1, b: 1, c: 1, d: 1 }),
      moving("a", "b", 1),
      moving("c", "d", 1),
      read({ a: 0, b: 1, c: 1, d: 2 }),
      final(read({ a: 0, b: 2, c: 0, d: 2 })),
    ],
    [
      "an overdraft that no read shows",
      "negative-balance 1 2",
      balances(5, 5),
      moving("a", "b", 6),
      moving("b", "a", 2),
      final(balances(1, 9)),
    ],
    [
      "a debit that a transfer of unknown outcome covers",
      "yes",
      balances(5, 5),
      pending(moving("b", "a", 2)),
      moving("a", "b", 6),
      final(balances(1, 9)),
    ],
    ["reads of no account", "vacuous", read({}), transfer, read({})],
    ["no read", "vacuous", transfer, pending(read({}))],
  ])("judges %s: %s", async (_, outcome, ...steps) => {
    expect(await outcomeOf(BANK, ...steps)).toBe(outcome);
  });

  const by = (client: string, step: Step): Step => ({ ...step, client });
  const two = moving("a", "b", 2);

  it.each<[string, string[], ...Step[]]>([
    ["are stale", [], transfer, two, balances(5, 5), balances(4, 6)],
    ["are staler at another client", [], transfer, two, balances(4, 6), by("bob", balances(5, 5))],
    ["go back in time", ["unordered-balances"], transfer, two, balances(4, 6), balances(5, 5)],
    ["skip a transfer", ["unordered-balances"], transfer, two, balances(3, 7)],
    [
      "lose a transfer of unknown outcome",
      ["unordered-balances"],
      pending(transfer),
      balances(4, 6),
      balances(5, 5),
      two,
    ],
  ])("whose reads %s leaves open %j", async (_, kinds, ...steps) => {
    const history = inTurn(...steps, final(balances(2, 8)));
    const { verdict, refused = [] } = await checkAll(history, { ...BANK, initial: { a: 5, b: 5 } });
    expect([verdict, ...refused.map(({ kind }) => kind)]).toEqual(["yes", ...kinds]);
  });

  it("says that it inferred the total, which is that of most reads", async () => {
    const history = inTurn(balances(4, 5), balances(5, 5), balances(4, 6));
    expect(await checkAll(history, BANK)).toMatchObject({
      anomalies: [{ count: 1, explanation: "the balances of a read sum to 9 instead of 10" }],
      notes: ["no initial total is given: 10 was inferred from the reads"],
    });
  });

  it("says that the total of a single read was not checked", async () => {
    expect(await checkAll(inTurn(transfer, balances(4, 5)), BANK)).toMatchObject({
      verdict: "yes",
      refused: [
        { text: expect.stringContaining("9, was not compared across any transfer") },
        { text: expect.stringContaining("no read ends before the first transfer") },
      ],
    });
  });

  it("is vacuous if acknowledged transfers never change the initial balances", async () => {
    const bank = { ...BANK, initial: { b: 5, a: 5 } };
    expect(await outcomeOf(bank, transfer, balances(5, 5))).toBe("vacuous");
    expect(await outcomeOf(bank, transfer, balances(5, 5), balances(4, 6))).toBe("yes");
  });

  it.each([
    ["that counts without a response", "yes", 13],
    ["that does not", "yes", 15],
    ["that is lost", "wrong-balance 1 2 4", 18],
    ["that is applied twice", "wrong-balance 1 2 4", 10],
    ["that is applied although it failed", "wrong-balance 1 2 4", 14],
  ])("with a transfer %s is judged %s by its final read", async (_, outcome, a) => {
    const of = (amount: number): Step => ({ ...transfer, call: { ...transfer.call, amount } });
    const steps = [of(5), pending(of(2)), failed(of(1)), final(balances(a, 40 - a))];
    expect(await outcomeOf({ ...BANK, initial: { a: 20, b: 20 } }, ...steps)).toBe(outcome);
  });

  it("takes the total, the accounts and leave for debts from its options", async () => {
    expect(await outcomeOf({ ...BANK, initial: 11 }, balances(5, 5))).toBe("wrong-total 1");
    expect(await outcomeOf({ ...BANK, initial: { a: 0, b: 10 } }, balances(5, 5))).toBe("yes");
    expect(await outcomeOf({ ...BANK, initial: { a: 10 } }, balances(5, 5))).toBe(
      "wrong-accounts 1",
    );
    expect(await outcomeOf({ ...BANK, initial: 0, negativeBalances: true }, balances(-5, 5))).toBe(
      "yes",
    );
    await expect(outcomeOf({ ...BANK, initial: "ten" }, transfer)).rejects.toThrow(
      'the initial value of a bank is a total or a map of balances, actual "ten"',
    );
  });

  it.each([1, 2, 3, 4])("that is correct leaves nothing open, with the seed %i", async (seed) => {
    const random = new Random(seed);
    const now = [900, 900, 900, 900];
    const initial = Object.fromEntries(now.entries());
    const history = simulate(
      {
        next: () =>
          random.below(2) === 0
            ? { do: "read" }
            : {
                do: "transfer",
                from: random.below(4),
                to: random.below(4),
                amount: 1 + random.below(9),
              },
        apply: (call) => {
          if (call.do === "read") return Object.fromEntries(now.entries());
          now[call["from"] as number]! -= call["amount"] as number;
          now[call["to"] as number]! += call["amount"] as number;
          return null;
        },
        *finalReads() {
          yield { do: "read" };
        },
      },
      random,
      600,
    );
    const { verdict, refused, notes } = await checkAll(history, { ...BANK, initial });
    expect([verdict, refused, notes]).toEqual(["yes", undefined, []]);
  });

  it.each([
    ["none", "yes"],
    ["read skew", "wrong-total"],
    ["overdraft", "negative-balance"],
  ])("with the defect %s is judged %s", async (defect, outcome) => {
    const runOf = (seed: number) => {
      const random = new Random(seed);
      const versions = [[3, 3, 3]];
      return simulate(
        {
          next: () =>
            random.below(2) === 0
              ? { do: "read" }
              : { do: "transfer", from: random.below(3), to: random.below(3), amount: 2 },
          apply: (call) => {
            const now = [...versions.at(-1)!];
            const skewed = defect === "read skew" ? (versions.at(-2) ?? now) : now;
            if (call.do === "read") return { 0: skewed[0]!, 1: now[1]!, 2: now[2]! };
            if (now[call["from"] as number]! < 2 && defect !== "overdraft") return null;
            now[call["from"] as number]! -= 2;
            now[call["to"] as number]! += 2;
            versions.push(now);
            return null;
          },
          *finalReads() {},
        },
        random,
        300,
      );
    };
    expect(await outcomesOf(runOf, BANK)).toEqual([outcome]);
  });
});

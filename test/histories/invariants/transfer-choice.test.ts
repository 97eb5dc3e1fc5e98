import { expect, it } from "vitest";
import { range } from "../../../checks/base/collections.ts";
import { Random } from "../../../checks/base/random.ts";
import {
  type IndexedTransfer,
  someTransfersMake,
} from "../../../checks/histories/invariants/transfer-choice.ts";

const drawTransfers = (random: Random, count: number, accounts: number, most: number) =>
  range(count).map(() => ({
    from: random.below(accounts),
    to: random.below(accounts),
    amount: 1 + random.below(most),
  }));

const changesBy = (transfers: readonly IndexedTransfer[], accounts: number): number[] => {
  const changes = range(accounts).map(() => 0);
  for (const { from, to, amount } of transfers) {
    changes[from]! -= amount;
    changes[to]! += amount;
  }
  return changes;
};

it("agrees with trying all subsets", () => {
  const random = new Random(1);
  for (let round = 0; round < 300; round++) {
    const transfers = drawTransfers(random, 6, 4, 3);
    const changes = changesBy(drawTransfers(random, 2, 4, 3), 4);
    const isMade = range(2 ** 6).some((subset) => {
      const done = transfers.filter((_, at) => (subset >> at) & 1);
      return changesBy(done, 4).join() === changes.join();
    });
    expect(someTransfersMake(changes, transfers)).toBe(isMade);
  }
});

it.for([
  [30, 10, 100],
  [60, 8, 5],
  [300, 8, 5],
  [300, 5, 25],
  [3000, 10, 5],
] as const)("finds the choice among %i transfers of %i accounts", ([count, accounts, most]) => {
  const random = new Random(count);
  for (const share of [0, 0.05, 0.2, 0.5, 0.9, 1]) {
    const transfers = drawTransfers(random, count, accounts, most);
    const done = transfers.filter(() => random.next() < share);
    expect(someTransfersMake(changesBy(done, accounts), transfers), `${share}`).toBe(true);
  }
});

/** Compares a scenario's fault budgets with what random runs have spent of them. */
import type { Instance } from "../../model/instance.ts";
import type { UnspentBudget } from "../../results/schedules-report.ts";
import { requiredBudgets } from "../check/evidence/obligations.ts";

/**
 * For each budget, by its index, the most that one run has spent. States do not count the uses of
 * an unlimited budget, so any number above 0 only says that it was used.
 */
export type Spending = Map<number, number>;

export const raiseSpending = (spending: Spending, pool: number, amount: number): void => {
  if (amount > (spending.get(pool) ?? 0)) spending.set(pool, amount);
};

/** Records what a run has spent of the limited budgets, given the amounts `left` at its end. */
export const recordSpending = (
  spending: Spending,
  { budgets }: Instance,
  left: readonly number[],
): void => {
  for (const [pool, { amount }] of budgets.pools.entries())
    if (amount < Infinity) raiseSpending(spending, pool, amount - left[pool]!);
};

/** Lists the limited budgets that no run has used up, and the unlimited ones that none has used. */
export const unspentBudgetsOf = (
  { budgets, scenario }: Instance,
  spending: Spending,
): readonly UnspentBudget[] => {
  const excused: ReadonlySet<string> = new Set(scenario.unused);
  return budgets.pools.flatMap(({ name, unusedName, amount, isLimit }, pool) => {
    if (isLimit || pool === budgets.ofStabilising || excused.has(unusedName)) return [];

    const most = spending.get(pool) ?? 0;
    const budget = amount === Infinity ? null : amount;
    return most < (budget ?? 1) ? [{ name, budget, most }] : [];
  });
};

/** Lists the entries of a scenario's `limits` whose event no run has had. */
export const unusedLimitsOf = (instance: Instance, spending: Spending): readonly UnspentBudget[] =>
  requiredBudgets(instance)
    .filter(({ isLimit, amount, pool }) => isLimit && amount > 0 && !spending.has(pool))
    .map(({ name, amount }) => ({ name, budget: amount === Infinity ? null : amount, most: 0 }));

/**
 * Random runs that can spend a fault budget of any size. Ordinary random runs plan a few faults at
 * places of the fault-free run. Many faults cannot be planned so, since each changes the rest of the
 * run: a host that takes a single step has a second place to crash only after its first crash.
 *
 * A *storm* therefore injects a fault at each opportunity with a fixed probability. As in swarm
 * testing (Groce et al., 2012), each storm draws its own probability, start and variety.
 */
import type { Random } from "../../base/random.ts";
import type { ChoicePoint, ChoiceStrategy } from "../kernel/choices.ts";
import { amountOfFault } from "../kernel/faults.ts";

/** A storm that draws its size aims at n faults or more with the probability `MIN_SIZE / n`. */
const MIN_SIZE = 5;

/**
 * Creates the strategy of one run for one kind of choice, such as the faults after a step.
 * @param budget how many faults the budgets allow at such choices; may be infinite.
 * @param opportunities how many such choices the fault-free run makes.
 */
export const faultStorm = (
  random: Random,
  budget: number,
  opportunities: number,
): ChoiceStrategy => {
  const spendsAll = budget < Infinity && random.next() < 0.5;
  let left = spendsAll ? budget : Math.min(budget, Math.floor(MIN_SIZE / (1 - random.next())));
  let wait = random.next() < 0.5 ? 0 : random.below(opportunities);
  const rate = random.next() < 0.25 ? 1 : (1 / (opportunities + MIN_SIZE)) ** random.next();

  // Long outages would use up the run's duration before its budget.
  const isBrief = random.next() < 0.5;
  // Faults of several kinds on several hosts would seldom hit one host often in the same way.
  const repeatsFirst = random.next() < 0.4;
  let first: { readonly point: ChoicePoint; readonly value: string } | undefined;

  return (point) => {
    if (wait-- > 0 || left === 0 || random.next() >= rate) return null;

    const repeated = repeatsFirst && first?.point.allows(first.value) ? first : null;
    if (repeated !== null && repeated.point !== point) return null;
    const value = repeated?.value ?? drawFault(point, random, isBrief);
    if (value === null) return null;

    first = { point, value };
    left--;
    return value;
  };
};

/** Draws a fault that the budgets still allow at a choice point; null if there is none. */
const drawFault = (point: ChoicePoint, random: Random, isBrief: boolean): string | null => {
  const groups = point.menu();
  const group = groups[random.below(groups.length)];
  if (group === undefined) return null;

  // A menu lists the shortest variants of each fault first.
  const variants = isBrief
    ? group.filter((value) => amountOfFault(value) === amountOfFault(group[0]!))
    : group;
  return variants[random.below(variants.length)]!;
};

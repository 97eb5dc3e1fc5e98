/**
 * Random runs that can spend a fault budget of any size. Ordinary random runs plan a few faults at
 * places of the fault-free run. Many faults cannot be planned so, since each changes the rest of the
 * run: a host that takes a single step has a second place to crash only after its first crash.
 *
 * A *burst* therefore injects a fault at each opportunity with a fixed probability. As in swarm
 * testing (Groce et al., 2012), each burst draws its own probability, start and variety.
 */
import type { Random } from "../../base/random.ts";
import type { ChoicePoint, ChoiceStrategy } from "../kernel/choices.ts";
import { amountOfFault } from "../kernel/faults.ts";

/** The fewest faults that a burst aims at, if its budget allows them. */
const MIN_SIZE = 5;

interface Burst {
  /** The most faults to inject. */
  readonly size: number;
  /** How many opportunities pass before the burst begins. */
  readonly start: number;
  /** The probability of a fault at each later opportunity. */
  readonly rate: number;
  /**
   * Whether each fault takes its shortest variant, such as a crash with the quickest restart. Long
   * outages may use up the run's duration before its budget.
   */
  readonly usesShortestFaults: boolean;
  /**
   * Whether to repeat the previous fault at the same choice point while its budget lasts. Faults
   * that are drawn independently would seldom crash one host five times, for example.
   */
  readonly repeatsFault: boolean;
}

const drawBurst = (random: Random, budget: number, opportunities: number): Burst => ({
  size: drawSize(random, budget),
  start: random.next() < 0.5 ? 0 : random.below(opportunities),
  rate: drawRate(random, opportunities),
  usesShortestFaults: random.next() < 0.5,
  repeatsFault: random.next() < 0.4,
});

/**
 * Half of the bursts aim at all of a finite budget. Other sizes follow a Pareto distribution: n
 * faults or more have the probability `MIN_SIZE / n`, so most bursts are small, but any size occurs.
 */
const drawSize = (random: Random, budget: number): number => {
  if (budget < Infinity && random.next() < 0.5) return budget;
  return Math.min(budget, Math.floor(MIN_SIZE / (1 - random.next())));
};

/**
 * A quarter of the bursts take every opportunity. Other rates are log-uniform between about one
 * fault in a run and 1: a rate from 0.01 to 0.1 is as likely as one from 0.1 to 1.
 */
const drawRate = (random: Random, opportunities: number): number => {
  if (random.next() < 0.25) return 1;

  // Faults add opportunities, so even a run that has hardly any gets a range of rates.
  const lowestRate = 1 / (opportunities + MIN_SIZE);
  return lowestRate ** random.next();
};

/**
 * Creates the strategy of one run for one kind of choice, such as the faults after a step.
 * @param budget how many faults the budgets allow at such choices; may be infinite.
 * @param opportunities how many such choices the fault-free run makes.
 */
export const faultBurst = (
  random: Random,
  budget: number,
  opportunities: number,
): ChoiceStrategy => {
  const { size, start, rate, usesShortestFaults, repeatsFault } = drawBurst(
    random,
    budget,
    opportunities,
  );
  let passed = 0;
  let injected = 0;
  let previous: { readonly point: ChoicePoint; readonly value: string } | undefined;

  return (point) => {
    if (passed++ < start || injected === size || random.next() >= rate) return null;

    const repeated = repeatsFault && previous?.point.allows(previous.value) ? previous : null;
    if (repeated !== null && repeated.point !== point) return null;
    const value = repeated?.value ?? drawFault(point, random, usesShortestFaults);
    if (value === null) return null;

    previous = { point, value };
    injected++;
    return value;
  };
};

/** Draws a fault that the budgets still allow at a choice point; null if there is none. */
const drawFault = (
  point: ChoicePoint,
  random: Random,
  usesShortestFaults: boolean,
): string | null => {
  const groups = point.menu();
  const group = groups[random.below(groups.length)];
  if (group === undefined) return null;

  // A menu lists the shortest variants of each fault first.
  const variants = usesShortestFaults
    ? group.filter((value) => amountOfFault(value) === amountOfFault(group[0]!))
    : group;
  return variants[random.below(variants.length)]!;
};

/**
 * Random schedules. No one distribution finds all bugs, so runs alternate between a few deviations
 * at random places (the idea of PCT) and delays at a rate, each run with its own rate and its own
 * part of the menus (swarm testing).
 */
import { fmix32, type Random } from "../../base/random.ts";
import type { ChoiceMenu, ChoiceKind, ChoiceStrategy } from "../kernel/choices.ts";

/** The number of choices of each kind in the fault-free run. */
export type ChoiceCounts = Readonly<Record<ChoiceKind, number>>;

const RATES = [0.01, 0.05, 0.2, 0.5];
const MAX_FEW = 4;
/** The most faults of one kind of choice point in a run; budgets may allow fewer. */
const MAX_FAULTS = 4;

/** The seed of the hosts' randomness in the `index`-th random run of a search. */
export const seedOfRun = (seed: number, index: number): number =>
  ((fmix32(seed) >>> 12) + index) >>> 0;

/** @param budgets the total budget of the faults of each kind of choice point. */
export const randomStrategy = (
  random: Random,
  index: number,
  counts: ChoiceCounts,
  budgets: ChoiceCounts,
): ChoiceStrategy => {
  const rate = index % 2 === 0 ? RATES[random.below(RATES.length)]! : 0;
  const faultsAt = (kind: ChoiceKind): Set<number> => {
    const most = Math.min(budgets[kind], MAX_FAULTS);
    return placesOf(random, random.next() < 0.5 ? most : random.below(most + 1), counts[kind]);
  };
  const places = {
    timing: placesOf(random, rate > 0 ? 0 : random.below(MAX_FEW + 1), counts.timing),
    before: faultsAt("before"),
    after: faultsAt("after"),
    io: faultsAt("io"),
  };
  const seen = { timing: 0, before: 0, after: 0, io: 0 };
  // Frequent long delays would only stall the world, so most runs with a rate use few kinds of them.
  const palette = rate > 0 && random.next() < 0.75 ? [random.next(), random.next()] : null;
  return ({ kind, menu }) => {
    if (kind === "outcome")
      return random.next() < 0.5 ? drawn(menu(), random.next(), random) : null;
    const isTiming = kind === "timing";
    if (!places[kind].has(seen[kind]++) && !(isTiming && random.next() < rate)) return null;
    return drawn(menu(), isTiming && palette ? palette[random.below(2)]! : random.next(), random);
  };
};

/** @param which selects the group, as a number in [0, 1). */
const drawn = (menu: ChoiceMenu, which: number, random: Random): string | null => {
  const group = menu[Math.floor(which * menu.length)];
  if (group === undefined) return null;
  return group[random.below(group.length)] ?? null;
};

/**
 * Draws the indices of some choices. Half of them are uniform; the others favour the start of the
 * run, where a long one does its work, or follow the previous one, as a crash during recovery does.
 */
const placesOf = (random: Random, count: number, choices: number): Set<number> => {
  const places = new Set<number>();
  const near = (): number => Math.floor((choices + 1) ** random.next());
  for (let place = -1, left = count; left > 0; left--) {
    place = random.next() < 0.5 ? random.below(choices) : place + near();
    places.add(place);
  }
  return places;
};

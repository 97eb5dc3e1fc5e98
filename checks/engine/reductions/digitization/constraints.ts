/**
 * Finds out how a model's functions read countdowns, to decide whether a search in whole units of
 * time has the verdict of dense (real-valued) time.
 *
 * The verdicts agree if all time constraints are closed, and compare with multiples of the unit:
 * then every dense run can be rounded to a run in whole units (digitization: Henzinger, Manna and
 * Pnueli, 1992). For example, `left <= 2` is closed. `left > 5 && left < 6` is not: it holds at
 * 5.5, but neither at 5 nor at 6.
 *
 * The functions are opaque, so they are called at sampled instants between two units. This misses a
 * window that is narrower than a sixteenth of a unit, and touches no whole unit.
 */
import { range } from "../../../base/collections.ts";
import { subsetsByMask } from "../../../base/combinatorics.ts";
import { gcd } from "../../../base/values.ts";
import { MAX_SCALE } from "../../../model/instance/time.ts";
import { fractionsOf } from "../../../semantics/time/regions.ts";
import {
  equalsAfterRetiming,
  effectAt,
  probeAt,
  timesOf,
  type TimedCall,
  type Retime,
} from "./probes.ts";

/**
 * To test a rule between two whole units of time, some of its countdowns are decreased by a
 * fraction of a unit. Returns the sets of countdowns to try, as indices below `count`. Up to three
 * countdowns, these are all non-empty subsets. For more, they are each countdown alone, and all
 * together.
 */
const countdownGroups = (count: number): readonly (readonly number[])[] => {
  const all = range(count);
  return count > 3 ? [...all.map((index) => [index]), all] : subsetsByMask(all);
};

/**
 * The small offset by which the instants just before and just after a whole unit of time are
 * sampled.
 */
const EPSILON = 1 / MAX_SCALE;

/**
 * Whether a function of the model compares its countdowns non-strictly, as a search in whole units
 * of time requires. The function is called at sampled fractional times, and must have the same
 * effect when those times are rounded. For example, `left <= 2` passes. `left > 5 && left < 6`
 * fails, since it holds at 5.5, but not at 5 or 6.
 */
export const isClosed = (probe: TimedCall, unit: number): boolean => {
  const times = timesOf(probe);
  return countdownGroups(times.length).every((group) =>
    leadsOf(group.length, unit).every((leads) => {
      const between = times.map((left, at) => left - (leads[group.indexOf(at)] ?? 0));
      const effect = effectAt(probe, between);
      if (effect === null) return true;

      // Round all countdowns by the same cutoff: up if the fractional part is at least the cutoff,
      // otherwise down. With the cutoff 0.5, the values 1.25 and 2.5 become 1 and 3.
      const cutoffs = probe.roundsUp === true ? [0] : [...fractionsOf(between, unit), unit];
      return cutoffs.every((cutoff) => {
        const round: Retime = (left) => {
          const fraction = left % unit;
          return fraction > 0 && fraction >= cutoff ? left - fraction + unit : left - fraction;
        };
        return equalsAfterRetiming(probe, effect, round, effectAt(probe, between.map(round)));
      });
    }),
  );
};

/**
 * The fractions of a unit of time at which functions are sampled. Sixteenths are fine enough to hit
 * a narrow window, such as from 10 to 20 % of a duration of 2 units.
 */
const SAMPLED_FRACTIONS = Array.from({ length: 15 }, (_, at) => (at + 1) / 16);

/**
 * Returns the sample points between two whole units of time, each as the amounts (*leads*) to
 * subtract from `count` countdowns. Every amount is between 0 and `unit`. For two countdowns and
 * the unit 1, the amounts are first equal (both nearly 0, both 0.5, both nearly 1), and then
 * unequal in either order ([0.25, 0.5] and [0.5, 0.25]).
 */
const leadsOf = (count: number, unit: number): readonly (readonly number[])[] => {
  if (count === 1) return leadsOfOneCountdown(unit).map((lead) => [lead]);

  const equalLeads = [EPSILON, unit / 2, unit - EPSILON].map((lead) =>
    Array<number>(count).fill(lead),
  );
  const step = unit / 2 ** Math.ceil(Math.log2(count + 1));
  const ascending = Array.from({ length: count }, (_, at) => (at + 1) * step);
  return [...equalLeads, ascending, ascending.toReversed()];
};

/** Returns the amounts to subtract from a countdown, to sample it between two whole units. */
export const leadsOfOneCountdown = (unit: number): readonly number[] => [
  EPSILON,
  ...SAMPLED_FRACTIONS.map((share) => share * unit),
  unit - EPSILON,
];

/**
 * Limits the calls of a model's functions that are spent on finding hidden time constants, such as
 * the 4 in `left <= 4`. A thorough scan is costly, since it tries a countdown's values in steps of
 * 0.5.
 */
const MAX_SCANNED = 1_000_000;

/**
 * Finds the largest step by which time can advance without skipping a value that the model compares
 * a countdown with. For example, if the search advances time in steps of 10 (its `resolution`), but
 * a rule tests `left <= 4`, then `unit` becomes gcd(10, 4) = 2.
 */
export class ThresholdScan {
  unit: number;
  /**
   * The name of the rule, property or budget that has most recently forced a smaller unit of time
   * (`unit`). It is shown to the user as the reason.
   */
  reader: string;
  readonly #resolution: number;
  #calls = 0;

  constructor(resolution: number, unit = resolution, reader = "") {
    this.#resolution = resolution;
    this.unit = unit;
    this.reader = reader;
  }

  /**
   * Whether thorough scans, which try a countdown in steps of 0.5, are still within `MAX_SCANNED`
   * calls of the model's functions, or within `affordable` calls if that is more.
   */
  hasCallsLeft(affordable = 0): boolean {
    return this.#calls < Math.max(MAX_SCANNED, affordable);
  }

  /**
   * Repeats a call of a model's function with varied countdowns, to find constants such as the 4 in
   * `left <= 4`. Lowers the time step `unit` to a divisor of all these constants.
   */
  add(probe: TimedCall, isThorough: boolean): void {
    const divisor = gcd(this.unit, this.#unitOf(probe, isThorough));
    if (divisor < this.unit) {
      this.unit = divisor;
      this.reader = probe.name;
    }
  }

  /**
   * Returns the largest time step that skips no constant with which the called function compares a
   * countdown, such as the 4 in `left <= 4`. That is the greatest common divisor of those constants
   * and the search's step (`#resolution`).
   * @param isThorough whether to try the times within a step even if the function behaves the same
   * at both ends. Only that finds a window such as `left >= 3 && left <= 4` in a step from 0 to 10.
   */
  #unitOf(probe: TimedCall, isThorough: boolean): number {
    const unit = this.#resolution;
    const times = timesOf(probe).map((left) => Math.ceil(left / unit) * unit);
    let divisor = unit;
    for (const group of countdownGroups(times.length)) {
      const sampleAt = (lead: number) => {
        const ahead = times.map((left, place) => (group.includes(place) ? left - lead : left));
        return { lead, effect: effectAt(probe, ahead) };
      };
      const agree = (sample: ReturnType<typeof sampleAt>, other: typeof sample): boolean => {
        const shift: Retime = (left) =>
          left % unit === 0 ? left : left + sample.lead - other.lead;
        return equalsAfterRetiming(probe, sample.effect, shift, other.effect);
      };

      const first = sampleAt(EPSILON);
      const last = sampleAt(unit - EPSILON);
      if (!isThorough && agree(first, last)) continue;

      // Try the countdown in steps of 0.5, to find the constant that it is compared with. Whole
      // steps could not tell `left < 4` from `left <= 3`. With halves, the result always flips next
      // to the constant: between 3.5 and 4 for `left < 4`, and between 4 and 4.5 for `left <= 4`.
      this.#calls += 2 * unit;
      let before = first;
      for (let halves = 1; halves <= 2 * unit; halves++) {
        const next = halves === 2 * unit ? last : sampleAt(halves / 2);
        if (!agree(before, next))
          divisor = before === first || next === last ? 1 : gcd(divisor, Math.floor(next.lead));
        if (divisor === 1) return 1;
        before = next;
      }
    }

    if (divisor < unit || !isThorough || times.length < 2) return divisor;
    this.#calls += 4 * unit;
    return agreesWithinSampledRegions(probe, times, unit) ? unit : 1;
  }
}

/**
 * Irrational increments, one for each countdown. The fractional parts of their multiples form a
 * Weyl sequence, which samples combinations of times evenly without a random generator.
 */
const WEYL_STEPS = [2, 3, 5, 7, 11, 13].map(Math.sqrt);

/**
 * Returns false if sampling finds that a model's function (`probe`) has a condition on several
 * countdowns that time steps of `unit` could skip. With a `unit` of 10, an example is "a is between
 * 2 and 3, and b between 6 and 7".
 *
 * Each sample lowers the countdowns `times` by separate amounts below `unit`. The function must
 * have the same effect there as at another point of the same *clock region*: a point with the same
 * whole units, and the same order of the remainders.
 */
const agreesWithinSampledRegions = (
  probe: TimedCall,
  times: readonly number[],
  unit: number,
): boolean =>
  Array.from({ length: 2 * unit }, (_, sample) => sample + 1).every((sample) => {
    const between = times.map(
      (left, at) =>
        left - Math.floor(((sample * WEYL_STEPS[at % WEYL_STEPS.length]!) % 1) * 2 * unit) / 2,
    );
    const fractions = fractionsOf(between, unit);
    const inSameRegion: Retime = (left) =>
      left - (left % unit) + (fractions.indexOf(left % unit) + 1) * EPSILON;
    const other = effectAt(probe, between.map(inSameRegion));
    return equalsAfterRetiming(probe, effectAt(probe, between), inSameRegion, other);
  });

/**
 * Tests on samples whether a function of the model behaves the same throughout a *clock region*.
 * Countdowns are in the same region if they have the same whole units, and their fractional parts
 * are in the same order. For example, (1.2, 3.5) and (1.6, 3.9) must give the same effect.
 */
export const respectsRegions = (probe: TimedCall, unit: number): boolean => {
  const times = timesOf(probe);
  const tick = unit / MAX_SCALE;
  const largest = (fractionsOf(times, unit).at(-1) ?? 0) / tick;
  if (largest === 0) return true;

  const room = MAX_SCALE - 1 - largest;
  const effect = effectAt(probe, times);
  // Vary the countdowns' fractional parts, but keep their order. Either add the same amount to all,
  // as from (0.1, 0.2) to (0.5, 0.6), or spread them over the whole unit of time.
  const placements: readonly ((ticks: number) => number)[] = [
    ...[...SAMPLED_FRACTIONS, 1].map(
      (share) => (ticks: number) => ticks + Math.floor(share * room),
    ),
    (ticks) => 1 + (ticks - 1) * Math.floor((MAX_SCALE - 2) / Math.max(1, largest - 1)),
  ];
  return placements.every((place) => {
    const retime: Retime = (left) => {
      const fraction = left % unit;
      return fraction === 0 ? left : left - fraction + place(fraction / tick) * tick;
    };
    return equalsAfterRetiming(probe, effect, retime, effectAt(probe, times.map(retime)));
  });
};

/**
 * Tests on samples whether a function only compares its countdowns with whole units, strictly or
 * not. Unlike `respectsRegions`, this takes a call from a search in whole units.
 */
export const comparesWithUnits = (probe: TimedCall, unit: number): boolean => {
  const times = timesOf(probe);
  const lead = unit - unit / MAX_SCALE;
  return countdownGroups(times.length).every((group) => {
    const between = times.map((left, at) => (group.includes(at) ? left - lead : left));
    return respectsRegions(probeAt(probe, between), unit);
  });
};

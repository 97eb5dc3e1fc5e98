/**
 * Verifies that a pass found in whole units of time also holds in dense (real-valued) time. Rules
 * are opaque, so their time constraints are found by calling them at instants between two units.
 *
 * 1. If the model compares a countdown with a value that is no multiple of the unit, the check is
 *    repeated in a unit that divides all such thresholds.
 * 2. If all constraints are closed, like `left <= 2`, whole units suffice. This is digitization
 *    (Henzinger, Manna and Pnueli, "What good are digital clocks?"). They also suffice for
 *    `left > 0`, if countdowns start only at whole instants (`digitization/aligned.ts`).
 * 3. Otherwise, as with `left > 5 && left < 6`, a search of clock regions decides (Alur and Dill,
 *    "A theory of timed automata").
 * 4. Regions give no traces. So if they show a violation or decide nothing, searches in half units,
 *    quarter units and so on look for a counterexample. Without one, the unit is an assumption.
 * 5. Drift has no exact method, since its budget can be split into any number of shares. The unit
 *    is halved while the search is small, and until every drifting clock can have a share of it and
 *    halving has stopped adding states that differ in more than their times. That is no proof, so
 *    the last unit is an assumption.
 */
import { attempt, InvalidModel, OutsideSchema } from "../../../base/errors.ts";
import { host } from "../../../base/host/host.ts";
import { Pacer } from "../../../base/pacer.ts";
import { gcd } from "../../../base/values.ts";
import { keepsAlignment, mayBeAligned } from "../../../engine/reductions/digitization/aligned.ts";
import {
  comparesWithUnits,
  isClosed,
  respectsRegions,
  ThresholdScan,
} from "../../../engine/reductions/digitization/constraints.ts";
import { probesOf, type TimedCall } from "../../../engine/reductions/digitization/probes.ts";
import type { Search } from "../../../engine/search/search.ts";
import { callsWorthSearch } from "../../../engine/search/search-work.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { type Instance, withTimeOverrides } from "../../../model/instance.ts";
import {
  driftsOf,
  MAX_UNITS,
  type TimeOverrides,
  timeUnitsText,
} from "../../../model/instance/time.ts";
import { isLiveness } from "../../../model/kinds.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import { NotReducible } from "../../../model/reductions.ts";
import { holdsCountdown } from "../../../model/schema/countdowns.ts";
import { type Assumption, assume, partlyVerified } from "../../../results/assumptions.ts";
import type { Fallback } from "../../../results/report.ts";
import { assuming, confirming } from "../caveats.ts";
import { gatherEvidence } from "../decide.ts";
import { checkLiveness } from "../liveness.ts";
import { type InstanceResult, statusIn, witnessesMissedBy, resultOfLedger } from "../result.ts";
import { searchAllInterleavings } from "../search.ts";
import { type Extras, verifyBySecondSearch, secondSearchSetup } from "../second-search.ts";
import type { CheckTask } from "../task.ts";
import { stoppingTimers } from "./timer-limits.ts";
import { UntimedStates } from "./untimed-states.ts";

/**
 * Limits how finely time is divided: a unit below a quarter of the original unit is used only if
 * the model's longest duration spans at most this many of the new units. A state can have one
 * successor for each unit, so a finer search would branch too much.
 */
const MAX_REFINED_UNITS = 1_000;

/** The smallest fraction of the unit of time that is searched. */
const FINEST_FRACTION = 1 / 16;
/** Unless a violation is known to exist, only a search this small is followed by a finer one. */
const MAX_SMALL_STATES = 5_000;
/** The states that a search in finer steps of drift may store. */
const MAX_DRIFT_STATES = 250_000;

const DRIFT = "the budget of drift";

/** The result of scanning a model for time thresholds, such as the 30 in `leaseLeft <= 30`. */
interface Thresholds {
  /**
   * The time step that the search needs in order to hit every threshold, such as 10 if countdowns
   * are compared with 20 and 30.
   */
  readonly unit: number;
  /**
   * The rule, property or budget that forces the search to use time steps as small as `unit`.
   * Reports show this name.
   */
  readonly reader: string;
  /**
   * False if a limit cut short the scan for time thresholds, such as the 30 in `leaseLeft <= 30`,
   * so that some may have been missed.
   */
  readonly isThorough: boolean;
}

/**
 * Checks whether `first`, the result of a search in whole units of time, also holds in real-valued
 * time. Returns that result, with an assumption added if this cannot be confirmed, or else a
 * violation that was found in a finer unit.
 * @param tables the memos of the search that has given `first`.
 * @param search that search; absent if simulation has found a violation.
 */
export const verifyDenseTime = async (
  first: InstanceResult,
  task: CheckTask,
  tables: Tables,
  search?: Search,
): Promise<InstanceResult> => {
  const { scenario, timing, time } = task.instance;
  if (scenario.discrete === true || timing.isLast === true) return confirming(first, "timeUnit");
  // The search already used a fractional time step, such as 1/2, because it continued a saved trace
  // with that step. Try no finer step, and state the step as an assumption.
  if (!Number.isInteger(time!.resolution))
    return confirming(
      assuming(first, assume("time-unit", timeUnitsText(time!.resolution))),
      "timeUnit",
    );

  const verified = await new DenseTimeVerifier(first, task, search).verify(tables);
  return { ...confirming(verified, "timeUnit"), seconds: task.deadline.elapsedSeconds };
};

class DenseTimeVerifier {
  readonly #first: InstanceResult;
  readonly #task: CheckTask;
  readonly #search: Search | undefined;
  readonly #unit: number;
  /**
   * The properties for which the search in whole units of time found no counterexample or witness.
   * Only their results can change when fractional times are tried.
   */
  readonly #open: readonly CheckedProperty[];
  readonly #pacer: Pacer;

  constructor(first: InstanceResult, task: CheckTask, search?: Search) {
    const { instance, properties, deadline, signal } = task;
    this.#first = first;
    this.#task = task;
    this.#search = search;
    this.#unit = instance.time!.resolution;
    this.#open = properties.filter(({ name }) => !SETTLED.has(statusIn(first, name)));
    this.#pacer = new Pacer(host, { timeout: deadline.remainingSeconds, signal });
  }

  async verify(tables: Tables): Promise<InstanceResult> {
    const thresholds = await this.#findThresholds(tables);
    if (thresholds.unit < this.#unit) return this.#refineUnit(thresholds);

    const result = await this.#verifyBetweenUnits(tables);
    const hasNewViolation = result.counterexample !== this.#first.counterexample;
    if (thresholds.isThorough || hasNewViolation) return result;
    return assuming(result, partlyVerified(assume("time-thresholds", String(this.#unit))));
  }

  /**
   * Checks that the result still holds if steps can happen at fractional times, such as 5.5. If the
   * model has only non-strict time constraints, such as `left <= 2`, any run can be rounded to
   * whole units. Otherwise, as with `left > 5 && left < 6`, Alur and Dill's clock regions are
   * searched.
   */
  async #verifyBetweenUnits(tables: Tables): Promise<InstanceResult> {
    const { scenario } = this.#task.instance;
    // A clock can drift by a fraction of a unit. So a scenario with drift needs a search in finer
    // time steps, even if whole units suffice for the model's rules.
    if (driftsOf(scenario).length > 0) {
      const other = await this.#findFailingFunction(tables, comparesWithUnits);
      return other === undefined ? this.#searchDrift() : this.#searchFractions(other);
    }

    const { stronglyFair = [] } = scenario;
    // Rounding a run's times to whole units keeps the steps that the run takes, but may change
    // which steps it could have taken instead. `alwaysPossible` and strong fairness depend on those
    // alternatives, so whole units do not suffice for them.
    const branching = this.#open.find(
      ({ definition: { kind } }) =>
        kind === "alwaysPossible" || (stronglyFair.length > 0 && isLiveness(kind)),
    );
    const reader =
      (await this.#findFailingFunction(tables, isClosed)) ??
      (branching && `property ${branching.name}`);
    if (reader === undefined) return this.#first;
    if (branching === undefined && (await this.#isAligned(tables))) return this.#first;

    const regions = await this.#searchRegions();
    if (regions === null) return this.#searchFractions(reader);

    // The search of clock regions has also reached states that occur only at fractional times. Scan
    // them too: there a rule may compare a countdown with a new value, which needs a smaller time
    // step.
    const thresholds = await this.#findThresholds(regions.tables);
    if (thresholds.unit < this.#unit) return this.#refineUnit(thresholds);
    if (regions.isRefuted) return this.#searchFractions(reader, Infinity);

    const isExact =
      thresholds.isThorough &&
      (await this.#findFailingFunction(regions.tables, respectsRegions)) === undefined;
    return isExact ? this.#first : this.#searchFractions(reader);
  }

  /** Whether countdowns start only at whole instants, and the model may round them up. */
  async #isAligned(tables: Tables): Promise<boolean> {
    return (
      !mayForgeCountdown(this.#task.instance) &&
      attempt(() => mayBeAligned(tables)) === true &&
      (await this.#findFailingFunction(tables, keepsAlignment)) === undefined
    );
  }

  /**
   * Repeats the check with the smaller time step `unit`: for example 5 instead of 10, if a rule
   * compares a countdown with 15. The new check is in turn verified for real-valued time.
   */
  async #refineUnit({ unit, reader }: Thresholds): Promise<InstanceResult> {
    if (!this.#mayRefineTo(unit)) return this.#searchFractions(reader);

    const { result } = await this.#searchInUnit({ resolution: unit }, reader);
    return result;
  }

  /**
   * Finds the largest time step that divides the current step, each allowed clock drift, and each
   * value with which the model compares a countdown, such as the 15 in `left <= 15`.
   */
  async #findThresholds(tables: Tables): Promise<Thresholds> {
    const { instance, options } = this.#task;
    const driftUnit = driftsOf(instance.scenario).filter(Number.isFinite).reduce(gcd, this.#unit);
    const scan = new ThresholdScan(this.#unit, driftUnit, DRIFT);

    const affordable = callsWorthSearch(this.#first.generated, tables);
    let isThorough = true;
    for (const probe of this.#unit === 1 ? [] : probesOf(tables, this.#open)) {
      isThorough &&= scan.hasCallsLeft(affordable) || options.verifyReductions === true;
      if (scan.unit === 1 || (this.#pacer.shouldYield && (await this.#pacer.yieldAndCheckStop())))
        break;
      scan.add(probe, isThorough);
    }

    const { unit, reader } = scan;
    return { unit, reader, isThorough: isThorough && this.#pacer.stopped === null };
  }

  /**
   * Runs `test` on each function of the model that can read a countdown, with the arguments that
   * the search has met. Returns the name of the first function that fails, or undefined if all
   * pass. After a timeout or an interrupt, the next untested function counts as failing.
   */
  async #findFailingFunction(tables: Tables, test: (probe: TimedCall, unit: number) => boolean) {
    for (const probe of probesOf(tables, this.#open))
      if (
        (this.#pacer.shouldYield && (await this.#pacer.yieldAndCheckStop())) ||
        !test(probe, this.#unit)
      )
        return probe.name;
    return undefined;
  }

  /**
   * Checks the properties for all real-valued times, by searching Alur and Dill's clock regions:
   * finitely many classes of equivalent countdown values. Returns null if the result is
   * inconclusive, or if regions cannot represent the scenario.
   * `isRefuted` is true if this search finds a violation or a witness that the search in whole
   * units of time has missed.
   */
  async #searchRegions(): Promise<{ tables: Tables; isRefuted: boolean } | null> {
    const { instance, options } = this.#task;
    if (mayForgeCountdown(instance) || options.from !== undefined) return null;

    const task = {
      ...this.#task,
      ...secondSearchSetup(this.#first, this.#task),
      instance: withTimeOverrides(instance, { regions: true }),
    };
    try {
      const explored = await searchAllInterleavings(task);
      const decision = await gatherEvidence(task, explored, await checkLiveness(task, explored));
      if (decision.kind === "rejected") return null;

      const { unverified } = decision;
      const regions = resultOfLedger(decision.ledger, task, decision.fields);
      const changed = this.#open.filter(({ name }) => {
        const before = statusIn(this.#first, name);
        return ["holds", "out-of-reach"].includes(before!) && statusIn(regions, name) !== before;
      });

      const { tables } = explored.search;
      const isRefuted =
        changed.some(({ name }) => statusIn(regions, name) === "violated") ||
        witnessesMissedBy(this.#first, regions).length > 0;
      const doubts = changed.length + unverified.length + stoppingTimers(tables).length;
      const isConfirmed = regions.stopped === null && doubts === 0;
      return isRefuted || isConfirmed ? { tables, isRefuted } : null;
    } catch (error) {
      // A valid model can fail at fractional times, as when it copies a countdown to an integer
      // field.
      if ([InvalidModel, OutsideSchema, NotReducible].some((kind) => error instanceof kind))
        return null;
      throw error;
    }
  }

  /**
   * Looks for a violation in half units of time, then in quarters, and so on. If there is none,
   * returns the original search's result with the assumption that time passes in whole units.
   * @param reader names the part of the model that may depend on fractions of a unit.
   * @param maxStates a search with more states is the last.
   */
  async #searchFractions(reader: string, maxStates = MAX_SMALL_STATES): Promise<InstanceResult> {
    for (const unit of this.#fractions()) {
      const outcome = await this.#searchInUnit({ resolution: unit, isLast: true }, reader);
      if (outcome.result.verdict !== this.#first.verdict) return outcome.result;
      if (outcome.kind !== "confirmed" || outcome.states > maxStates) break;
    }
    return assuming(this.#first, this.#assumption(reader));
  }

  /**
   * Looks for a violation in ever finer steps of drift. The result assumes the last step if the
   * searches have converged, and otherwise that time passes in whole units. Convergence can mislead:
   * a run's progress towards a violation may show only in the values of its countdowns.
   */
  async #searchDrift(): Promise<InstanceResult> {
    const { nodes } = this.#task.instance;
    const clocks = nodes.filter(({ faults, shape }) => faults.drift >= 0 && holdsCountdown(shape));
    const untimed = new UntimedStates();
    let coarser = this.#search;
    let converged: InstanceResult | null = null;

    for (const unit of this.#fractions()) {
      let finer: Search | undefined;
      const outcome = await this.#searchInUnit({ resolution: unit, isLast: true }, DRIFT, {
        minStates: MAX_DRIFT_STATES,
        onSearched: (search) => void (finer = search),
      });
      if (outcome.result.verdict !== this.#first.verdict) return outcome.result;
      if (outcome.kind !== "confirmed" || finer === undefined || coarser === undefined) break;

      if (unit * clocks.length <= this.#unit) {
        untimed.add(coarser);
        converged = untimed.add(finer)
          ? null
          : assuming(outcome.result, assume("drift-steps", `${unit}`));
        if (converged !== null && outcome.states > MAX_SMALL_STATES) break;
      }

      // Halving the unit multiplies the states by at least as much as it did the last time.
      const expected = outcome.states ** 2 / coarser.states;
      if (expected > 4 * MAX_DRIFT_STATES && this.#task.options.verifyReductions !== true) break;
      coarser = finer;
    }
    return converged ?? assuming(this.#first, this.#assumption(DRIFT));
  }

  /** Yields half the unit of time, a quarter, and so on. */
  *#fractions(): Generator<number> {
    const finest = this.#unit * FINEST_FRACTION;
    for (let unit = this.#unit / 2; unit >= finest && this.#mayRefineTo(unit); unit /= 2)
      yield unit;
  }

  #mayRefineTo(unit: number): boolean {
    const { instance, options } = this.#task;
    const allowsMaximum = options.verifyReductions === true || unit >= this.#unit / 4;
    return instance.time!.longest / unit <= (allowsMaximum ? MAX_UNITS : MAX_REFINED_UNITS);
  }

  #searchInUnit(
    timing: TimeOverrides & { resolution: number },
    reader: string,
    extras: Extras = {},
  ) {
    const instance = withTimeOverrides(this.#task.instance, timing);
    const fallback = resolutionFallback(timing.resolution, reader);
    const assumption = this.#assumption(reader);
    return verifyBySecondSearch(
      this.#first,
      { instance, fallback, assumption, ...extras },
      this.#task,
    );
  }

  #assumption(reader: string): Assumption {
    return assume("time-unit-matters", timeUnitsText(this.#unit), reader);
  }
}

/**
 * Whether a traitor can send a countdown, whose value may be any fraction. Clock regions cannot
 * represent that, since the fractions that stand for a region have no room between them.
 */
const mayForgeCountdown = ({ traitors, nodes }: Instance): boolean =>
  traitors > 0 && nodes.some(({ receives }) => receives.some(({ shape }) => holdsCountdown(shape)));

const SETTLED: ReadonlySet<unknown> = new Set(["violated", "met"]);

/** The report's note that a finer unit of time was used, because of the function named `reader`. */
export const resolutionFallback = (unit: number, reader: string): Fallback => ({
  reduction: "resolution",
  property: null,
  reason: `${unit}, since ${reader} depends on the instants in between`,
});

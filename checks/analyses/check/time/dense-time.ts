/**
 * Verifies that a pass in whole units of time holds in dense time: by digitization if the model's
 * constraints are closed, or else on clock regions. Finer units give the counterexamples.
 */
import { InvalidModel, OutsideSchema } from "../../../base/errors.ts";
import { host } from "../../../base/host/host.ts";
import { Pacer } from "../../../base/pacer.ts";
import { gcd } from "../../../base/values.ts";
import { IN_PART } from "../../../engine/reductions/assumptions.ts";
import {
  isClosed,
  respectsRegions,
  ThresholdScan,
} from "../../../engine/reductions/digitization/constraints.ts";
import { probesOf, type TimedCall } from "../../../engine/reductions/digitization/probes.ts";
import { limitsOf } from "../../../engine/search/limits.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { retimed } from "../../../model/instance.ts";
import {
  driftsOf,
  MAX_UNITS,
  passingText,
  type TimeOverrides,
} from "../../../model/instance/time.ts";
import { isLiveness } from "../../../model/kinds.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import { NotReducible } from "../../../model/reductions.ts";
import type { Fallback } from "../../../results/report.ts";
import { assuming } from "../caveats.ts";
import { decideStatuses } from "../decide.ts";
import { checkLiveness } from "../liveness.ts";
import { search } from "../search.ts";
import { optionsAfter, searchAgain } from "../second-search.ts";
import type { CheckTask, PartialReport } from "../task.ts";
import { stoppingTimers } from "./timer-limits.ts";

/** A finer search has a successor for each unit of the longest duration, so it may have this many. */
const MAX_REFINED_UNITS = 1_000;
/** A search in half units is followed by one in quarters if it has at most this many states. */
const FEW_STATES = 5_000;

const DRIFT = "the budget of drift";

export const verifyDenseTime = async (first: PartialReport, task: CheckTask, tables: Tables) => {
  const { scenario, timing, time } = task.instance;
  if (scenario.discrete === true || timing.isLast === true) return first;
  // Only a trace that is continued has a fraction as its unit.
  if (!Number.isInteger(time!.resolution)) return assuming(first, passingText(time!.resolution));
  const result = await new DenseTime(first, task).verify(tables);
  if (result.verdict !== "holds-within-bounds") return result;
  return { ...result, sampled: [...new Set([...(result.sampled ?? []), SAMPLED])] };
};

const SAMPLED = "dense time: the model's functions were called at some instants between two units";

class DenseTime {
  readonly #first: PartialReport;
  readonly #task: CheckTask;
  readonly #unit: number;
  /** The properties whose status more runs could change. */
  readonly #open: readonly CheckedProperty[];
  readonly #pacer: Pacer;

  constructor(first: PartialReport, task: CheckTask) {
    const { instance, properties, limits, options } = task;
    this.#first = first;
    this.#task = task;
    this.#unit = instance.time!.resolution;
    this.#open = properties.filter(({ name }) => !SETTLED.has(statusIn(first, name)));
    const timeout = limits.timeout - (first.seconds ?? 0);
    this.#pacer = new Pacer(host, { timeout, signal: options.signal });
  }

  async verify(tables: Tables): Promise<PartialReport> {
    const thresholds = await this.#thresholds(tables);
    if (thresholds.unit < this.#unit) return this.#refined(thresholds);
    const result = await this.#betweenUnits(tables);
    if (thresholds.isThorough || result.counterexample !== this.#first.counterexample)
      return result;
    return assuming(result, `all thresholds are multiples of ${this.#unit} ${IN_PART}`);
  }

  async #betweenUnits(tables: Tables): Promise<PartialReport> {
    // Digitization preserves runs, but not what is possible after them, nor what they leave enabled.
    const { stronglyFair = [] } = this.#task.instance.scenario;
    const branching = this.#open.find(
      ({ definition: { kind } }) =>
        kind === "alwaysPossible" || (stronglyFair.length > 0 && isLiveness(kind)),
    );
    const reader =
      (await this.#firstFailing(tables, isClosed)) ?? (branching && `property ${branching.name}`);
    // Nor does it cover drift, whose budget can be split into fractions among the clocks.
    const hasDrift = driftsOf(this.#task.instance.scenario).length > 0;
    if (reader === undefined) return hasDrift ? this.#refuted(DRIFT, 0) : this.#timed();
    const regions = await this.#searchRegions();
    if (regions === null) return this.#refuted(reader, FEW_STATES);
    // States that only fractions lead to may have further thresholds.
    const thresholds = await this.#thresholds(regions.tables);
    if (thresholds.unit < this.#unit) return this.#refined(thresholds);
    if (regions.isViolated) return this.#refuted(reader, Infinity);
    const isExact =
      thresholds.isThorough &&
      (await this.#firstFailing(regions.tables, respectsRegions)) === undefined;
    return isExact ? this.#timed() : this.#refuted(reader, FEW_STATES);
  }

  /** Checks again in a unit that skips no threshold. That check verifies its own pass. */
  #refined({ unit, reader }: { unit: number; reader: string }): Promise<PartialReport> {
    if (!this.#mayRefineTo(unit)) return this.#refuted(reader, 0);
    return this.#searchIn({ resolution: unit }, reader, this.#task);
  }

  /** The largest unit of which the model's thresholds and its drift are multiples. */
  async #thresholds(tables: Tables) {
    const { instance, options } = this.#task;
    const ofDrift = driftsOf(instance.scenario).filter(Number.isFinite).reduce(gcd, this.#unit);
    const scan = new ThresholdScan(this.#unit, ofDrift, DRIFT);
    let isThorough = true;
    for (const probe of this.#unit === 1 ? [] : probesOf(tables, this.#open)) {
      isThorough &&= scan.hasCallsLeft || options.verifyReductions === true;
      if (scan.unit === 1 || (this.#pacer.shouldYield && (await this.#pacer.isOver()))) break;
      scan.add(probe, isThorough);
    }
    const { unit, reader } = scan;
    return { unit, reader, isThorough: isThorough && this.#pacer.stopped === null };
  }

  /** Names the first function that fails a test, or that there was no time to test. */
  async #firstFailing(tables: Tables, test: (probe: TimedCall, unit: number) => boolean) {
    for (const probe of probesOf(tables, this.#open))
      if ((this.#pacer.shouldYield && (await this.#pacer.isOver())) || !test(probe, this.#unit))
        return probe.name;
    return undefined;
  }

  /**
   * Returns null if the search of clock regions decides nothing. Regions cannot represent a drift by
   * a fraction, nor the clocks that traitors would have.
   */
  async #searchRegions(): Promise<{ tables: Tables; isViolated: boolean } | null> {
    const { instance, options: given } = this.#task;
    if (driftsOf(instance.scenario).length + instance.traitors > 0 || given.from !== undefined)
      return null;
    const options = { ...optionsAfter(this.#timed(), given), reduce: false };
    const dense = retimed(instance, { regions: true });
    const task = { ...this.#task, instance: dense, limits: limitsOf(options, host), options };
    try {
      const explored = await search(task);
      const liveness = await checkLiveness(task, explored);
      const { fields, unverified } = await decideStatuses(task, explored, liveness);
      const changed = this.#open.filter(({ name }) => {
        const before = statusIn(this.#first, name);
        return ["holds", "out-of-reach"].includes(before!) && statusIn(fields, name) !== before;
      });
      const { tables } = explored.search;
      const isViolated = changed.some(({ name }) => statusIn(fields, name) === "violated");
      const doubts = changed.length + unverified.length + stoppingTimers(tables).length;
      return isViolated || (fields.stopped === null && doubts === 0)
        ? { tables, isViolated }
        : null;
    } catch (error) {
      // For instance, a rule stores the time left in a field that holds whole numbers.
      if ([InvalidModel, OutsideSchema, NotReducible].some((kind) => error instanceof kind))
        return null;
      throw error;
    }
  }

  /**
   * Looks for a violation in halves, quarters and so on; without one, the unit is assumed.
   * @param few the most states of a search that is followed by a finer one.
   */
  async #refuted(reader: string, few: number): Promise<PartialReport> {
    const finest = this.#unit / (few === Infinity ? 16 : 4);
    for (let unit = this.#unit / 2; unit >= finest && this.#mayRefineTo(unit); unit /= 2) {
      let isSmall = false;
      const recheck: CheckTask["recheck"] = async (instance, options) => {
        const finer = await this.#task.recheck(instance, options);
        isSmall = finer.stopped === null && finer.states! <= few;
        return finer;
      };
      const timing = { resolution: unit, isLast: true } as const;
      const result = await this.#searchIn(timing, reader, { ...this.#task, recheck });
      if (result.verdict !== this.#first.verdict) return result;
      if (!isSmall) break;
    }
    return assuming(this.#timed(), this.#assumption(reader));
  }

  #mayRefineTo(unit: number): boolean {
    const { instance, options } = this.#task;
    const most = options.verifyReductions === true || unit >= this.#unit / 4;
    return instance.time!.longest / unit <= (most ? MAX_UNITS : MAX_REFINED_UNITS);
  }

  /** Searches again in a finer unit. */
  #searchIn(timing: TimeOverrides & { resolution: number }, reader: string, task: CheckTask) {
    const instance = retimed(task.instance, timing);
    const fallback = fallbackOf(timing.resolution, reader);
    const assumption = this.#assumption(reader);
    return searchAgain(this.#timed(), { instance, fallback, assumption }, task);
  }

  #assumption(reader: string): string {
    return `${passingText(this.#unit)}, on which ${reader} may depend`;
  }

  /** The first result, with the time that its verification has taken so far. */
  #timed(): PartialReport {
    return { ...this.#first, seconds: (this.#first.seconds ?? 0) + this.#pacer.seconds };
  }
}

const statusIn = ({ properties = [] }: PartialReport, name: string): string | undefined =>
  properties.find((one) => one.name === name)?.status;

const SETTLED: ReadonlySet<unknown> = new Set(["violated", "met"]);

export const fallbackOf = (unit: number, reader: string): Fallback => ({
  reduction: "resolution",
  property: null,
  reason: `${unit}, since ${reader} depends on the instants in between`,
});

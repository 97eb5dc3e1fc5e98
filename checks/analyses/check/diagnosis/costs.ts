/**
 * Measures what each number of a scenario costs, and finds a large scenario that still finishes.
 *
 * A trial of the full scenario with one number lowered would rarely finish. So the trials start
 * from the smallest scenario, and raise one number at a time, always the one that is furthest from
 * its own value. Two successive trials give a factor, and the factors predict which trials would be
 * too large to be worth starting.
 */
import type { Model } from "../../../../models/language/protocol.ts";
import { picked } from "../../../base/values.ts";
import { leastValueOf } from "../../../model/instance/parameters.ts";
import type { Cost, Diagnosis, SmallerScenario } from "../../../results/diagnosis-report.ts";
import { keepsQuorums } from "./quorums.ts";
import type { Trials } from "./trials.ts";
import { BUDGET_FIELDS, numbersIn, scenarioWith, type Variant } from "./variant.ts";

/** A number of the scenario that the trials vary. */
interface Dial {
  readonly path: readonly string[];
  /** The value in the unfinished check. */
  readonly target: number;
  /** The smallest value that the model allows. */
  least: number;
  value: number;
  /** The largest value that may still finish. */
  ceiling: number;
  /** The last measured increase of the value, and the factor by which it multiplied the states. */
  step: Pick<Cost, "from" | "to" | "factor" | "isLowerBound"> | null;
  /** The product of the factors of all measured steps. */
  product: number;
}

/** The variants among which the trials choose. */
interface VariantSpace {
  readonly base: Variant;
  /** Whether the model accepts a variant, and the variant keeps the model's quorums. */
  readonly isAllowed: (variant: Variant) => boolean;
}

type Findings = Pick<Diagnosis, "costs" | "largest" | "estimated">;

/** Up to this value a number rises by one. A larger number doubles, and is then bisected. */
const SMALL = 4;
/** How many values above its declared minimum are tried, if the model refuses a parameter. */
const MAX_REFUSALS = 8;

/** @param base bounds that all trials keep, since the scenario is infinite without them. */
export const measureCosts = async (trials: Trials, base: Variant): Promise<Findings> => {
  const original = trials.instanceWith(base);
  if (original === null) return { costs: [], largest: null, estimated: null };

  const given = { ...original.scenario.parameters, ...trials.options.parameters };
  const isAllowed = (variant: Variant): boolean => {
    const smaller = trials.instanceWith(variant);
    return smaller !== null && keepsQuorums(original, smaller, Object.keys(given));
  };
  const space = { base, isAllowed };

  const dials = dialsOf(trials, space, original.model, given);
  const ascent = new Ascent(trials, space, dials);
  const largest = await ascent.climb();
  const costs = dials.flatMap(costOf).toSorted((a, b) => b.estimatedTotal - a.estimatedTotal);
  return { costs, largest, estimated: ascent.estimateFurther() };
};

/** Lists the parameters that were given, and the finite budgets, each set to its least value. */
const dialsOf = (
  trials: Trials,
  { base, isAllowed }: VariantSpace,
  model: Model,
  given: object,
): readonly Dial[] => {
  const budgets = picked(scenarioWith(trials.scenario, base), ...BUDGET_FIELDS);
  const dials = [...numbersIn(given, ["parameters"]), ...numbersIn(budgets, [])]
    .filter(({ value }) => Number.isSafeInteger(value) && value > 0)
    .map(({ path, value }) => ({
      path,
      target: value,
      least: value,
      value,
      ceiling: value,
      step: null,
      product: 1,
    }));

  // Make two passes, since the model may accept a lower value of one parameter only after another
  // has been lowered, as with n > 3t.
  for (const dial of [...dials, ...dials]) {
    const [field, name] = dial.path;
    const declared = field === "parameters" ? leastValueOf(model, name) : 0;
    const lowest = field === "faults" ? 0 : Math.max(1, declared);
    for (let value = lowest; value < Math.min(dial.least, lowest + MAX_REFUSALS); value++)
      if (isAllowed(variantOf(base, dials, dial, value))) {
        dial.least = value;
        dial.value = value;
      }
  }
  return dials.filter(({ least, target }) => least < target);
};

/** The scenario with each dial at its value, except that `moved` is at `to`. */
const variantOf = (base: Variant, dials: readonly Dial[], moved?: Dial, to = 0): Variant => {
  const settings = dials.flatMap((dial) => {
    const value = dial === moved ? to : dial.value;
    return value === dial.target ? [] : [{ path: dial.path, value }];
  });
  return { ...base, settings: [...base.settings, ...settings] };
};

const nextValueOf = ({ value, ceiling, target }: Dial): number => {
  if (value < SMALL) return value + 1;
  return Math.min(2 * value, ceiling < target ? Math.ceil((value + ceiling) / 2) : target);
};

/**
 * Extrapolates the last measured step of a dial to the step between two other values. It assumes
 * that the states grow as a power of the value, which is an underestimate for exponential growth.
 */
const predictedFactor = ({ step }: Dial, from: number, to: number): number => {
  if (step === null) return 1;
  const exponent = Math.log((to + 1) / (from + 1)) / Math.log((step.to + 1) / (step.from + 1));
  return Math.min(Number.MAX_SAFE_INTEGER, Math.max(1, step.factor) ** exponent);
};

const rounded = (value: number): number => Number(value.toPrecision(2));

const costOf = (dial: Dial): readonly Cost[] => {
  const { path, target, step, product } = dial;
  if (step === null) return [];
  const total =
    product * (step.isLowerBound ? step.factor : 1) * predictedFactor(dial, step.to, target);
  const name = path.join(".");
  return [
    { name, value: target, ...step, factor: rounded(step.factor), estimatedTotal: rounded(total) },
  ];
};

const progressOf = ({ value, least, target }: Dial): number =>
  Math.log((value + 1) / (least + 1)) / Math.log((target + 1) / (least + 1));

class Ascent {
  readonly #trials: Trials;
  readonly #base: Variant;
  readonly #isAllowed: VariantSpace["isAllowed"];
  readonly #dials: readonly Dial[];
  /** The states that a scenario may have, if it is to finish within the limits of the check. */
  readonly #limit: number;
  /** The dials whose next value the model refuses, until another dial has risen. */
  readonly #refused = new Set<Dial>();
  /** The states of the scenario at the dials' values; null if its search was not complete. */
  #states: number | null = null;
  #largest: SmallerScenario | null = null;

  constructor(trials: Trials, { base, isAllowed }: VariantSpace, dials: readonly Dial[]) {
    const { report, options } = trials;
    this.#trials = trials;
    this.#base = base;
    this.#isAllowed = isAllowed;
    this.#dials = dials;
    this.#limit = report.stopped === "depth" ? (options.maxStates ?? Infinity) : report.states;
  }

  /** Raises the dials as far as the budget allows, and returns the last trial that finished. */
  async climb(): Promise<SmallerScenario | null> {
    const trials = this.#trials;
    if (this.#dials.length === 0 || trials.statesLeft <= 0) return null;

    const smallest = await this.#try(variantOf(this.#base, this.#dials));
    if (smallest.kind === "unfinished") return null;
    if (smallest.kind === "finished") {
      this.#states = smallest.isComplete ? smallest.states : null;
      this.#largest = smallest.scenario;
    }

    while (trials.statesLeft > 0 && !trials.isCutShort) {
      const dial = this.#nextDial(Math.min(this.#limit, trials.statesLeft));
      if (dial === undefined) break;
      await this.#raise(dial);
    }
    return this.#largest;
  }

  /**
   * Raises the dials further without running trials, predicting the number of states from the
   * measured growth factors. Returns null if no larger scenario is predicted to finish.
   */
  estimateFurther(): SmallerScenario | null {
    if (this.#states === null || this.#trials.report.stopped === "depth") return null;

    let estimated: SmallerScenario | null = null;
    for (const dial of this.#dials)
      if (dial.step?.isLowerBound !== false) dial.ceiling = dial.value;
    // Factors tend to rise with the size, so an estimate keeps a margin.
    for (let dial; (dial = this.#nextDial(this.#limit / 2)) !== undefined;) {
      const to = nextValueOf(dial);
      const variant = variantOf(this.#base, this.#dials, dial, to);
      if (!this.#isAllowed(variant)) dial.ceiling = dial.value;
      else {
        this.#states *= predictedFactor(dial, dial.value, to);
        dial.value = to;
        estimated = this.#trials.describe(variant, Math.round(rounded(this.#states)));
      }
    }
    return estimated;
  }

  /**
   * Returns the dial that has made the least progress towards its target, among those whose next
   * value is predicted to give at most `room` states.
   */
  #nextDial(room: number): Dial | undefined {
    for (const dial of this.#dials) {
      // The scenario with all dials at their targets is the one that did not finish.
      const isLast = this.#dials.every((other) => other === dial || other.value === other.target);
      if (isLast) dial.ceiling = Math.min(dial.ceiling, dial.target - 1);
    }
    return this.#dials
      .filter((dial) => dial.value < dial.ceiling && !this.#refused.has(dial))
      .filter(
        (dial) =>
          (this.#states ?? 0) * predictedFactor(dial, dial.value, nextValueOf(dial)) <= room,
      )
      .toSorted((a, b) => progressOf(a) - progressOf(b))[0];
  }

  async #raise(dial: Dial): Promise<void> {
    const from = dial.value;
    const to = nextValueOf(dial);
    const before = this.#states;
    const result = await this.#try(variantOf(this.#base, this.#dials, dial, to));

    if (result.kind === "invalid" && this.#largest !== null) return void this.#refused.add(dial);
    if (result.kind === "unfinished") {
      dial.ceiling = to - 1;
      const factor = before === null ? 0 : result.states / before;
      if (factor > predictedFactor(dial, from, to))
        dial.step = { from, to, factor, isLowerBound: true };
      return;
    }

    dial.value = to;
    this.#refused.clear();
    if (result.kind === "invalid") return;
    this.#largest = result.scenario;
    this.#states = result.isComplete && result.states > 0 ? result.states : null;
    if (before === null || before === 0 || this.#states === null) return;
    dial.step = { from, to, factor: this.#states / before, isLowerBound: false };
    dial.product *= dial.step.factor;
  }

  async #try(variant: Variant): ReturnType<Trials["run"]> {
    if (!this.#isAllowed(variant)) return { kind: "invalid" };

    const trials = this.#trials;
    const maxStates = Math.min(this.#limit, trials.statesLeft);
    return trials.run(variant, { ...picked(trials.options, "maxDepth"), maxStates });
  }
}

/**
 * Runs the trial searches of one diagnosis. They share a budget of states, so that their results
 * are the same on every machine. The clock ends them only after a timeout, or as a last resort.
 */
import type { Model, Scenario } from "../../../../models/language/protocol.ts";
import { Deadline } from "../../../base/deadline.ts";
import { InvalidModel, UsageError } from "../../../base/errors.ts";
import { host } from "../../../base/host/host.ts";
import { Pacer } from "../../../base/pacer.ts";
import { picked } from "../../../base/values.ts";
import { type Instance, instanceOf } from "../../../model/instance.ts";
import type { CheckOptions } from "../../../results/check-options.ts";
import type { SmallerScenario } from "../../../results/diagnosis-report.ts";
import type { CheckReport } from "../../../results/report.ts";
import { check } from "../check.ts";
import type { InternalCheckOptions } from "../options.ts";
import { selectionOf } from "../identity.ts";
import { changedParameters, linesOf, modelWith, type Variant } from "./variant.ts";

type TrialResult =
  | {
      readonly kind: "finished";
      readonly states: number;
      readonly isComplete: boolean;
      readonly scenario: SmallerScenario;
    }
  /** It was stopped after `states` states. */
  | { readonly kind: "unfinished"; readonly states: number }
  /** The changed scenario is not allowed, or a rule fails in it. */
  | { readonly kind: "invalid" };

/** A trial of a bound may have this many states, even if the check itself was allowed fewer. */
export const MIN_TRIAL_STATES = 2_000;
/**
 * Each trial uses up at least this many states of the budget, to account for building its instance
 * and its report.
 */
const TRIAL_OVERHEAD = 50;
const LARGE_SEARCH = 100_000;

/** All trials together get three times the states of a small search, and half of a large one's. */
const statesAfter = ({ states, stopped }: CheckReport): number => {
  const share = 3 * Math.min(states, LARGE_SEARCH) + Math.max(0, states - LARGE_SEARCH) / 2;
  const isOutOfMemory = stopped === "memory" || stopped === "heap";
  return Math.floor(Math.min(5_000_000, isOutOfMemory ? states / 4 : share));
};

/** The seconds that a diagnosis may take. It overruns a timeout only briefly. */
const secondsAfter = ({ seconds }: CheckReport, { timeout = Infinity }: CheckOptions): number => {
  const brief = Math.min(5, 1 + seconds / 10);
  return Math.max(brief, Math.min(timeout - seconds, 30 + 10 * seconds));
};

export class Trials {
  readonly options: CheckOptions;
  /** The report of the unfinished check. */
  readonly report: CheckReport;
  readonly scenario: Scenario;
  readonly pacer: Pacer;
  /** The states that further trials may have together. */
  statesLeft: number;
  /** The last trial that has found a violation. */
  violation: SmallerScenario | null = null;
  readonly #model: Model;
  readonly #deadline: Deadline;
  #isOutOfResources = false;

  constructor(model: Model, options: CheckOptions, report: CheckReport) {
    this.options = options;
    this.report = report;
    this.scenario = model.scenarios[report.scenario]!;
    this.statesLeft = statesAfter(report);
    this.#model = model;
    this.#deadline = new Deadline(secondsAfter(report, options));
    this.pacer = new Pacer(host, { timeout: this.secondsLeft, signal: options.signal });
  }

  get secondsLeft(): number {
    return this.#deadline.remainingSeconds;
  }

  /** Whether time, memory or an interrupt has ended the trials. */
  get isCutShort(): boolean {
    return this.#isOutOfResources || this.pacer.isLate;
  }

  /** Builds the instance of a variant; null if the model does not allow it. */
  instanceWith(variant: Variant): Instance | null {
    const model = modelWith(this.#model, this.report.scenario, variant);
    const options = trialOptionsOf(this.options, variant);
    try {
      return instanceOf(model, selectionOf(options), options.from?.counterexample);
    } catch (error) {
      if (error instanceof UsageError || error instanceof InvalidModel) return null;
      throw error;
    }
  }

  /** Describes a variant that no trial has finished. */
  describe(variant: Variant, estimate: number | null): SmallerScenario {
    const lines = linesOf(this.scenario, variant);
    const parameters = changedParameters(variant);
    const imports = variant.bounds.length > 0 && { imports: ["within"] };
    return { lines, ...imports, parameters, verdict: null, property: null, states: estimate };
  }

  /** Checks a variant of the scenario, and subtracts the states of that check from `statesLeft`. */
  async run(
    variant: Variant,
    limits: Pick<CheckOptions, "maxStates" | "maxDepth">,
  ): Promise<TrialResult> {
    if (this.isCutShort) return { kind: "unfinished", states: 0 };

    const model = modelWith(this.#model, this.report.scenario, variant);
    const timeout = Math.max(0.01, this.secondsLeft);
    const report = await check(model, {
      ...trialOptionsOf(this.options, variant),
      ...limits,
      timeout,
    }).catch((error: unknown) => {
      if (error instanceof UsageError) return null;
      throw error;
    });
    this.statesLeft -= Math.max(TRIAL_OVERHEAD, report?.states ?? 0);
    if (report === null) return { kind: "invalid" };

    const { verdict, property, states, stopped } = report;
    if (verdict === "invalid-model" || verdict === "nothing-found") return { kind: "invalid" };
    if (verdict === "budget-exceeded") {
      this.#isOutOfResources ||= stopped !== "states" && stopped !== "depth";
      return { kind: "unfinished", states };
    }

    const scenario = { ...this.describe(variant, states), verdict, property };
    if (verdict === "violated") this.violation = scenario;
    return { kind: "finished", states, isComplete: verdict !== "violated", scenario };
  }
}

/** Returns the options of a check that also apply to a trial of a variant. */
export const trialOptionsOf = (options: CheckOptions, variant: Variant): InternalCheckOptions => ({
  ...picked(options, "scenario", "bug", "properties", "seek", "from", "signal", "maxMemory"),
  ...picked(options, "method", "reduce", "fastest", "verifyReductions"),
  // A trial measures the size of a search, so lemmas must not end it.
  implicitMethods: false,
  parameters: { ...options.parameters, ...changedParameters(variant) },
});

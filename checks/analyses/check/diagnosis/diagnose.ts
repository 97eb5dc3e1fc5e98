/**
 * `diagnose`: says why a check has not finished. It first looks for cycles that grow without bound
 * (`growth.ts`), and tries the bounds that would stop them. If the scenario is finite, or still too
 * large with those bounds, it measures what each of its numbers costs (`costs.ts`).
 *
 * A diagnosis is advice: it never changes a verdict, and an error in it only ends it early.
 */
import type { Model } from "../../../../models/language/protocol.ts";
import { withGivenFaults } from "../../../model/faults/given-faults.ts";
import { unlessStuck } from "../../../model/stuck.ts";
import type { CheckOptions } from "../../../results/check-options.ts";
import type { Diagnosis, SmallerScenario } from "../../../results/diagnosis-report.ts";
import type { CheckReport, Counterexample } from "../../../results/report.ts";
import { check } from "../check.ts";
import { withOriginOfRun } from "../continue-trace.ts";
import { type PumpBound, USUAL_ITERATIONS, variantAllowing } from "./bound-pump.ts";
import { measureCosts } from "./costs.ts";
import { type GrowthCause, growthCauses } from "./growth.ts";
import { limitsAgainstOverflow } from "./overflow.ts";
import { MIN_TRIAL_STATES, trialOptionsOf, Trials } from "./trials.ts";
import { UNCHANGED, type Variant } from "./variant.ts";

/** Below this many states, a limit says nothing about which scenario is affordable. */
const MIN_STATES_FOR_COSTS = 100;
/**
 * How many iterations of each growing cycle the successive trials allow. More than `USUAL_ITERATIONS` are
 * tried only while the verdict is `vacuous`.
 */
const TRIED_ITERATIONS = [1, 2, USUAL_ITERATIONS, 5, 8];
/**
 * The effort of a diagnosis is proportional to the states of the search that hit a limit. This number
 * takes their place for an overflow, and for a search that is still running.
 */
const USUAL_STATES = 10_000;

/**
 * Investigates why a check has hit a limit, or which limits would prevent a counter of the model
 * from overflowing. Returns the report with the findings in `diagnosis`. Returns any other report
 * unchanged, as it does after an interrupt.
 *
 * @param report the result of `check(model, options)`.
 * @example
 * ```ts
 * import { check, diagnose } from "strategos";
 * import type { Model } from "strategos/model";
 *
 * declare const model: Model;
 *
 * const options = { maxStates: 100_000 };
 * const { diagnosis } = await diagnose(model, options, await check(model, options));
 * ```
 * @category Checking a model
 */
export const diagnose = async (
  model: Model,
  options: CheckOptions,
  report: CheckReport,
): Promise<CheckReport> => {
  const { faults, ...others } = options;
  if (faults !== undefined)
    return diagnose(withGivenFaults(model, { ...report, faults }), others, report);

  const { verdict, problem } = report;
  if (verdict !== "invalid-model") return diagnoseStop(model, options, report, investigate);
  if (problem?.trace === undefined || problem.field === null || options.from !== undefined)
    return report;

  const trials = new Trials(model, options, { ...report, states: USUAL_STATES });
  const diagnosis = await collect(trials, investigateOverflow(trials, problem.trace));
  return (diagnosis.bounded?.verdict ?? null) === null ? report : { ...report, diagnosis };
};

/**
 * Finds out whether a search that is still running can finish, by repeating its start. Returns the
 * report of that short search, with a diagnosis of what grows without bound.
 * @param states the size of the running search, of which the short search gets a tenth at most.
 */
export const diagnoseRunning = async (
  model: Model,
  options: CheckOptions,
  states: number,
): Promise<CheckReport> => {
  const maxStates = Math.min(USUAL_STATES, 1 + Math.floor(states / 10));
  const report = await check(model, { ...trialOptionsOf(options, UNCHANGED), maxStates });
  return diagnoseStop(model, options, report, investigateGrowth);
};

/** Yields each finding as soon as it is made. */
type Findings<Result = void> = AsyncGenerator<Partial<Diagnosis>, Result>;

const diagnoseStop = async (
  model: Model,
  options: CheckOptions,
  report: CheckReport,
  findingsOf: (trials: Trials) => Findings<unknown>,
): Promise<CheckReport> => {
  const { verdict, stopped, problem, coverage } = report;
  const isInterrupted = (): boolean => stopped === "interrupt" || options.signal?.aborted === true;
  if (verdict !== "budget-exceeded" || problem !== null || coverage === null || isInterrupted())
    return report;

  const trials = new Trials(model, withOriginOfRun(model, options), report);
  const diagnosis = await collect(trials, findingsOf(trials));
  return isInterrupted() ? report : { ...report, diagnosis };
};

const collect = async (trials: Trials, findings: Findings<unknown>): Promise<Diagnosis> => {
  const diagnosis = { ...NOTHING_FOUND };
  try {
    for await (const finding of findings) Object.assign(diagnosis, finding);
  } catch {
    // Trials run the model where the search has not been, so anything may go wrong in them.
    diagnosis.isCutShort = true;
  }

  const isCutShort = diagnosis.isCutShort || trials.isCutShort;
  return { ...diagnosis, violation: trials.violation, isCutShort };
};

const NOTHING_FOUND: Diagnosis = {
  growth: [],
  errorAhead: null,
  bounded: null,
  costs: [],
  largest: null,
  estimated: null,
  violation: null,
  isCutShort: false,
};

async function* investigate(trials: Trials): Findings {
  const tooLarge = yield* investigateGrowth(trials);
  const { report, options } = trials;
  if (tooLarge !== null && report.states >= MIN_STATES_FOR_COSTS && options.from === undefined)
    yield await measureCosts(trials, tooLarge);
}

/** Yields a scenario that limits the events which lead to an overflow, and whatever else grows. */
async function* investigateOverflow(trials: Trials, trace: Counterexample): Findings {
  const limits = await unlessStuck(trials.secondsLeft, async () =>
    limitsAgainstOverflow(trials, trace),
  );
  if (limits.length > 0) yield* investigateGrowth(trials, limits);
}

/**
 * Yields what grows, and the scenario that bounds it. Returns a variant that seems finite but is too
 * large; null if there is none.
 * @param known bounds that every trial has, besides those that are found here.
 */
async function* investigateGrowth(
  trials: Trials,
  known: readonly PumpBound[] = [],
): Findings<Variant | null> {
  const causes: GrowthCause[] = [];
  const finder = growthCauses(trials, known);
  for (;;) {
    const next = await unlessStuck(Math.max(0.01, trials.secondsLeft), () => finder.next());
    if (next.done === true) break;
    causes.push(next.value);
    yield {
      growth: causes.flatMap(({ growth }) => growth ?? []),
      errorAhead: causes.find(({ errorAhead }) => errorAhead)?.errorAhead ?? null,
    };
  }

  const bounds = [...known, ...causes.flatMap(({ bound }) => bound ?? [])];
  if (causes.some(({ growth }) => growth?.boundedBy === null)) {
    if (bounds.length > 0)
      yield { bounded: trials.describe(variantAllowing(bounds, USUAL_ITERATIONS), null) };
    return null;
  }
  const bounded = bounds.length === 0 ? null : await tryBounds(trials, bounds);
  yield { bounded };

  const needsBounds = causes.some(({ growth, bound }) => bound && growth?.evidence !== "large");
  if (!needsBounds) return UNCHANGED;
  return bounded?.verdict === null ? variantAllowing(bounds, 1) : null;
}

/**
 * Tries ever looser bounds (`TRIED_ITERATIONS`), and returns the scenario of the last useful trial that
 * finishes. If none finishes, returns the scenario with the tightest bounds, without a verdict.
 */
const tryBounds = async (
  trials: Trials,
  bounds: readonly PumpBound[],
): Promise<SmallerScenario> => {
  let finished: SmallerScenario | null = null;
  for (const iterations of TRIED_ITERATIONS) {
    if (iterations > USUAL_ITERATIONS && finished?.verdict !== "vacuous") break;

    const affordable = Math.min(trials.report.states, Math.floor(trials.statesLeft / 2));
    const maxStates = Math.max(MIN_TRIAL_STATES, affordable);
    const result = await trials.run(variantAllowing(bounds, iterations), { maxStates });
    if (result.kind !== "finished") break;
    // A looser bound that is vacuous too gains nothing over the usual one.
    if (iterations <= USUAL_ITERATIONS || result.scenario.verdict !== "vacuous")
      finished = result.scenario;
  }

  // A violation under a tight bound that a looser one does not show was caused by the bound.
  if (finished?.verdict !== "violated") trials.violation = null;
  return finished ?? trials.describe(variantAllowing(bounds, 1), null);
};

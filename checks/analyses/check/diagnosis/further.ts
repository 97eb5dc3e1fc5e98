/**
 * Looks one step beyond a quick pass: checks the scenario again with each of its bounds widened in
 * turn. The trials share an amount of work, so that their results are the same on every machine. The
 * clock ends them only at the check's timeout, or if the model's functions are unusually slow.
 */
import type { Model } from "../../../../models/language/protocol.ts";
import { Deadline } from "../../../base/deadline.ts";
import { orNull } from "../../../base/values.ts";
import { observingWork } from "../../../engine/memos/work-meter.ts";
import { seemsToLog } from "../../../model/functions/syntax/effects-guess.ts";
import { instanceOf } from "../../../model/instance.ts";
import { isWitnessKind } from "../../../model/kinds.ts";
import type { CheckOptions } from "../../../results/check-options.ts";
import type { SmallerScenario } from "../../../results/diagnosis-report.ts";
import type { CheckReport } from "../../../results/report.ts";
import { check } from "../check.ts";
import { selectionOf } from "../identity.ts";
import { trialOptionsOf } from "./trials.ts";
import { changedParameters, linesOf, modelWith } from "./variant.ts";
import { type WiderVariant, widerVariants } from "./wider-variants.ts";

export interface FurtherTrial
  extends
    Omit<WiderVariant, "variant">,
    Pick<SmallerScenario, "lines" | "parameters" | "property"> {
  /** It is `holds` only if the trial has finished, and assumes no more than the pass itself. */
  readonly outcome: "holds" | "violated" | "unknown";
}

/** The work of all trials together, in the units of the engine's work meter. */
const TOTAL_WORK = 700_000;
const WORK_PER_STATE = 16;
/** The work of building a trial's instance and its report. */
const WORK_PER_TRIAL = 30_000;
/** The work of minimising and explaining a counterexample. */
const WORK_PER_VIOLATION = 80_000;
/** A trial rarely finishes with less than this multiple of the states of the pass. */
const USUAL_GROWTH = 4;
const MAX_SECONDS = 4;

/**
 * Returns a trial for each bound that can be widened, up to the first violation beyond an artificial
 * bound. Returns none unless the report is the pass of a small search.
 * @param report the result of `check(model, options)`.
 */
export const tryFurther = async (
  model: Model,
  options: CheckOptions,
  report: CheckReport,
  seconds = MAX_SECONDS,
): Promise<readonly FurtherTrial[]> => {
  const { verdict, method, states, scenario } = report;
  if (verdict !== "holds-within-bounds" || method !== "search" || needsRepair(report)) return [];
  // Verifying counted votes can take far longer than the search, and that work is not metered.
  if (model.scenarios[scenario]!.countsVotes === true || logs(model)) return [];
  if (2 * states * WORK_PER_STATE > TOTAL_WORK || report.seconds > seconds) return [];

  const deadline = new Deadline(Math.min(seconds, (options.timeout ?? Infinity) - report.seconds));
  const allowed = widerVariants(model, options, report).filter(({ variant }) => {
    const selection = selectionOf(trialOptionsOf(options, variant));
    return orNull(() => instanceOf(modelWith(model, scenario, variant), selection)) !== null;
  });

  const trials: FurtherTrial[] = [];
  let workLeft = TOTAL_WORK;
  for (const [at, { variant, ...wider }] of allowed.entries()) {
    // Most trials need less than their share, so each may take twice as much.
    const fair = (2 * workLeft) / (allowed.length - at + 1);
    const share = Math.min(workLeft, Math.max(fair, USUAL_GROWTH * states * WORK_PER_STATE));
    const { result, work } = await checkWithin(share, modelWith(model, scenario, variant), {
      ...trialOptionsOf(options, variant),
      timeout: deadline.remainingSeconds,
    });
    workLeft -= work;

    const outcome = outcomeOf(result, report);
    const lines = linesOf(model.scenarios[scenario]!, variant);
    const parameters = changedParameters(variant);
    trials.push({ ...wider, outcome, lines, parameters, property: result?.property ?? null });
    if (outcome === "violated" && wider.isArtificial) break;
  }
  return trials;
};

/** Wider bounds tell nothing about a model that has a probable error, or no property that can fail. */
const needsRepair = ({ warnings, properties, unexercised = [] }: CheckReport): boolean => {
  const unfailing = new Set(
    unexercised.filter(({ kind }) => kind === "always-true").map(({ name }) => name),
  );
  return (
    warnings.length > 0 ||
    properties.every(({ name, kind }) => isWitnessKind(kind) || unfailing.has(name))
  );
};

/** A model that logs would print states of the trials, which its scenario does not have. */
const logs = ({ rules, properties }: Model): boolean =>
  [
    ...Object.values(rules).flatMap((ofRole) => Object.values(ofRole)),
    // oxlint-disable-next-line unbound-method
    ...Object.values(properties).map(({ holds }) => holds),
  ].some((callee) => typeof callee === "function" && seemsToLog(callee));

/** Runs a check until it has done about `maxWork`. The result is null if it has not run, or fails. */
const checkWithin = async (
  maxWork: number,
  model: Model,
  options: CheckOptions & { readonly timeout: number },
): Promise<{ readonly result: CheckReport | null; readonly work: number }> => {
  const maxStates = Math.floor(maxWork / WORK_PER_STATE);
  if (maxWork < WORK_PER_TRIAL || options.timeout <= 0 || options.signal?.aborted === true)
    return { result: null, work: 0 };

  const limit = new AbortController();
  const signal = AbortSignal.any([limit.signal, ...(options.signal ? [options.signal] : [])]);
  let metered = 0;
  const onWork = (work: number): void => {
    metered += work;
    if (metered > maxWork) limit.abort();
  };
  // A trial runs the model where its author has not, so anything may go wrong in it.
  const result = await observingWork(onWork, () =>
    check(model, { ...options, maxStates, signal }).catch(() => null),
  );
  const overhead = WORK_PER_TRIAL + (result?.verdict === "violated" ? WORK_PER_VIOLATION : 0);
  return { result, work: overhead + metered + WORK_PER_STATE * (result?.states ?? 0) };
};

const outcomeOf = (trial: CheckReport | null, pass: CheckReport): FurtherTrial["outcome"] => {
  if (trial?.verdict === "violated") return "violated";
  if (trial?.verdict !== "holds-within-bounds") return "unknown";
  return (trial.assumptions ?? []).every((text) => pass.assumptions?.includes(text))
    ? "holds"
    : "unknown";
};

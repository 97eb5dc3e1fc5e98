/** One check of the correct rules or of a mutant, in a scenario or a trial. */
import type { Model } from "../../../models/language/protocol.ts";
import type { Deadline } from "../../base/deadline.ts";
import { UsageError } from "../../base/errors.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import type { CheckReport } from "../../results/report.ts";
import { check } from "../check/check.ts";
import { changedParameters, modelWith, type Variant } from "../check/diagnosis/variant.ts";
import type { InternalCheckOptions } from "../check/options.ts";
import { type Behaviour, behaviourOf } from "./behaviour.ts";

/** The most seconds of one check by default. It is meant for a mutant whose rule never returns. */
export const MAX_SECONDS = 60;

export interface MutationBounds {
  readonly scenario: string;
  readonly variant: Variant;
  readonly options: CheckOptions;
  /** For a trial, its change to the scenario, such as `duplicate: 1`. */
  readonly beyond?: string;
}

export interface BoundedCheck {
  readonly report: CheckReport;
  /** Computed on demand, since only a mutant that passes needs it; null if nothing was searched. */
  readonly behaviour: () => Behaviour | null;
}

/** Checks a model or a mutant. Returns null if there is no model, or it refuses the bounds. */
export const checkWithin = async (
  model: Model | null,
  { scenario, variant, options }: MutationBounds,
  deadline: Deadline,
  { timeout = MAX_SECONDS, ...more }: InternalCheckOptions,
): Promise<BoundedCheck | null> => {
  if (model === null) return null;
  let search: CheckingSearch | undefined;
  const seconds = Math.max(0.01, Math.min(timeout, deadline.remainingSeconds));
  const given: InternalCheckOptions = {
    ...options,
    scenario,
    parameters: { ...options.parameters, ...changedParameters(variant) },
    ...(seconds !== Infinity && { timeout: seconds }),
    anyLies: true,
    onSearched: (finished) => (search = finished),
    ...more,
  };
  try {
    const report = await check(modelWith(model, scenario, variant), given);
    return { report, behaviour: () => (search === undefined ? null : behaviourOf(search)) };
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
};

/**
 * The options of a *brief sample*: random runs that end after some units of work. The seed is fixed,
 * so a sample with less work has the first runs of one with more.
 */
export const briefSampleOf = (maxWork: number): InternalCheckOptions => ({
  request: { method: "simulation", maxWork, isAlone: true },
});

/** Whether a sample has made all its runs, or done all its work, and has found nothing. */
export const isCompleteSample = ({ verdict, stopped }: CheckReport): boolean =>
  verdict === "nothing-found" ||
  (verdict === "budget-exceeded" && (stopped === null || stopped === "states"));

/**
 * A *baseline* is a check of the correct rules with which mutants are compared. There is one for each
 * passing scenario, and one for each trial: the user's scenario with a further fault or a larger bound.
 */
import type { Model, Scenario } from "../../../models/language/protocol.ts";
import type { Deadline } from "../../base/deadline.ts";
import { UsageError } from "../../base/errors.ts";
import { nonEmptyTexts } from "../../base/text.ts";
import { picked } from "../../base/values.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { type MutableSource, type MutationSite, withRulesOf } from "../../model/mutant.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import type { CheckReport } from "../../results/report.ts";
import { check } from "../check/check.ts";
import {
  changedParameters,
  modelWith,
  UNCHANGED,
  type Variant,
} from "../check/diagnosis/variant.ts";
import { widerVariants } from "../check/diagnosis/wider-variants.ts";
import type { InternalCheckOptions } from "../check/options.ts";
import { type Behaviour, behaviourOf } from "./behaviour.ts";

/** The most states of the baseline of the user's scenario, unless the option `maxStates` is given. */
const MAX_STATES = 50_000;
/** The same for another scenario or a trial, relative to that limit. */
const SHARE_OF_OTHERS = 1 / 2;
/** The most seconds of one check. It is meant for a mutant whose rule never returns. */
const MAX_SECONDS = 60;

interface Bounds {
  readonly scenario: string;
  readonly variant: Variant;
  readonly options: CheckOptions;
  /** For a trial, its change to the scenario, such as `duplicate: 1`. */
  readonly beyond?: string;
}

export interface MutationBaseline extends Bounds {
  readonly report: CheckReport;
  /** Null if the search has reached its limit. */
  readonly behaviour: Behaviour | null;
  /** The sites that rules have evaluated, each with whether its mutant would ever have differed. */
  readonly reached: ReadonlyMap<MutationSite, boolean>;
}

export interface BoundedCheck {
  readonly report: CheckReport;
  /** Computed on demand, since only a mutant that passes needs it; null if nothing was searched. */
  readonly behaviour: () => Behaviour | null;
}

/** Checks a model or a mutant by a plain search. Returns null if there is no model, or it refuses the bounds. */
export const checkWithin = async (
  model: Model | null,
  { scenario, variant, options }: Bounds,
  deadline: Deadline,
  more: InternalCheckOptions,
): Promise<BoundedCheck | null> => {
  if (model === null) return null;
  let search: CheckingSearch | undefined;
  const given: InternalCheckOptions = {
    ...options,
    scenario,
    parameters: { ...options.parameters, ...changedParameters(variant) },
    timeout: Math.max(0.01, Math.min(MAX_SECONDS, deadline.remainingSeconds)),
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

export interface Baselines {
  /** The user's scenario, and then the others, the smallest first. */
  readonly scenarios: readonly MutationBaseline[];
  readonly trials: readonly MutationBaseline[];
  /** Names the passing scenarios and the trials that have no baseline, mostly since they are too large. */
  readonly leftOut: readonly string[];
}

/**
 * Checks the correct rules in all bounds. Returns a reason instead if the user's scenario does not
 * pass without the hints for the engines.
 * @param pass the result of `check(model, options)`.
 */
export const baselinesOf = async (
  model: Model,
  source: MutableSource,
  { options, pass }: { readonly options: CheckOptions; readonly pass: CheckReport },
  deadline: Deadline,
): Promise<Baselines | string> => {
  let reached = new Map<MutationSite, boolean>();
  const probed = withRulesOf(
    model,
    await source.withProbes((site, differs) => {
      if (reached.get(site) !== true) reached.set(site, differs);
    }),
  );
  const baselineOf = async (
    bounds: Bounds,
    maxStates: number,
  ): Promise<MutationBaseline | null> => {
    reached = new Map();
    const checked = await checkWithin(probed, bounds, deadline, { maxStates });
    if (checked === null) return null;
    const { report } = checked;
    const behaviour = report.verdict === "holds-within-bounds" ? checked.behaviour() : null;
    return { ...bounds, report, behaviour, reached };
  };

  const { maxStates = MAX_STATES } = options;
  const shared = picked(options, "properties", "signal", "maxMemory", "onProgress");
  const own = {
    scenario: pass.scenario,
    variant: UNCHANGED,
    options: { ...shared, ...picked(options, "parameters", "maxDepth", "maxStates") },
  };
  const first = await baselineOf(own, maxStates);
  if (first === null || (first.behaviour === null && first.report.verdict !== "budget-exceeded"))
    return `without the hints for the engines, the scenario is ${failureText(first?.report)}`;

  const limit = Math.ceil(SHARE_OF_OTHERS * maxStates);
  const others: MutationBaseline[] = [];
  const leftOut: string[] = [];
  for (const [scenario, declared] of otherScenariosOf(model, options, pass)) {
    const baseline = mayFit(declared, limit)
      ? await baselineOf({ scenario, variant: UNCHANGED, options: shared }, limit)
      : null;
    if (baseline?.behaviour) others.push(baseline);
    else leftOut.push(scenario);
  }

  const trials: MutationBaseline[] = [];
  const hasTrials = first.report.states < limit;
  if (!hasTrials) leftOut.push("any trial");
  for (const { variant, change } of hasTrials ? widerVariants(probed, options, first.report) : []) {
    const baseline = await baselineOf({ ...own, variant, beyond: change }, limit);
    if (baseline?.behaviour) trials.push(baseline);
    else if (baseline?.report.verdict === "budget-exceeded") leftOut.push(`the trial ${change}`);
  }
  return { scenarios: [first, ...smallestFirst(others)], trials: smallestFirst(trials), leftOut };
};

const failureText = (report: CheckReport | undefined): string =>
  nonEmptyTexts([report?.verdict ?? "refused", report?.problem?.message]).join(": ");

/** Lists the scenarios that are meant to pass, unless the user has chosen or changed one. */
const otherScenariosOf = ({ scenarios }: Model, options: CheckOptions, pass: CheckReport) =>
  (options.scenario ?? options.faults) !== undefined ||
  Object.keys(options.parameters ?? {}).length > 0
    ? []
    : Object.entries(scenarios).filter(
        ([name, { expect }]) =>
          name !== pass.scenario && (expect?.verdict ?? pass.verdict) === pass.verdict,
      );

const mayFit = ({ nightly, method, expect }: Scenario, limit: number): boolean =>
  !nightly && method === undefined && !(expect && "states" in expect && expect.states > limit);

const smallestFirst = (baselines: readonly MutationBaseline[]): readonly MutationBaseline[] =>
  baselines.toSorted((a, b) => a.report.states - b.report.states);

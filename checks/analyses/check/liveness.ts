/** The phase of `check` that checks liveness properties, on the state graph of the search. */
import { checkLivenessProperty } from "../../engine/liveness/check.ts";
import { livenessCounterexample } from "../../engine/liveness/counterexample.ts";
import type { LivenessFallback, LivenessResult } from "../../engine/liveness/result.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { propertyScope, type CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Sighting } from "./lookout.ts";
import type { CheckTask, FinishedSearch, FoundViolation } from "./task.ts";

export interface LivenessOutcome {
  readonly property: CheckedProperty;
  /** The search whose state space the liveness property was checked on. */
  readonly search: CheckingSearch;
  /** Null if the search or the liveness check is incomplete, and no violation was found. */
  readonly result: LivenessResult | null;
  /** Reductions that were dropped because the liveness check was inconclusive with them. */
  readonly fallbacks: readonly LivenessFallback[];
}

/** Checks each liveness property, unless a safety violation ended the search early. */
export const checkLiveness = async (
  { properties, options }: CheckTask,
  { search: first, searchWithout, lookout }: FinishedSearch,
): Promise<readonly LivenessOutcome[]> => {
  const checkOne = async (
    property: CheckedProperty,
    fallbacks: readonly LivenessFallback[],
  ): Promise<LivenessOutcome> => {
    const search = await searchWithout(fallbacks.map(({ reduction }) => reduction));
    const result = search.isComplete
      ? await search.finish(options, (isOver) => checkLivenessProperty(search, property, isOver))
      : null;
    if (result?.status !== "inconclusive") return { property, search, result, fallbacks };
    return checkOne(property, [...fallbacks, result.fallback]);
  };
  const outcomes: LivenessOutcome[] = [];
  if (first.monitor.hasSeenEnough && !first.isComplete) return outcomes;
  for (const property of properties)
    if (propertyScope(property) === "run") outcomes.push(await checkOne(property, []));
  await lookout.lookLast(outcomes.filter(({ result }) => result === null));
  return outcomes.map((outcome) => withSighting(outcome, lookout.sightings.get(outcome.property)));
};

const withSighting = (outcome: LivenessOutcome, sighting?: Sighting): LivenessOutcome => {
  if (sighting === undefined || outcome.result?.status === "violated") return outcome;
  const { without } = sighting.search.tables.instance;
  const fallbacks = [...outcome.fallbacks, ...sighting.fallbacks].filter(
    ({ reduction }, at, all) =>
      without.includes(reduction) && all.findIndex((one) => one.reduction === reduction) === at,
  );
  return { ...outcome, ...sighting, fallbacks };
};

/** The first violated liveness property, with its counterexample; null if there is none. */
export const findLivenessViolation = (
  properties: readonly CheckedProperty[],
  outcomes: readonly LivenessOutcome[],
): FoundViolation | null => {
  for (const { property, search, result } of outcomes)
    if (property.decides && result?.status === "violated")
      return {
        property,
        counterexample: livenessCounterexample(search, properties, property, result),
        others: [],
        notLeast: search.isComplete ? null : search.stopped === null ? "size" : "limit",
      };
  return null;
};

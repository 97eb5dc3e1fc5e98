/** The phase of `check` that checks liveness properties, on the state graph of the search. */
import type { LivenessFallback, LivenessResult } from "../../engine/liveness/result.ts";
import { livenessCounterexample } from "../../engine/liveness/counterexample.ts";
import { checkLivenessProperty } from "../../engine/liveness/check.ts";
import { propertyScope, type CheckedProperty } from "../../model/properties/checked-property.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { FoundViolation } from "./found-violation.ts";
import type { CheckTask, Explored } from "./task.ts";

export interface LivenessOutcome {
  readonly property: CheckedProperty;
  /** The search whose state space the liveness property was checked on. */
  readonly search: CheckingSearch;
  /** Null if a limit stopped the liveness check. */
  readonly result: LivenessResult | null;
  /** Reductions that were dropped because the liveness check was inconclusive with them. */
  readonly fallbacks: readonly LivenessFallback[];
}

/** Checks each liveness property, unless a safety violation ended the search early. */
export const checkLiveness = async (
  { properties, options }: CheckTask,
  { search: first, searchWithout }: Explored,
): Promise<readonly LivenessOutcome[]> => {
  const checkOne = async (
    property: CheckedProperty,
    fallbacks: readonly LivenessFallback[],
  ): Promise<LivenessOutcome> => {
    const search = await searchWithout(fallbacks.map(({ reduction }) => reduction));
    const result = await search.finish(options, (isOver) =>
      checkLivenessProperty(search, property, isOver),
    );
    if (result?.status !== "inconclusive") return { property, search, result, fallbacks };
    // The search hit a limit even with state-space reductions, so it would hit it without them too.
    if (!search.isComplete) return { property, search, result: null, fallbacks };
    return checkOne(property, [...fallbacks, result.fallback]);
  };
  const outcomes: LivenessOutcome[] = [];
  if (first.monitor.hasSeenEnough && !first.isComplete) return outcomes;
  for (const property of properties)
    if (propertyScope(property) === "run") outcomes.push(await checkOne(property, []));
  return outcomes;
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
        notLeast: null,
      };
  return null;
};

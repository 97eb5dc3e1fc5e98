/**
 * Chooses the scenario in which the playground opens a model. The first scenario, which `check`
 * takes, may have millions of states, but a search in the browser has only seconds.
 */
import type { Scenario } from "../../../models/language/protocol.ts";
import { isWitnessKind } from "../../model/kinds.ts";

/** The part of a model's entry in the catalogue on which the choice depends. */
interface Listing {
  readonly scenarios: readonly ListedScenario[];
  readonly properties: readonly { readonly name: string; readonly kind: string }[];
}

interface ListedScenario extends Pick<
  Scenario,
  "expect" | "method" | "nightly" | "outOfReach" | "reduce"
> {
  readonly name: string;
}

/** About as many states as a slow machine searches within the playground's time limit. */
const QUICK_STATES = 50_000;

/**
 * A scenario without a pinned count is taken to be small. A count with `reduce` says nothing, since
 * the playground searches without partial-order reduction.
 */
const isSmall = ({ expect, method, nightly, reduce }: ListedScenario): boolean => {
  if (nightly || reduce || method !== undefined) return false;
  return expect?.verdict === "violated" || (expect?.states ?? 0) <= QUICK_STATES;
};

const isViolated = ({ expect }: ListedScenario): boolean => expect?.verdict === "violated";

/**
 * Returns the name of the first scenario that a short search decides, or else of the model's first.
 * It expects the same verdict as the model's first, so that a correct protocol does not open in a
 * configuration that is meant to fail.
 */
export const quickScenario = ({ scenarios, properties }: Listing): string => {
  const leavesLivenessOpen = ({ outOfReach = [] }: ListedScenario): boolean =>
    properties.some(({ name, kind }) => outOfReach.includes(name) && !isWitnessKind(kind));

  const first = scenarios[0]!;
  const quick = scenarios
    .filter((scenario) => isSmall(scenario) && isViolated(scenario) === isViolated(first))
    .find((scenario) => isViolated(scenario) || !leavesLivenessOpen(scenario));
  return (quick ?? first).name;
};

/**
 * Returns the scenario in which the editor opens. An edit should turn a pass into a failure, so this
 * is the small passing scenario that shows the most of the model's bugs.
 */
export const editorScenario = (
  listing: Listing & { readonly bugs: readonly { readonly in: string }[] },
): string => {
  const bugsIn = ({ name }: ListedScenario): number =>
    listing.bugs.filter((bug) => bug.in === name).length;
  const passing = listing.scenarios
    .filter((scenario) => isSmall(scenario) && !isViolated(scenario))
    .toSorted((a, b) => bugsIn(b) - bugsIn(a));
  return quickScenario(passing.length === 0 ? listing : { ...listing, scenarios: passing });
};

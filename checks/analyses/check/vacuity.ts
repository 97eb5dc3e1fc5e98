/** Reasons for the verdict `vacuous`, such as missed witnesses and unused budgets. */
import { lowerBound } from "../../engine/search/levels.ts";
import type { JudgedSearch } from "../../engine/search/judged-search.ts";
import type { Instance } from "../../model/instance.ts";
import { askedOf, type Claim } from "../../model/properties/claims.ts";
import { missedWitnesses } from "./statuses.ts";
import { stoppedSteps } from "../../engine/reductions/stopped-steps.ts";

/** One line for each reason; none for a search that a limit ended. */
export const vacuityOf = (
  instance: Instance,
  claims: readonly Claim[],
  search: JudgedSearch,
): readonly string[] => {
  const { budgets, scenario } = instance;
  const { isComplete, judge, tables } = search;
  if (!isComplete) return [];
  const unasked = claims.filter(
    (claim) => claim.decides && askedOf(claim) === "final" && !judge.hasRested,
  );
  const excused: ReadonlySet<string> = new Set(scenario.unused);
  const { spent } = tables.environment;
  const unused = budgets.pools.filter(
    ({ amount, excuse }, at) => amount > 0 && !excused.has(excuse) && !spent.has(at),
  );
  return [
    ...missedWitnesses(claims, (claim) => judge.settled.has(claim)),
    ...unasked.map(({ name }) => `${name} is never asked: nothing ever comes to rest`),
    ...unused.map(({ name }) => `${name} is never used`),
    ...stoppedSteps(instance).map(
      (tag) => `${tag} never happens: it needs a node that is down, cut off or a traitor`,
    ),
    ...(instance.inRounds ? [] : inactivityReasons(instance, claims, search)),
  ];
};

/** Reasons if no action is possible: then claims are judged in initial states only, or nowhere. */
const inactivityReasons = (
  { budgets, scenario }: Instance,
  claims: readonly Claim[],
  { states, generated, found: { starts, outside } }: JudgedSearch,
): readonly string[] => {
  if (generated > starts.length) {
    const startsOutside = lowerBound(outside, starts.length);
    const staysInside = states > starts.length - startsOutside || outside.length === startsOutside;
    return staysInside ? [] : ["whatever can happen leads out of the bounds"];
  }
  const ofSteps = claims.filter((claim) => claim.decides && askedOf(claim) === "step");
  const excused: ReadonlySet<string> = new Set(scenario.unused);
  const shut = budgets.pools.filter(({ amount, excuse }) => amount === 0 && !excused.has(excuse));
  return [
    ...ofSteps.map(({ name }) => `${name} is never asked: nothing ever happens`),
    ...(states === 0 ? ["all initial states are outside the bounds: nothing follows"] : []),
    ...shut.map(({ name }) => `${name} is 0, and nothing ever happens`),
  ];
};

/** Detects vacuous checks: unmet witnesses, unused fault budgets, properties never evaluated. */
import { lowerBound } from "../../engine/search/levels.ts";
import type { JudgedSearch } from "../../engine/search/judged-search.ts";
import type { Instance } from "../../model/instance.ts";
import { askedOf, type Claim } from "../../model/properties/claims.ts";
import { missedWitnesses } from "./statuses.ts";
import { stoppedSteps } from "../../engine/reductions/stopped-steps.ts";

/** Lists the reasons why a check is vacuous; empty if the search was incomplete. */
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
    ...unasked.map(({ name }) => `${name} is never checked: no reachable state is quiescent`),
    ...unused.map(({ name }) => `${name} is never used`),
    ...stoppedSteps(instance).map(
      (tag) => `${tag} never happens: it needs a node that is down, cut off or a traitor`,
    ),
    ...(instance.inRounds ? [] : inactivityReasons(instance, claims, search)),
  ];
};

/**
 * Vacuity reasons for a search with no transition inside the bounds, which checks properties on
 * initial states at most.
 */
const inactivityReasons = (
  { budgets, scenario }: Instance,
  claims: readonly Claim[],
  { states, generated, found: { starts, outside } }: JudgedSearch,
): readonly string[] => {
  if (generated > starts.length) {
    const startsOutside = lowerBound(outside, starts.length);
    const staysInside = states > starts.length - startsOutside || outside.length === startsOutside;
    return staysInside ? [] : ["every action leads outside the bounds"];
  }
  const ofSteps = claims.filter((claim) => claim.decides && askedOf(claim) === "step");
  const excused: ReadonlySet<string> = new Set(scenario.unused);
  const shut = budgets.pools.filter(({ amount, excuse }) => amount === 0 && !excused.has(excuse));
  return [
    ...ofSteps.map(({ name }) => `${name} is never checked: no action is ever enabled`),
    ...(states === 0 ? ["all initial states are outside the bounds: none is expanded"] : []),
    ...shut.map(({ name }) => `${name} is 0, and no action is ever enabled`),
  ];
};

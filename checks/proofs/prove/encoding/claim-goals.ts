/** Turns a claim about facts into a condition on the numbers of nodes that have held each fact. */
import type { Claim, Observed } from "../../../../models/language/protocol.ts";
import { cached } from "../../../base/collections.ts";
import { attempt } from "../../../base/errors.ts";
import type { Term } from "../../../base/linear.ts";
import { breachesAmong } from "../../../model/facts/breaches.ts";
import { holdersNeeded } from "../../../model/facts/fact-property.ts";
import { asFacts } from "../../../model/facts/held-facts.ts";
import { deepFreeze } from "../../../model/freeze.ts";
import { sizeParametersOf } from "../../../model/instance/thresholds.ts";
import { evaluatePredicate, textOf } from "../../../model/observed.ts";
import { and, type Formula, ge, or, reaches } from "../../solver/formula.ts";
import type { Family } from "../family.ts";
import { refuseProperty } from "../fragment.ts";

/** The list of facts that the nodes in a location hold. */
interface LocatedFacts<Location> {
  readonly location: Location;
  readonly role: { readonly name: string };
  readonly value: Observed;
}

interface ClaimGoal<Location> {
  /** For each fact that can help to break the claim, the locations in which it is held. */
  readonly regions: readonly ReadonlySet<Location>[];
  /**
   * Builds the formula that the claim is broken.
   * @param visitorsOf counts the loyal nodes that have ever been in one of `regions`.
   */
  readonly target: (visitorsOf: (region: ReadonlySet<Location>) => Term) => Formula;
}

/** @throws OutsideFragment, InvalidModel, UsageError */
export const claimGoalOf = <Location>(
  family: Family,
  name: string,
  claim: Claim,
  seen: readonly LocatedFacts<Location>[],
): ClaimGoal<Location> => {
  const isEnough = holdersConditionOf(family, name, claim);
  const held = seen.flatMap(({ location, role, value }) =>
    asFacts(value, role.name).map((fact) => ({ location, fact: deepFreeze(fact) })),
  );
  const facts = [...Map.groupBy(held, ({ fact }) => textOf(fact)).values()].map((group) => ({
    fact: group[0]!.fact,
    region: new Set(group.map(({ location }) => location)),
  }));

  // A test that throws counts as passed, so that no proof overlooks it. A replay shows whether
  // nodes can hold those facts.
  const breaches = [
    ...breachesAmong(
      claim,
      facts,
      (test, ...given) =>
        attempt(() => evaluatePredicate(() => test(...given), [], `property ${name}`)) !== false,
    ),
  ];
  return {
    regions: [...new Set(breaches.flatMap(({ entries }) => entries.map(({ region }) => region)))],
    target: (visitorsOf) => {
      const holdersIn = cached(visitorsOf);
      const isMet = ({ rule, entries }: (typeof breaches)[number]): Formula => {
        const counts = entries.map(({ region }) => holdersIn(region));
        return and(
          counts.map((count) => and(isEnough(count), ge(count, rule === "unique" ? 2 : 1))),
        );
      };
      return or(breaches.map(isMet));
    },
  };
};

/** Returns the condition on its number of holders under which a fact counts. */
export const holdersConditionOf = (
  family: Family,
  name: string,
  claim: Claim,
): ((count: Term) => Formula) => {
  const { model, instance, sized, thresholds } = family;
  const { holders } = claim.facts;
  const needed = holdersNeeded(instance, name, claim);
  if (typeof holders === "number" || !sized.has(holders)) return (count) => ge(count, needed);
  if (thresholds.has(holders)) return (count) => reaches(count, thresholds.get(holders)!);
  if (holders === sizeParametersOf(model).n) return (count) => ge(count, "n");
  const reason = `holders: ${holders} depends on the size, but is none of the model's thresholds`;
  return refuseProperty(model, name, reason);
};

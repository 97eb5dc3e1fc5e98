/** Builds the report of a compositional check, which combines the outcomes of sub-instances. */
import type { Composition } from "../../engine/composition/compose.ts";
import { counterexampleOf } from "../../semantics/traces/replayer.ts";
import { strategyReplayer, turnsUntil } from "../../semantics/traces/round-counterexample.ts";
import type { Instance } from "../../model/instance.ts";
import type { Claim } from "../../model/properties/claims.ts";
import type { Counterexample } from "../../results/report.ts";
import { unfiredRules } from "./coverage.ts";
import { missedWitnesses, propertyReport, unviolatedVerdict } from "./statuses.ts";
import { RECURSION } from "../../engine/reductions/assumptions.ts";

/** @throws Error if the counterexample does not replay: the model's `recursion` is then wrong. */
export const composedReportOf = (instance: Instance, composition: Composition) => {
  const { statuses, states, initial, depth, seconds, stopped, worst } = composition;
  const isSettled = (claim: Claim): boolean =>
    statuses.some((status) => status.claim === claim && status.settled !== null);
  const claims = statuses.map(({ claim }) => claim);
  const vacuity = stopped === null ? missedWitnesses(claims, isSettled) : [];
  return {
    verdict: worst === null ? unviolatedVerdict(stopped, vacuity) : ("violated" as const),
    property: worst?.claim.name ?? null,
    properties: claims.map((claim) =>
      propertyReport(claim, isSettled(claim) ? depth : null, stopped === null),
    ),
    states,
    initial,
    generated: states,
    cut: 0,
    depth,
    seconds,
    stopped,
    vacuity,
    ...(worst === null && stopped === null && { assumptions: [RECURSION] }),
    rules: unfiredRules(instance),
    counterexample: worst === null ? null : verifiedCounterexample(instance, composition, worst),
  };
};

/**
 * Validates a compositional result by replaying the traitors' worst strategy through the rules,
 * which must give the same violation, lie count and length.
 */
const verifiedCounterexample = (
  instance: Instance,
  { statuses }: Composition,
  { claim, strategy, lies, length }: NonNullable<Composition["worst"]>,
): Counterexample => {
  const turns = turnsUntil(instance, strategy, claim);
  const claims = statuses.map(({ claim }) => claim);
  const shown = { claim, claims, minimal: true };
  const found = counterexampleOf(strategyReplayer(instance), { strategy, turns }, shown);
  if (found.lies === lies && found.length === length) return found;
  throw new Error(
    `the recursion of ${instance.model.name} does not match its rules: composition gives ` +
      `${lies} lies and ${length} messages, the rules give ${found.lies} and ${found.length}`,
  );
};

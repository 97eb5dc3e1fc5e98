/** The only place that can give the verdict `proved`. Every selected property starts open. */
import type { PropertyProof, ProveReport } from "../../results/prove-report.ts";
import type { Family } from "./family.ts";
import type { PremiseStatus } from "./premises.ts";

type NamedStatus = Pick<PropertyProof, "name" | "status">;

/** What the steps after the solver's proofs have found. */
export interface ProofReview {
  /** Whether searches at small sizes have agreed with the solver. */
  readonly isCrossChecked: boolean;
  /** For each proved property, whether some run evaluates it. */
  readonly premises: ReadonlyMap<string, PremiseStatus>;
}

export const NO_REVIEW: ProofReview = { isCrossChecked: false, premises: new Map() };

/** Says why the solver's proof of a property does not count; null if it does. */
export const whyUnconfirmed = (name: string, { isCrossChecked, premises }: ProofReview) => {
  if (!isCrossChecked) return "a limit stopped the cross-check";
  return premises.get(name) === "unknown"
    ? "no run violates it, but no run was found that triggers or evaluates it"
    : null;
};

/**
 * A violation counts even if other properties are unknown. With no property, or with a witness or a
 * premise that no run meets, the proof is vacuous.
 * @param claims what the verdict asserts besides the properties, such as a declared resilience.
 */
export const decideProofVerdict = (
  { properties, model }: Family,
  results: readonly NamedStatus[],
  { isCrossChecked, premises }: ProofReview,
  claims: readonly NamedStatus[] = [],
): Pick<ProveReport, "verdict" | "vacuity"> => {
  const statuses = [
    ...properties.map(
      (name) => results.find((result) => result.name === name)?.status ?? "unknown",
    ),
    ...claims.map(({ status }) => status),
    ...premises.values(),
  ];
  if (statuses.includes("violated")) return { verdict: "violated" };

  const vacuity = properties
    .filter((name) => premises.get(name) === "not-met")
    .map((name) =>
      model.properties[name]!.kind === "atQuiescence"
        ? `${name} is never checked: no reachable state is quiescent`
        : `${name} is never triggered`,
    );
  if (statuses.includes("not-met") || properties.length === 0)
    return { verdict: "vacuous", ...(vacuity.length > 0 && { vacuity }) };
  const isOpen = statuses.includes("unknown") || (statuses.includes("proved") && !isCrossChecked);
  return { verdict: isOpen ? "unknown" : "proved" };
};

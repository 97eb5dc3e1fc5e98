/** Enters the results of a proof in a ledger, in which every property starts open, for its verdict. */
import type { Property } from "../../../models/language/protocol.ts";
import type { BlindProperty } from "../../analyses/check/empty-roles.ts";
import { type Confirmation, Ledger } from "../../analyses/check/evidence/ledger.ts";
import {
  isPropertyObligation,
  obligationOfBlindProperty,
  obligationsOfProof,
} from "../../analyses/check/evidence/obligations.ts";
import { decideVerdict, vacuityReasonsOf } from "../../analyses/check/evidence/verdict.ts";
import type { PropertyProof, ProveReport } from "../../results/prove-report.ts";
import type { Family } from "./family.ts";
import type { PremiseStatus } from "./premises.ts";

type NamedStatus = Pick<PropertyProof, "name" | "status">;

/** What the steps after the solver's proofs have found. */
export interface ProofReview {
  /** The result of `crossCheck`; null unless searches at small sizes have agreed with the solver. */
  readonly crossCheck: Confirmation | null;
  /** For each proved property, whether some run evaluates it. */
  readonly premises: ReadonlyMap<string, PremiseStatus>;
  /** The proved properties that see no node at any size of the proof. */
  readonly blind?: readonly BlindProperty[];
}

export const NO_REVIEW: ProofReview = { crossCheck: null, premises: new Map() };

/** Says why the solver's proof of a property does not count; null if it does. */
export const whyUnconfirmed = (name: string, { crossCheck, premises }: ProofReview) => {
  if (crossCheck === null) return "a limit stopped the cross-check";
  return premises.get(name) === "unknown"
    ? "no run violates it, but no run was found that triggers or evaluates it"
    : null;
};

/**
 * Returns the ledger of a proof.
 * @param claims what the verdict asserts besides the properties, such as a declared resilience.
 */
export const ledgerOfProof = (
  { properties, model }: Family,
  results: readonly NamedStatus[],
  { crossCheck, premises, blind = [] }: ProofReview,
  claims: readonly (NamedStatus & Pick<Property, "kind">)[] = [],
): Ledger => {
  const statuses = new Map([...results, ...claims].map(({ name, status }) => [name, status]));
  const obligations = [
    ...properties.flatMap((name) => obligationsOfProof(name, model.properties[name]!.kind)),
    ...claims.flatMap(({ name, kind }) => obligationsOfProof(name, kind)),
    ...blind.map(obligationOfBlindProperty),
  ];
  return Ledger.open(obligations)
    .record(["proof"], (obligation) => {
      const status = (isPropertyObligation(obligation) ? statuses : premises).get(obligation.name);
      return { answer: ANSWERS[status ?? "unknown"] };
    })
    // An unmet witness or premise needs no cross-check, since it cannot lead to a pass.
    .confirm({
      technique: "proof",
      answer: "no-run",
      covers: ({ requires }) => requires === "run",
    })
    .confirm(...(crossCheck ? [crossCheck] : []));
};

/**
 * A violation counts even if other properties are unknown. With no property, or with a witness or a
 * premise that no run meets, the proof is vacuous, unless a property is unknown.
 */
export const decideProofVerdict = (
  ...[family, ...findings]: Parameters<typeof ledgerOfProof>
): Pick<ProveReport, "verdict" | "vacuity"> => {
  if (family.properties.length === 0) return { verdict: "vacuous" };

  const ledger = ledgerOfProof(family, ...findings);
  const verdict = decideVerdict(ledger);
  if (verdict === "holds-within-bounds") return { verdict: "proved" };
  if (verdict === "violated") return { verdict };
  if (verdict === "budget-exceeded") return { verdict: "unknown" };

  const vacuity = vacuityReasonsOf(ledger);
  return { verdict: "vacuous", ...(vacuity.length > 0 && { vacuity }) };
};

const ANSWERS = {
  proved: "no-run",
  "not-met": "no-run",
  violated: "run",
  met: "run",
  unknown: "open",
} as const;

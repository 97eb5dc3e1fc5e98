/**
 * Enters an induction in a ledger. Its claim is open until each of these techniques is confirmed:
 * - `opaqueRounds`: JavaScript agrees with the interpreter at concrete rounds;
 * - `foldedCertificates`: no rule forges a certificate in any round;
 * - `sampledSizes`: no function of the model was only sampled;
 * - `boundedProof`: runs reach each round of the bounded proof, so that the claim is not vacuous;
 * - `induction`: a simulation with more rounds than that proof finds no violation.
 */
import { type Confirmation, Ledger } from "../../../analyses/check/evidence/ledger.ts";
import {
  obligationOfAllRounds,
  obligationsOfProof,
} from "../../../analyses/check/evidence/obligations.ts";
import { decideVerdict } from "../../../analyses/check/evidence/verdict.ts";
import type { AllRoundsResult } from "./all-rounds.ts";

const OF_FOLDING = ["opaqueRounds", "foldedCertificates"] as const;

const passes = (ledger: Ledger, result: AllRoundsResult, others: readonly Confirmation[]) =>
  result.status === "proved" &&
  decideVerdict(ledger.confirm(...result.confirmations, ...others)) === "holds-within-bounds";

/** Whether an induction proves an invariant for any number of rounds, given further confirmations. */
export const provesAllRounds = (
  name: string,
  result: AllRoundsResult,
  confirmations: readonly Confirmation[],
): boolean => {
  const ledger = Ledger.open([obligationOfAllRounds(name)]).record(
    ["induction", ...OF_FOLDING, "sampledSizes", "boundedProof"],
    () => ({ answer: "no-run" }),
  );
  return passes(ledger, result, confirmations);
};

/** Whether an induction can replace the solver's proof of the requested rounds, before its review. */
export const provesRequestedRounds = (name: string, result: AllRoundsResult): boolean => {
  const ledger = Ledger.open(obligationsOfProof(name, "always")).record(OF_FOLDING, () => ({
    answer: "no-run",
  }));
  return passes(ledger, result, []);
};

/** Simulates a model under both meanings of a certificate's size, if a run depends on that meaning. */
import type { SizeMeaning } from "../../../models/language/merged-votes.ts";
import { AmbiguousSize } from "../../model/byzantine/certificate-size.ts";
import { isModelError } from "../../model/stuck.ts";
import type { SimulateReport } from "../../results/simulate-report.ts";

type Simulate = (impliedSize?: SizeMeaning) => Promise<SimulateReport>;

/** @throws AmbiguousSize if the two meanings give different verdicts. */
export const simulateWithEitherSize = (simulate: Simulate): Promise<SimulateReport> =>
  simulate().catch((error: unknown) => {
    if (!(error instanceof AmbiguousSize)) throw error;
    return compareMeanings(simulate, error);
  });

const compareMeanings = async (
  simulate: Simulate,
  { rule }: AmbiguousSize,
): Promise<SimulateReport> => {
  const conflict = (signers: string, distinct: string): AmbiguousSize =>
    new AmbiguousSize({ rule }, { signers, distinct });

  const signers = await simulate("signers").catch(async (error: unknown) => {
    if (!isModelError(error)) throw error;
    const other = await simulate("distinct").catch(() => null);
    if (other !== null && other.stopped === null)
      throw conflict(`${error.rule} is invalid`, verdictText(other));
    // The report shows the run of the latest simulation, so fail with signers once more.
    return simulate("signers");
  });
  if (signers.verdict === "budget-exceeded") return signers;

  const distinct = await simulate("distinct").catch((error: unknown) => {
    if (!isModelError(error)) throw error;
    throw conflict(verdictText(signers), `${error.rule} is invalid`);
  });
  if (distinct.verdict === "budget-exceeded")
    return signers.verdict === "violated" ? signers : distinct;
  if (distinct.verdict !== signers.verdict) throw conflict(verdictText(signers), distinct.verdict);
  return { ...signers, seconds: distinct.seconds };
};

const verdictText = ({ verdict }: SimulateReport): string => `the verdict is ${verdict}`;

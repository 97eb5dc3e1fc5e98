/**
 * Checks that no rule forges a certificate in any round, since guards take a certificate as
 * evidence. It suffices to check the exact rounds, since the decision round ranges over all rounds.
 */
import { equal } from "../../../../../models/language/protocol.ts";
import type { Confirmation } from "../../../../analyses/check/evidence/ledger.ts";
import { cached } from "../../../../base/collections.ts";
import { structFields } from "../../../../model/schema/shape.ts";
import type { Formula } from "../../../solver/formula.ts";
import type { Solver } from "../../../solver/solver.ts";
import { createImplicationTest } from "../../flows/extraction/implied-thresholds.ts";
import { OutsideFragment } from "../../fragment.ts";
import type { FoldedAutomaton, FoldedLocation } from "../folded-automaton.ts";

/** @throws OutsideFragment */
export const refuseLateForgeries = async (
  { family, alphabet, edges, votesIn, hasDistinct }: FoldedAutomaton,
  sizes: Formula,
  solver: Solver,
): Promise<Confirmation> => {
  const heldIn = cached(({ party, state }: FoldedLocation) => {
    const fields = structFields(alphabet.stateShapeOf(party.role)).filter(
      ({ name }) => name in state,
    );
    return alphabet.certificatesIn({ kind: "struct", fields }, state);
  });

  const implies = createImplicationTest(family, sizes, solver);
  for (const { from, step } of edges)
    for (const { statement, needed, counts } of step.shown) {
      if (
        from &&
        heldIn(from).some((held) => held.statement === statement && equal(held.needed, needed))
      )
        continue;
      const met = counts
        .filter((count) => {
          const votes = votesIn(from, count);
          return statement
            ? votes.every(({ value }) => value.statement === statement)
            : hasDistinct("nodes", votes);
        })
        .map(({ threshold }) => threshold);
      if (met.some((threshold) => equal(threshold, needed))) continue;
      if (!(await implies(met, needed)))
        throw new OutsideFragment(step.part, "it may forge a certificate in a later round");
    }
  return { technique: "foldedCertificates", answer: "no-run" };
};

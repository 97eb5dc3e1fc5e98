/**
 * Guards against bugs in the prover. The explicit-state search checks the model at a few small
 * sizes, inside and just outside the resilience condition. Every violation that it finds must also
 * be possible according to the solver.
 */
import type { Confirmation } from "../../analyses/check/evidence/ledger.ts";
import { distinctBy, range } from "../../base/collections.ts";
import type { FaultSize } from "../../results/prove-report.ts";
import type { CheckReport } from "../../results/report.ts";
import { and, type Formula, gt, not } from "../solver/formula.ts";
import { smallestFaultySize, smallestSizeAt, faultSizeText } from "./sizes.ts";
import { isSize } from "./encoding/terms.ts";
import { Family } from "./family.ts";
import type { Prover } from "./prover.ts";

/**
 * The most nodes for an explicit-state search at a size that violates the resilience condition,
 * such as n > 3t. The limit keeps this cross-check of the prover quick.
 */
const MAX_NODES_OUTSIDE = 4;

/** A search that agrees with the solver. */
export interface SmallSearch {
  readonly size: FaultSize;
  /** Whether the size satisfies the condition of the proof. */
  readonly isInside: boolean;
  readonly report: CheckReport;
}

/**
 * Compares the solver with the explicit-state search at up to three small sizes. Only its confirmation
 * lets a proof count.
 * @throws Error if the search finds a violation that the solver excludes: a bug in Strategos.
 */
export const crossCheck = async (
  prover: Prover,
  condition: Formula,
): Promise<{ readonly searches: readonly SmallSearch[]; readonly confirmation: Confirmation }> => {
  const { domain, faults } = prover.family;
  const outside = and(domain, not(condition));
  const inside = smallestFaultySize(condition);
  const smallSizes = range(MAX_NODES_OUTSIDE).map((fewer) =>
    prover.family.withCrashes(
      {
        n: MAX_NODES_OUTSIDE - fewer,
        t: 1,
        f: Number(faults !== "none"),
      },
      1,
    ),
  );
  const justOutside = smallSizes.find(
    (size) => size.n <= (inside?.n ?? Infinity) && Family.satisfies(size, outside),
  );
  const faultFree = smallestSizeAt(0, and(condition, gt("n", 2)));
  const sizes = [faultFree, justOutside ?? null, inside].filter((size) => size !== null);

  const searches: SmallSearch[] = [];
  for (const size of distinctBy(sizes, faultSizeText)) {
    const report = await compareAt(prover, size);
    if (report !== null) searches.push({ size, isInside: size !== justOutside, report });
  }
  return { searches, confirmation: { technique: "proof", answer: "no-run" } };
};

const compareAt = async (prover: Prover, size: FaultSize): Promise<CheckReport | null> => {
  const goals = prover.violationGoals;
  // With only witnesses there is nothing to compare, but the search still finds the warnings.
  const searched = goals.length > 0 ? goals : prover.witnesses;
  if (searched.length === 0) return null;

  const report = await prover.checker.search(size, {
    properties: searched.map(({ name }) => name),
    goOn: true,
    anyLies: true,
    // Skip verifying the state-space reductions. Only the violations that this search finds are
    // compared with the solver. An unsound reduction can hide a violation but cannot invent one,
    // since `check` replays each.
    verifyReductions: "never",
  });
  if (report === null || report.states === 0) return null;
  // This violation needs a default of the scenario turned off, and the solver has no such runs.
  if (report.counterexample?.relaxed !== undefined) return null;

  for (const goal of goals) {
    const isViolated = report.properties.some(
      ({ name, status }) => name === goal.name && status === "violated",
    );
    const hasInduction =
      prover.inductions.get(goal.name)?.status === "proved" &&
      Family.satisfies(size, prover.inductionTools!.scope);
    if (
      isViolated &&
      (hasInduction ||
        (await prover.findCandidateSize([goal], isSize(size), faultSizeText(size))) === null)
    )
      throw new Error(
        `at ${faultSizeText(size)}, the search violates ${goal.name}, which the solver excludes`,
      );
  }
  return report;
};

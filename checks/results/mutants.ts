/** Which results of the option `mutate` need the user's attention. */
import { listed } from "../base/text.ts";
import type { MutantReport, MutationReport } from "./mutation-report.ts";
import type { RefusedCaveat } from "./caveats.ts";

/** The words with which a comment in a model accepts the mutants of its code. */
export const ACCEPTANCE = "accepted mutant";

/** Lists the mutants with an outcome that no comment in the source accepts. */
export const unacceptedMutants = (
  { mutants }: MutationReport,
  outcome: "unnoticed" | "undecided",
): readonly MutantReport[] =>
  mutants.filter((mutant) => mutant.outcome === outcome && mutant.accepted === undefined);

export const placesText = (mutants: readonly MutantReport[]): string =>
  listed([...new Set(mutants.map(({ source }) => source))]);

/** Returns what the option `strict` refuses: mutants that no property notices, or that were not decided. */
export const refusalsOfMutation = (mutation: MutationReport): readonly RefusedCaveat[] => {
  const accept = `or write "// ${ACCEPTANCE}: REASON" above the line`;
  const unnoticed = unacceptedMutants(mutation, "unnoticed");
  const undecided = unacceptedMutants(mutation, "undecided");
  return [
    unnoticed.length > 0 && {
      kind: "unnoticed-mutant",
      text: `lines whose slips no property notices (${placesText(unnoticed)})`,
      remedy: `add a property that notices each mutant, ${accept}`,
    },
    undecided.length > 0 && {
      kind: "undecided-mutant",
      text: `mutants without a verdict (${placesText(undecided)})`,
      remedy: `allow more states, bound their runs with limits, choose a smaller scenario, ${accept}`,
    },
    mutation.skipped !== undefined && {
      kind: "undecided-mutant",
      text: `mutants that were not checked (${mutation.skipped})`,
      remedy: "remove that cause, or leave out mutate",
    },
  ].filter((refusal) => refusal !== false);
};

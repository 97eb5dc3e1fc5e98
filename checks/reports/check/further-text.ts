/** Words the trials beyond the bounds of a pass, for the ending of its report. */
import type { FurtherTrial } from "../../analyses/check/diagnosis/further.ts";
import { groupedBy } from "../../base/collections.ts";
import { listed, nonEmptyTexts } from "../../base/text.ts";
import type { Ending, NextStep } from "../render/ending.ts";
import { changeStep, type ParameterLine } from "./diagnosis-text.ts";

/**
 * A violation is a warning only beyond an artificial bound. Correct designs fail too if they get
 * more faults than they are meant to tolerate.
 */
export const furtherParts = (
  trials: readonly FurtherTrial[],
  scenario: string,
  lineOf: ParameterLine,
): Required<Pick<Ending, "details" | "warnings" | "next">> => {
  const violated = trials.filter(({ outcome }) => outcome === "violated");
  const artificial = violated.filter(({ isArtificial }) => isArtificial);
  const holding = trials.filter(({ outcome }) => outcome === "holds");
  const unknown = trials.filter(({ outcome }) => outcome === "unknown");
  const findings = nonEmptyTexts([
    ...violationTexts(violated.filter(({ isArtificial }) => !isArtificial)),
    holding.length > 0 && `it also holds with ${changesText(holding)}`,
    unknown.length > 0 && `no result with ${changesText(unknown)}`,
  ]);

  const first = artificial[0] ?? violated[0];
  return {
    details:
      findings.length === 0 || unknown.length === trials.length
        ? []
        : [`Short trials of one change each: ${findings.join("; ")}.`],
    warnings: violationTexts(artificial).map((text) => `${text}, one step beyond these bounds`),
    next: first && stepToViolation(first, scenario, lineOf),
  };
};

const changesText = (trials: readonly FurtherTrial[]): string =>
  listed(
    trials.map(({ change }) => change),
    "or",
  );

const violationTexts = (trials: readonly FurtherTrial[]): readonly string[] =>
  [...groupedBy(trials, ({ property }) => property)].map(
    ([property, group]) => `${property} is violated with ${changesText(group)}`,
  );

const stepToViolation = (
  trial: FurtherTrial,
  scenario: string,
  lineOf: ParameterLine,
): NextStep => {
  const condition = trial.isArtificial ? "" : `if the design must work with ${trial.change}, `;
  return changeStep(`${condition}look at that counterexample`, trial, scenario, lineOf);
};

/** Words a violated property for the ending of any report that shows a counterexample. */
import { counted, listed, nonEmptyTexts } from "../../base/text.ts";
import { isWitnessKind } from "../../model/kinds.ts";
import type { FaultyStep } from "../../results/faulty-step-report.ts";
import type { Counterexample } from "../../results/report.ts";
import type { Ending } from "../render/ending.ts";
import { lengthUnit, liesText } from "../render/numbers.ts";
import { faultyStepText } from "../trace/faulty-step-text.ts";
import { relaxedTexts } from "../trace/relaxed-text.ts";
import { violationDetails } from "../trace/violation-details.ts";

export const violationEnding = (
  subject: string,
  property: string,
  trace: Counterexample | null,
  inRounds: boolean,
  faultyStep?: FaultyStep,
): Ending => ({
  subject,
  result: `${property} is violated${trace === null ? "" : ` ${whenText(trace, inRounds)}`}`,
  details:
    trace === null
      ? []
      : [
          ...outOfReachTexts(trace),
          ...violationDetails(trace),
          ...(faultyStep ? [faultyStepText(faultyStep, trace)] : []),
          ...relaxedTexts(trace),
        ],
});

/** A witness is normally good news, so its violation needs a reason. */
export const outOfReachTexts = ({ why }: Counterexample): readonly string[] =>
  why !== null && isWitnessKind(why.kind)
    ? ["This run meets the witness, although the scenario lists it in outOfReach."]
    : [];

const whenText = ({ length, faults, lies, loop }: Counterexample, inRounds: boolean): string => {
  const steps = counted(length, lengthUnit(inRounds));
  const causes = nonEmptyTexts([
    faults > 0 && counted(faults, "fault"),
    lies > 0 && liesText(lies),
  ]);
  const causeText = causes.length === 0 ? "" : `, with ${listed(causes)}`;
  if (loop === undefined) return `after ${steps}${causeText}`;
  return `by a run that ${inRounds || loop === length ? "stops for good" : "loops forever"} (${steps}${causeText})`;
};

/** Words the ending of the report of `witness`. */
import { counted } from "../../base/text.ts";
import type { WitnessReport } from "../../results/report.ts";
import { type Ending, extendEnding } from "../render/ending.ts";
import { lengthUnit } from "../render/numbers.ts";
import { caveatPhrases } from "./caveats.ts";
import type { ReportContext } from "./report-context.ts";
import { stopRemedy, stopText } from "./stop-text.ts";
import { scopeParts, subjectOfCheck } from "./titles.ts";

export const witnessEnding = (report: WitnessReport, context: ReportContext): Ending => {
  const { property, witness, states } = report;
  const subject = subjectOfCheck(report, context);
  const assumed = caveatPhrases(report);

  switch (report.status) {
    case "met":
      return {
        subject,
        result: `the property ${property} is met after ${counted(witness?.length ?? 0, lengthUnit(context.inRounds))}`,
        details: [
          witness?.minimal ? "No shorter witness exists." : "The witness may not be the shortest.",
        ],
        assumed,
        next: context.next,
      };
    case "not-met":
      return extendEnding(
        {
          subject,
          result: `no run within these bounds meets the property ${property} (${counted(states, "state")})`,
          assumed,
          next: {
            text: "raise the limits or sizes of the scenario, or correct the rules that should lead there",
          },
        },
        scopeParts(report, context),
      );
    case "unknown":
      // Only a sample ends without a limit and without an answer.
      if (report.stopped === null)
        return {
          subject,
          result: `no random schedule has met the property ${property}`,
          next: { text: "give the scenario more runs or steps" },
        };
      return {
        subject,
        result: `stopped by ${stopText(report, context.limits)} before a witness of ${property} was found`,
        next: { text: stopRemedy(report) },
      };
  }
};

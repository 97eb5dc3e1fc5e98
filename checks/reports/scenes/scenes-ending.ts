/** Words the ending of `scenes`: whether any decision rule tolerates the traitors. */
import type { LimitOptions } from "../../results/check-options.ts";
import type { ScenesReport } from "../../results/scenes-report.ts";
import type { Ending } from "../render/ending.ts";
import { pageOfScenes } from "./scenes-page.ts";

const NEXT_STEPS: Readonly<Record<ScenesReport["outcome"], string>> = {
  chain: "try more --nodes or fewer --traitors; --out DIR draws the scenes",
  "no-chain": "try fewer --nodes or more --traitors, to see where agreement becomes impossible",
  vacuous: "try more --nodes or fewer --traitors",
  "budget-exceeded": "try fewer --nodes or --traitors, or raise a limit that you have set",
};

const ANY_RULE = "The proof does not depend on the rule that the model has, only on its messages.";

export const scenesEnding = (report: ScenesReport, limits: LimitOptions): Ending => {
  const { headline, sentences, impossibility, bounds } = pageOfScenes(report, limits, "");
  const { model, outcome, cases, notChecked = [], assumptions = [] } = report;
  const hasAnswer = outcome === "chain" || outcome === "no-chain";
  // If the report lists scenes or cases, `sentences` is their legend, which the body prints.
  const reasons = impossibility === null ? sentences : [ANY_RULE];

  return {
    kind: "survey",
    subject: cases === null ? model : "whatever the traitors do",
    result: headline,
    details: cases === null ? reasons : [],
    ...(hasAnswer && {
      bounds,
      notCovered: [
        "other sizes",
        ...(impossibility === null ? [] : ["other messages, such as signed ones"]),
        ...(cases ? notChecked : []),
      ],
    }),
    ...(cases !== null && { assumed: assumptions }),
    next: { text: NEXT_STEPS[outcome] },
  };
};

/** Renders the trace of `replay --path` for a terminal. */
import type { Followed } from "../../analyses/simulate/follow.ts";
import { parametersText } from "../check/bounds-text.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { sanitize, paint, wrapped } from "../render/terminal.ts";
import { traceText } from "../trace/counterexample-text.ts";

interface PathTextOptions {
  readonly inRounds: boolean;
  /** Network, faults and limits of the scenario. */
  readonly bounds: readonly string[];
  /** Why a search gave up. */
  readonly gaveUp?: string;
}

export const pathText = (
  { model, scenario, bug, parameters, outcome, property, trace, notChecked = [] }: Followed,
  { inRounds, bounds, gaveUp }: PathTextOptions,
): string => {
  const given = parametersText(parameters);
  const variant = bug === null ? "" : `, with the bug ${bug}`;
  const name = property ?? "";
  const words = {
    violates: { title: "counterexample", end: paint("bad", `violates ${sanitize(name)}`) },
    meets: { title: "witness", end: paint("good", `meets ${sanitize(name)}`) },
    holds: { title: "trace", end: `violates nothing${gaveUp ? " that was checked" : ""}` },
  }[outcome];
  const unchecked = notChecked.join(", ") + (gaveUp ? `: ${gaveUp}` : "");
  const parts = [
    [
      `${paint("strong", sanitize(model))}, scenario ${sanitize(scenario + variant)}`,
      wrapped("bounds  ", sanitize([...given, ...bounds].join("; "))),
    ],
    traceText(sanitizeReport(trace), words, inRounds),
    ...(notChecked.length > 0 ? [[wrapped("not checked  ", sanitize(unchecked))]] : []),
  ];
  return `${parts.map((lines) => lines.join("\n")).join("\n\n")}\n`;
};

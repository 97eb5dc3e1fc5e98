/** Renders the reports that consist of one trace: of `witness`, and of `replay --path`. */
import { match } from "ts-pattern";
import type { Followed } from "../../analyses/simulate/follow.ts";
import { counted, grouped } from "../../base/text.ts";
import type { LimitOptions } from "../../results/report.ts";
import type { WitnessReport } from "../../results/witness-report.ts";
import { secondsText } from "../render/numbers.ts";
import { paint, sanitize, sanitizeDeep, sanitizeReport, wrapped } from "../render/terminal.ts";
import { traceText } from "../trace/counterexample-text.ts";
import { parametersText } from "./bounds-text.ts";
import { assumingText, caveatNotes } from "./caveats.ts";
import { stopText } from "./stop-text.ts";

/** Rendering options, and context that the witness report does not contain. */
interface WitnessTextOptions {
  readonly inRounds: boolean;
  /** Network, faults and limits of the scenario. */
  readonly bounds: readonly string[];
  /** Limits that were set for the search. */
  readonly limits: LimitOptions;
  /** Command lines that reproduce the witness. */
  readonly again: readonly string[];
}

export const witnessText = (
  found: WitnessReport,
  { inRounds, bounds, limits, again }: WitnessTextOptions,
): string => {
  const { model, scenario, bug, property, states, depth, seconds } = sanitizeDeep({
    ...found,
    witness: null,
    parameters: {},
  });
  const given = parametersText(found.parameters).map(sanitize);
  const variant = bug === null ? "" : `, with the bug ${bug}`;
  const witness = found.witness && sanitizeReport(found.witness);
  const counts = `${grouped(states)} states, depth ${depth}, ${secondsText(seconds)}`;
  const words = { title: "witness", end: paint("good", `meets ${property}`) };
  const parts = [
    [
      `${paint("strong", model)}, scenario ${scenario}${variant}`,
      wrapped("bounds  ", [...given, ...bounds.map(sanitize)].join("; ")),
    ],
    [
      ...resultOf(found, inRounds, limits),
      ...caveatNotes(found).map((text) => wrapped("  note: ", sanitize(text), 4)),
    ],
    [wrapped("explored  ", counts)],
    ...(witness === null ? [] : [traceText(witness, words, inRounds)]),
    ...(witness === null
      ? []
      : [["to see it again:", ...again.map((line) => `  ${sanitize(line)}`)]]),
  ];
  return `${parts.map((lines) => lines.join("\n")).join("\n\n")}\n`;
};

const resultOf = (
  found: WitnessReport,
  inRounds: boolean,
  limits: LimitOptions,
): readonly string[] => {
  const property = sanitize(found.property);
  const assuming = sanitize(assumingText(found));
  const unit = inRounds ? "message" : "action";
  return match(found.status)
    .with("met", () => [
      paint("good", `met: ${property}${assuming}`),
      wrapped("  ", `After ${counted(found.witness?.length ?? 0, unit)}; no shorter trace exists.`),
    ])
    .with("not-met", () => [
      paint("doubtful", `not met: ${property}${assuming}`),
      "  Every reachable state within these bounds was visited, and none is a witness.",
    ])
    .with("unknown", () => [
      paint("doubtful", `unknown: ${property}`),
      wrapped("  ", `Stopped by ${stopText(found, limits)} before a witness was found.`),
    ])
    .exhaustive();
};

// Renders the trace of `replay --path` for a terminal.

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

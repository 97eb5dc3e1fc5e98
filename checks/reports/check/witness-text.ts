/** Renders the report of `witness` for a terminal. */
import { match } from "ts-pattern";
import { counted, grouped } from "../../base/text.ts";
import type { LimitOptions } from "../../results/report.ts";
import type { WitnessReport } from "../../results/witness-report.ts";
import { secondsText } from "../render/numbers.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { sanitize, sanitizeDeep, paint, wrapped } from "../render/terminal.ts";
import { traceText } from "../trace/counterexample-text.ts";
import { parametersText } from "./bounds-text.ts";
import { assumingText, caveatNotes } from "./caveats.ts";
import { stopText } from "./limits.ts";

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

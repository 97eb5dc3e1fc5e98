/** Renders a counterexample for a protocol page, with the commands that reproduce it. */
import { counted } from "../../../checks/base/text.ts";
import { block, collapsedSection, nameCode } from "../../../checks/reports/render/markdown.ts";
import { liesText } from "../../../checks/reports/render/numbers.ts";
import {
  plainTraceText,
  type TraceCaptions,
} from "../../../checks/reports/trace/counterexample-text.ts";
import type { CheckReport, Counterexample } from "../../../checks/results/report.ts";
import { withoutLines } from "../without-lines.ts";
import type { Protocol } from "./protocol.ts";

/**
 * Returns a counterexample and its commands as Markdown paragraphs.
 * @param choices options of the `check` that found it, such as `--bug NAME`.
 */
export const counterexampleText = (
  { model, commands }: Protocol,
  { counterexample, property }: CheckReport,
  choices: readonly string[],
): readonly string[] => {
  if (counterexample === null) return [];
  const inRounds = model.vocabulary.synchronous === true;
  const words = { title: "counterexample", end: `violates ${property ?? "nothing"}` };
  const story = traceBlock(counterexample, words, inRounds);
  const lines = [
    commands.of("check", model.name, ...choices),
    ...commands.again(counterexample, choices),
  ];
  const { lies, length } = counterexample;
  const cost = `${lies === 0 ? "" : `${liesText(lies)}, `}${amountText(length, inRounds)}`;
  const summary = `Counterexample: ${cost}`;
  return [collapsedSection(summary, story).join("\n"), block("sh", lines.join("\n")).join("\n")];
};

/** Renders a trace as `check` prints it, but without line numbers, in a code block. */
export const traceBlock = (
  trace: Counterexample,
  captions: TraceCaptions,
  inRounds: boolean,
): readonly string[] =>
  block("text", plainTraceText(withoutLines(trace), captions, inRounds, { verbose: false }));

/** Formats the verdict of a violated scenario: ``violates `atomicity` after 5 steps``. */
export const violationText = (
  { property, counterexample }: CheckReport,
  inRounds: boolean,
): string => {
  const violates = `violates ${nameCode(property ?? "nothing")}`;
  return counterexample === null ? violates : `${violates} ${lengthText(counterexample, inRounds)}`;
};

/** Formats the length of a counterexample: `after 5 steps`, `with 1 lie, after 2 messages`. */
export const lengthText = ({ length, lies }: Counterexample, inRounds: boolean): string =>
  `${lies === 0 ? "" : `with ${liesText(lies)}, `}after ${amountText(length, inRounds)}`;

/**
 * Formats a trace length: in steps, or for synchronous rounds in messages read by loyal nodes.
 */
export const amountText = (length: number, inRounds: boolean): string =>
  counted(length, inRounds ? "message" : "step");

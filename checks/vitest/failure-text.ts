/**
 * The failure message of a matcher: expected and actual result, bounds, trace, and the command line
 * to reproduce it.
 */
import { match } from "ts-pattern";
import { faultOf } from "../reports/text/problem-text.ts";
import { boundsOf, parametersText } from "../reports/text/bounds-text.ts";
import { tracesText, traceText } from "../reports/trace/counterexample-text.ts";
import { statesText } from "../reports/text/figures.ts";
import { HEAP } from "../reports/text/limits.ts";
import { counted, grouped } from "../base/counted.ts";
import { harmlessReport } from "../reports/text/harmless-report.ts";
import { harmless, wrapped } from "../reports/text/terminal.ts";
import { againText } from "./again.ts";
import type { Answer } from "./answer.ts";
import { caveatNotes } from "../reports/text/caveats.ts";

export const failureText = (answer: Answer, isNot: boolean): string => {
  const { model, asked, isSo } = answer;
  const found = isSo === null ? unsettledText(answer) : answer.found;
  const headline = harmless(`expected ${model.name} ${isNot ? "not " : ""}to ${asked}: ${found}`);
  const again = againText(answer);
  const parts = [
    [headline],
    circumstancesOf(answer),
    traceOf(answer),
    again === null ? [] : ["to see it again:", `  ${harmless(again)}`],
  ];
  const filled = parts.filter((lines) => lines.length > 0).map((lines) => lines.join("\n"));
  return filled.join("\n\n");
};

const circumstancesOf = ({ model, options, report }: Answer): readonly string[] => {
  const { scenario, bug, parameters, states, method, generated, depth, verdict } = report;
  const given = parametersText(parameters);
  const variant = bug === null ? "" : `, with the bug ${bug}`;
  const bounds = [...given, ...boundsOf(model, scenario, report.fallbacks)].join("; ");
  const figures = `${statesText(states, method)}, ${grouped(generated)} generated, depth ${depth}`;
  // `check` reports a witness that is reached as `violated`, which would confuse here.
  const verdictRow = options.seek === undefined ? [["verdict   ", verdict] as const] : [];
  const rows = [
    ...verdictRow,
    ["scenario  ", `${scenario}${variant}`] as const,
    ["bounds    ", bounds] as const,
    ["explored  ", figures] as const,
    ...caveatNotes(report).map((note) => ["note      ", note] as const),
    ...report.warnings.map((text) => ["warning   ", text] as const),
  ];
  return rows.map(([label, text]) => wrapped(label, harmless(text)));
};

const traceOf = ({ model, options, report }: Answer): readonly string[] => {
  const shown = harmlessReport(report);
  const inRounds = model.vocabulary.synchronous === true;
  if (options.seek === undefined) return tracesText(shown, inRounds)[0] ?? [];
  if (shown.counterexample === null) return [];
  const words = { title: "witness", end: `meets ${harmless(options.seek)}` };
  return traceText(shown.counterexample, words, inRounds);
};

/** Explains a result that is unknown or vacuous. */
const unsettledText = (answer: Answer): string => {
  const { report } = answer;
  return match(report.verdict)
    .with("budget-exceeded", () => `unknown, since ${stopText(answer)}`)
    .with("vacuous", () => `too little happens for an answer to count: ${vacuityText(answer)}`)
    .with("invalid-model", () => `the model is invalid: ${problemText(answer)}`)
    .with("violated", () => `${answer.found}, and whether fewer would do was not found out`)
    .with("holds-within-bounds", () => answer.found)
    .exhaustive();
};

const stopText = ({ options, report }: Answer): string => {
  const { stopped, states, method, depth } = report;
  const limit = match(stopped)
    .with("states", () => `maxStates (${options.maxStates})`)
    .with("depth", () => `maxDepth (${options.maxDepth})`)
    .with("time", () => `timeout (${options.timeout} s)`)
    .with("strategies", () => `maxStrategies (${options.maxStrategies})`)
    .with("heap", () => HEAP)
    .with("memory", () => "memory")
    .with("interrupt", () => "its signal")
    .with(null, () => "a limit")
    .exhaustive();
  const covered = `${statesText(states, method)}, ${counted(depth, "level")}`;
  return `${limit} ended the search (${covered})`;
};

const vacuityText = ({ report }: Answer): string => report.vacuity.join("; ");

const problemText = ({ report }: Answer): string =>
  report.problem === null ? "for no reason that is known" : faultOf(report.problem);

/**
 * The failure message of a matcher: expected and actual result, bounds, trace, and the command line
 * to reproduce it.
 */
import { match } from "ts-pattern";
import { faultOf } from "../reports/text/problem-text.ts";
import { boundsOf, parametersText } from "../reports/text/bounds-text.ts";
import { tracesText, traceText } from "../reports/trace/counterexample-text.ts";
import { statesText } from "../reports/text/figures.ts";
import { HEAP, limitWords } from "../reports/text/limits.ts";
import { counted, grouped } from "../base/counted.ts";
import { harmlessReport } from "../reports/text/harmless-report.ts";
import { harmless, wrapped } from "../reports/text/terminal.ts";
import { commandLine } from "../base/command-line.ts";
import { fileOf } from "../base/host/model-file.ts";
import { choiceWords } from "../reports/text/command-lines.ts";
import type { CheckReport } from "../results/report.ts";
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

/**
 * Explains why a check was inconclusive: a limit, vacuity, an invalid model, or no minimal trace.
 */
const unsettledText = (answer: Answer): string => {
  const { report } = answer;
  return match(report.verdict)
    .with("budget-exceeded", () => `unknown, since ${stopText(answer)}`)
    .with("vacuous", () => `the check is vacuous: ${vacuityText(answer)}`)
    .with("invalid-model", () => `the model is invalid: ${problemText(answer)}`)
    .with("violated", () => `${answer.found}, but a shorter counterexample may exist`)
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
    .with("interrupt", () => "the abort signal")
    .with(null, () => "a limit")
    .exhaustive();
  const covered = `${statesText(states, method)}, ${counted(depth, "level")}`;
  return `${limit} ended the search (${covered})`;
};

const vacuityText = ({ report }: Answer): string => report.vacuity.join("; ");

const problemText = ({ report }: Answer): string =>
  report.problem === null ? "unknown reason" : faultOf(report.problem);

/**
 * Builds the command line that reproduces a matcher's result. Returns null if the model's file is
 * unknown, or a parameter cannot be passed as an argument.
 */
const againText = ({ model, options, report }: Answer): string | null => {
  const file = fileOf(model);
  const assigned = Object.keys(options.parameters ?? {}).map(
    (name) => [name, textOf(report, name)] as const,
  );
  const param = assigned.flatMap(([name, text]) => (text === null ? [] : [[name, text] as const]));
  if (file === null || param.length < assigned.length) return null;
  const { scenario, bug, properties, seek } = options;
  const chosen = {
    param,
    ...(scenario !== undefined && { scenario }),
    ...(bug !== undefined && { bug }),
  };
  // Without a counterexample, the result depends on the search limits, so include them.
  const limits = report.counterexample === null ? limitWords(options) : [];
  const path = report.counterexample?.path ?? null;
  if (seek !== undefined) return commandLine("witness", file, seek, ...choiceWords(chosen, limits));
  const judged = { ...chosen, ...(properties !== undefined && { property: properties }) };
  if (path !== null) return commandLine("replay", file, "--path", path, ...choiceWords(judged));
  const method = options.method === undefined ? [] : ["--method", options.method];
  return commandLine("check", file, ...choiceWords(judged, [...method, ...limits]));
};

const textOf = ({ parameters }: CheckReport, name: string): string | null => {
  const value = parameters[name];
  return value === undefined || (typeof value === "object" && value !== null)
    ? null
    : String(value);
};

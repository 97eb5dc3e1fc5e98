/** Reporter that prints a job summary for GitHub Actions, in Markdown. */
import { labelOf } from "../../analyses/suite/model-checks.ts";
import { grouped, sanitize } from "../../base/text.ts";
import { longestWithin } from "../../model/schema/truncate.ts";
import type { CheckResult } from "../../results/check-all-report.ts";
import { qualifiersOf } from "../check/caveats.ts";
import { block, cellCode, code, escapeMarkdown, markdownTable } from "../render/markdown.ts";
import { memoryText, secondsText, statesText } from "../render/numbers.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { paragraphs } from "../render/terminal.ts";
import { documentReporter, type Reporter, type RerunCommand } from "./reporter.ts";
import { gridOfResults } from "./results-grid.ts";
import {
  assumedOfCode,
  CACHED,
  counterexampleLines,
  failureReasonsOf,
  hasFailed,
  isInterrupted,
  isRefused,
  noteTexts,
  notRunText,
  tallyText,
  warningTexts,
} from "./wording.ts";

/** GitHub drops job summaries above 1 MiB. This limit leaves a margin for other output. */
const MAX_BYTES = 1_000_000;
const LEFT_OUT = "left out, since GitHub drops a summary above 1 MiB.";

type Block = readonly string[];

export const markdownReporter = (again: RerunCommand, verbose = false): Reporter =>
  documentReporter((run) => {
    const models = Map.groupBy(run.results.map(sanitizeReport), ({ model }) => model);
    const head = [`## ${tallyText(run)}`];
    const nightly = (run.nightly ?? []).map((check) => sanitize(again(check)));
    const skipped =
      nightly.length === 0 ? [] : [["Skipped nightly checks:"], block("sh", nightly.join("\n"))];
    const failures = run.results
      .filter(hasFailed)
      .map((result) => failureOf(sanitizeReport(result), sanitize(again(result)), verbose));
    const tables = [...models].flatMap(([model, results]) => modelBlocks(model, results));

    const blocksWith = (traceCount: number): readonly Block[] => [
      head,
      (run.notRun ?? []).map((entry) => `- not run: ${code(sanitize(notRunText(entry)))}`),
      ...failures.flatMap(({ whole, short }, index) => (index < traceCount ? whole : short)),
      warningTexts(run).map((text) => `- warning: ${code(text)}`),
      [...noteTexts(run), ...assumedOfCode(run)].map((text) => `- note: ${code(text)}`),
      ...tables,
      ...skipped,
    ];

    // If the summary is too large, omit counterexamples first, and then truncate the end.
    const text = longestWithin(failures.length, fitsSummary, (count) => textOf(blocksWith(count)));
    if (fitsSummary(text)) return text;
    const blocks = blocksWith(0);
    return longestWithin(blocks.length, fitsSummary, (count) =>
      textOf([...blocks.slice(0, count), [`The rest is ${LEFT_OUT} \`--format json\` has all.`]]),
    );
  });

const fitsSummary = (text: string): boolean => Buffer.byteLength(text) <= MAX_BYTES;

const textOf = (blocks: readonly Block[]): string => `${paragraphs(blocks)}\n`;

/**
 * Renders a failed check in two versions: `whole` includes the counterexample, and `short` has only
 * a note that the counterexample was omitted.
 */
const failureOf = (result: CheckResult, again: string, verbose: boolean) => {
  const traceLines = counterexampleLines(result, verbose);
  const around = (...shown: readonly Block[]): readonly Block[] => [
    [
      `### ${isRefused(result) ? "Refused" : "Not as expected"}: ${code(`${result.model} ${labelOf(result)}`)}`,
    ],
    failureReasonsOf(result).map((reason) => `- ${code(reason)}`),
    ...(traceLines.length === 0 ? [] : shown),
    block("sh", again),
  ];
  const summary = "<details><summary>The counterexample</summary>";
  return {
    whole: around([summary], block("text", traceLines.join("\n")), ["</details>"]),
    short: around([`The counterexample is ${LEFT_OUT}`]),
  };
};

const HEADS = ["check", "verdict", "states", "length", "time", "memory", "as expected"];

const modelBlocks = (model: string, results: readonly CheckResult[]): readonly Block[] => [
  [`### ${code(model)}`],
  markdownTable(HEADS, results.map(rowOf), (column) => column >= 2 && column <= 5),
  gridOfResults(results),
];

const rowOf = (result: CheckResult): readonly string[] => {
  const { verdict, property, method, states, counterexample, seconds, memory, ok } = result;
  return [
    cellCode(labelOf(result)),
    (property === null ? verdict : `${verdict}: ${cellCode(property)}`) +
      escapeMarkdown(qualifiersOf(result)),
    method === "search" ? grouped(states) : statesText(states, method),
    counterexample === null ? "" : grouped(counterexample.length),
    result.cached ? CACHED : secondsText(seconds),
    memory === undefined || result.cached ? "" : memoryText(memory),
    isInterrupted(result) ? "interrupted" : ok ? "yes" : "**no**",
  ];
};

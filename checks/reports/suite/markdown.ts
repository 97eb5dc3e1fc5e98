/** Reporter that prints a job summary for GitHub Actions, in Markdown. */
import { labelOf } from "../../analyses/suite/names.ts";
import { grouped } from "../../base/text.ts";
import { groupedBy } from "../../base/values.ts";
import { longestWithin } from "../../model/schema/truncate.ts";
import { type CheckResult } from "../../results/check-all-report.ts";
import { qualifiersOf } from "../check/caveats.ts";
import { cellCode, block, code, escaped } from "../render/markdown.ts";
import { memoryText, secondsText, statesText } from "../render/numbers.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { sanitize } from "../render/terminal.ts";
import { gridOfResults } from "./grid-of-results.ts";
import { documentReporter, type RerunCommand, type Reporter } from "./reporter.ts";
import {
  CACHED,
  failureReasonsOf,
  hasFailed,
  isInterrupted,
  counterexampleLines,
  summaryOf,
  warningsOf,
} from "./wording.ts";

/** GitHub drops job summaries above 1 MiB, and other steps may write to the same one. */
const MAX_BYTES = 1_000_000;
const LEFT_OUT = "left out, since GitHub drops a summary above 1 MiB.";

type Block = readonly string[];

export const markdownReporter = (again: RerunCommand): Reporter =>
  documentReporter((run) => {
    const models = groupedBy(run.results.map(sanitizeReport), ({ model }) => model);
    const head = [`## ${summaryOf(run)}`];
    const nightly = (run.nightly ?? []).map((check) => sanitize(again(check)));
    const left =
      nightly.length === 0 ? [] : [["Skipped nightly checks:"], block("sh", nightly.join("\n"))];
    const failures = run.results
      .filter(hasFailed)
      .map((result) => failureOf(sanitizeReport(result), sanitize(again(result))));
    const tables = [...models].flatMap(([model, results]) => modelBlocks(model, results));
    const blocksWith = (pictures: number): readonly Block[] => [
      head,
      ...failures.flatMap(({ description, picture, command }, at) => [
        ...description,
        ...(at < pictures || picture.length === 0
          ? picture
          : [[`The counterexample is ${LEFT_OUT}`]]),
        command,
      ]),
      warningsOf(run).map((text) => `- warning: ${code(text)}`),
      ...tables,
      ...left,
    ];
    const text = longestWithin(failures.length, isShort, (count) => textOf(blocksWith(count)));
    if (isShort(text)) return text;
    const blocks = blocksWith(0);
    return longestWithin(blocks.length, isShort, (count) =>
      textOf([...blocks.slice(0, count), [`The rest is ${LEFT_OUT} \`--reporter json\` has all.`]]),
    );
  });

const isShort = (text: string): boolean => Buffer.byteLength(text) <= MAX_BYTES;

const textOf = (blocks: readonly Block[]): string => {
  const filled = blocks.filter((lines) => lines.length > 0);
  return `${filled.map((lines) => lines.join("\n")).join("\n\n")}\n`;
};

interface Failure {
  readonly description: readonly Block[];
  /** The rendered counterexample; empty if there is none. */
  readonly picture: readonly Block[];
  readonly command: Block;
}

const failureOf = (result: CheckResult, again: string): Failure => {
  const picture = counterexampleLines(result);
  return {
    description: [
      [`### Not as expected: ${code(`${result.model} ${labelOf(result)}`)}`],
      failureReasonsOf(result).map((fault) => `- ${code(fault)}`),
    ],
    picture:
      picture.length === 0
        ? []
        : [
            ["<details><summary>The counterexample</summary>"],
            block("text", picture.join("\n")),
            ["</details>"],
          ],
    command: block("sh", again),
  };
};

const modelBlocks = (
  model: string,
  results: readonly CheckResult[],
): readonly (readonly string[])[] => [
  [`### ${code(model)}`],
  [
    "| check | verdict | states | length | time | memory | as expected |",
    "| --- | --- | ---: | ---: | ---: | ---: | --- |",
    ...results.map(rowOf),
  ],
  gridOfResults(results),
];

const rowOf = (result: CheckResult): string => {
  const { verdict, property, method, states, counterexample, seconds, memory, ok } = result;
  const cells = [
    cellCode(labelOf(result)),
    (property === null ? verdict : `${verdict}: ${cellCode(property)}`) +
      escaped(qualifiersOf(result)),
    method === "search" ? grouped(states) : statesText(states, method),
    counterexample === null ? "" : grouped(counterexample.length),
    result.cached ? CACHED : secondsText(seconds),
    memory === undefined || result.cached ? "" : memoryText(memory),
    isInterrupted(result) ? "interrupted" : ok ? "yes" : "**no**",
  ];
  return `| ${cells.join(" | ")} |`;
};

/**
 * Renders a `scenes` report for a terminal: the indistinguishable runs, the conditions on a
 * decision rule, and the proof that no rule meets them.
 */
import { type LimitOptions } from "../../results/report.ts";
import type { Scene, ScenesReport } from "../../results/scenes-report.ts";
import { liesText } from "../render/numbers.ts";
import { paint, wrapped } from "../render/terminal.ts";
import { casesShown } from "./cases-text.ts";
import { sanitizeScenes } from "./sanitize-scenes.ts";
import { scenesShown } from "./scene-columns.ts";
import {
  resultOf,
  argumentOf,
  boundsOf,
  conclusionOf,
  NOT_MINIMAL,
  conditionsOf,
  searchStatistics,
  subjectOf,
  lieText,
} from "./scenes-sentences.ts";

export const scenesText = (reported: ScenesReport, limits: LimitOptions): string => {
  const report = sanitizeScenes(reported);
  const head = [
    `${paint("strong", report.model)}: ${subjectOf(report)}`,
    wrapped("bounds     ", boundsOf(report).join("; ")),
    ...searchStatistics(report).map((line, at) => wrapped(at === 0 ? EXPLORED : BELOW, line)),
  ];
  return `${head.join("\n")}\n\n${resultText(report, limits)}\n`;
};

/** Renders the result of `scenes` without header and run time, so that it is deterministic. */
export const scenesResultText = (reported: ScenesReport): string =>
  resultText(sanitizeScenes(reported), {});

const resultText = (report: ScenesReport, limits: LimitOptions): string => {
  const { chain, cases } = report;
  const { tone, headline, meaning } = resultOf(report, limits);
  const parts = [
    [paint(tone, headline), wrapped("  ", meaning)],
    ...(chain === null
      ? []
      : [
          scenesShown(report, chain),
          liesOf(report, chain),
          conditionLines(report),
          reasonOf(report, chain),
          [wrapped("", conclusionOf(report))],
        ]),
    ...(cases === null ? [] : casesShown(report, cases)),
  ];
  return parts.map((lines) => lines.join("\n")).join("\n\n");
};

const EXPLORED = "explored   ";
const BELOW = " ".repeat(EXPLORED.length);

const liesOf = ({ minimal }: ScenesReport, chain: readonly Scene[]): readonly string[] => {
  const lines = chain.flatMap(({ lies, told }, at) => [
    `  scene ${at + 1}: ${liesText(lies)}`,
    ...told.map((one) => wrapped("    ", lieText(one), 6)),
  ]);
  return [
    `${paint("strong", "lies of the traitors")}${minimal ? "" : `; ${NOT_MINIMAL}`}`,
    ...lines,
  ];
};

const conditionLines = (report: ScenesReport): readonly string[] => [
  paint("strong", "conditions on a decision rule"),
  ...conditionsOf(report).map(({ name, text }) => wrapped(`  ${name}  `, text)),
];

const reasonOf = (report: ScenesReport, chain: readonly Scene[]): readonly string[] => [
  paint("strong", "why no rule meets them"),
  ...argumentOf(report, chain).map(({ sentence }, at) =>
    wrapped(`  ${String(at + 1).padStart(2)}  `, sentence),
  ),
];

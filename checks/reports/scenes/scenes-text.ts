/**
 * Renders a `scenes` report for a terminal: the indistinguishable runs, the conditions on a
 * decision rule, and the proof that no rule meets them.
 */
import type { Scene, ScenesReport } from "../../results/scenes-report.ts";
import { liesText } from "../text/figures.ts";
import { casesShown } from "./cases-text.ts";
import { harmlessScenes } from "./harmless-scenes.ts";
import { scenesShown } from "./scene-columns.ts";
import {
  answerOf,
  argumentOf,
  boundsOf,
  conclusionOf,
  DOUBT,
  dutiesOf,
  searchFigures,
  subjectOf,
  lieText,
} from "./scenes-sentences.ts";
import { type AskedLimits } from "../../results/report.ts";
import { paint, wrapped } from "../text/terminal.ts";

export const scenesText = (reported: ScenesReport, limits: AskedLimits): string => {
  const report = harmlessScenes(reported);
  const head = [
    `${paint("strong", report.model)}: ${subjectOf(report)}`,
    wrapped("bounds     ", boundsOf(report).join("; ")),
    ...searchFigures(report).map((line, at) => wrapped(at === 0 ? LOOKED : BELOW, line)),
  ];
  return `${head.join("\n")}\n\n${answerText(report, limits)}\n`;
};

/** Renders the result of `scenes` without header and run time, so that it is deterministic. */
export const scenesAnswer = (reported: ScenesReport): string =>
  answerText(harmlessScenes(reported), {});

const answerText = (report: ScenesReport, limits: AskedLimits): string => {
  const { chain, cases } = report;
  const { tone, headline, meaning } = answerOf(report, limits);
  const parts = [
    [paint(tone, headline), wrapped("  ", meaning)],
    ...(chain === null
      ? []
      : [
          scenesShown(report, chain),
          liesOf(report, chain),
          duties(report),
          reasonOf(report, chain),
          [wrapped("", conclusionOf(report))],
        ]),
    ...(cases === null ? [] : casesShown(report, cases)),
  ];
  return parts.map((lines) => lines.join("\n")).join("\n\n");
};

const LOOKED = "explored   ";
const BELOW = " ".repeat(LOOKED.length);

const liesOf = ({ minimal }: ScenesReport, chain: readonly Scene[]): readonly string[] => {
  const lines = chain.flatMap(({ lies, told }, at) => [
    `  scene ${at + 1}: ${liesText(lies)}`,
    ...told.map((one) => wrapped("    ", lieText(one), 6)),
  ]);
  return [`${paint("strong", "lies of the traitors")}${minimal ? "" : `; ${DOUBT}`}`, ...lines];
};

const duties = (report: ScenesReport): readonly string[] => [
  paint("strong", "conditions on a decision rule"),
  ...dutiesOf(report).map(({ name, text }) => wrapped(`  ${name}  `, text)),
];

const reasonOf = (report: ScenesReport, chain: readonly Scene[]): readonly string[] => [
  paint("strong", "why no rule meets them"),
  ...argumentOf(report, chain).map(({ sentence }, at) =>
    wrapped(`  ${String(at + 1).padStart(2)}  `, sentence),
  ),
];

/**
 * Renders a `scenes` report for a terminal: the indistinguishable runs, the conditions on a
 * decision rule, and the proof that no rule meets them.
 */
import type { LimitOptions } from "../../results/report.ts";
import type { Case, Scene, ScenesReport } from "../../results/scenes-report.ts";
import { liesText } from "../render/numbers.ts";
import type { CasesView } from "../render/page-document.ts";
import { headLines } from "../render/summary-text.ts";
import { aligned, lengthOf, paint, paragraphs, widthMax, wrapped } from "../render/terminal.ts";
import { casesViews } from "./cases-sentences.ts";
import { scenesShown } from "./scene-columns.ts";
import {
  conditionsOf,
  impossibilityText,
  lieText,
  NOT_MINIMAL,
  proofSteps,
  resultOf,
  sanitizeScenes,
  scenesBounds,
  scenesSubject,
  searchStatistics,
} from "./scenes-sentences.ts";

export const scenesText = (reported: ScenesReport, limits: LimitOptions): string => {
  const report = sanitizeScenes(reported);
  const head = headLines(
    {
      title: report.model,
      subtitle: `: ${scenesSubject(report)}`,
      bounds: scenesBounds(report),
      setting: searchStatistics(report).map((line, at) => [at === 0 ? "explored" : "", line]),
    },
    { labelWidth: 11 },
  );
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
          [wrapped("", impossibilityText(report))],
        ]),
    ...(cases === null ? [] : casesShown(report, cases)),
  ];
  return paragraphs(parts);
};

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
  ...proofSteps(report, chain).map(({ sentence }, at) =>
    wrapped(`  ${String(at + 1).padStart(2)}  `, sentence),
  ),
];

// Renders the case analysis of all traitor behaviours for a terminal, as tables of votes.

/**
 * Returns one paragraph (a list of lines) for each group of runs with the same traitors and
 * commander's order.
 */
const casesShown = (report: ScenesReport, cases: readonly Case[]): readonly (readonly string[])[] =>
  casesViews(report, cases).map((view) => [
    wrapped("", paint("strong", view.title), 2),
    ...(view.why === null ? [] : [wrapped("  ", view.why)]),
    ...(tableOf(view) ?? listOf(view)),
  ]);

const NONE = "-";

/**
 * Renders the loyal nodes' votes in a group of runs as a table; null if it is wider than the
 * terminal.
 */
const tableOf = ({ senders, cases }: CasesView): readonly string[] | null => {
  const rows = [
    ["  votes from", ...senders, "decides"],
    ...cases.flatMap(({ rows: tallies }) =>
      tallies.map(({ node, votes, decides }) => [
        `    ${node}`,
        ...votes.map((vote) =>
          vote === null || vote === decides ? (vote ?? NONE) : paint("strong", vote),
        ),
        decides,
      ]),
    ),
  ];
  const [head = "", ...lines] = aligned(rows);
  if ([head, ...lines].some((line) => lengthOf(line) > widthMax)) return null;
  return [
    paint("faint", head),
    ...cases.flatMap(({ title, rows: tallies }) => [
      `  ${title}`,
      ...lines.splice(0, tallies.length),
    ]),
  ];
};

const listOf = ({ senders, cases }: CasesView): readonly string[] =>
  cases.flatMap(({ title, rows }) => [
    `  ${title}`,
    ...rows.map(({ node, votes, decides }) => {
      const counted = votes.flatMap((vote, at) => (vote === null ? [] : `${senders[at]}: ${vote}`));
      return wrapped("    ", `${node} counts ${counted.join(", ")}, and decides ${decides}`, 6);
    }),
  ]);

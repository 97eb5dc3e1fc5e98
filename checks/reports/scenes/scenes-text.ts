/**
 * Renders a `scenes` report for a terminal: the indistinguishable runs, the conditions on a
 * decision rule, and the proof that no rule meets them.
 */
import type { ScenesReport } from "../../results/scenes-report.ts";
import { headLines, verdictLines } from "../render/summary-text.ts";
import { filledRows } from "../render/summary.ts";
import {
  alignColumns,
  visibleLength,
  paint,
  paragraphs,
  REPORT_WIDTH,
  wrapText,
} from "../render/terminal.ts";
import type { CasesView, ScenesPage } from "./page-data.ts";
import { sceneColumnLines } from "./scene-columns.ts";
import { pageOfScenes, scenesSubject } from "./scenes-page.ts";

export const scenesText = (report: ScenesReport, verbose = false): string => {
  const page = pageOfScenes(report, {}, "");
  const [statistics, ...definitions] = page.looked;
  const setting = filledRows([["explored", verbose && (statistics ?? null)]]);
  const subtitle = `: ${scenesSubject(report)}`;
  const head = { title: report.model, subtitle, bounds: page.bounds, setting };

  const hasEvidence = report.chain !== null || report.cases !== null;
  const legend = [...definitions, ...(hasEvidence ? page.sentences : [])];
  const parts = [headLines(head), legend.map((text) => wrapText("", text)), ...evidenceParts(page)];
  return `${paragraphs(parts)}\n`;
};

/** Renders the result of `scenes` for the manual: the verdict first, and no header or run time. */
export const scenesResultText = (report: ScenesReport): string => {
  const page = pageOfScenes(report, {}, "");
  const conclusion = page.impossibility === null ? [] : [wrapText("", page.impossibility)];
  return paragraphs([verdictLines(page), ...evidenceParts(page), conclusion]);
};

type Parts = readonly (readonly string[])[];

const evidenceParts = (page: ScenesPage): Parts => [
  ...(page.impossibility === null ? [] : proofParts(page)),
  ...page.cases.map((view) => [
    wrapText("", paint("strong", view.title), 2),
    ...(view.why === null ? [] : [wrapText("  ", view.why)]),
    ...(tableOf(view) ?? listOf(view)),
  ]),
];

const proofParts = ({ chain, doubt, duties, argument }: ScenesPage): Parts => [
  sceneColumnLines(chain),
  [
    `${paint("strong", "lies of the traitors")}${doubt === null ? "" : `; ${doubt}`}`,
    ...chain.flatMap(({ lieCount, lies }, index) => [
      `  scene ${index + 1}: ${lieCount}`,
      ...lies.map((lie) => wrapText("    ", lie, 6)),
    ]),
  ],
  [
    paint("strong", "conditions on a decision rule"),
    ...duties.map(({ name, text }) => wrapText(`  ${name}  `, text)),
  ],
  [
    paint("strong", "why no rule meets them"),
    ...argument.map(({ sentence }, index) =>
      wrapText(`  ${String(index + 1).padStart(2)}  `, sentence),
    ),
  ],
];

const NO_VOTE = "-";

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
          vote === null || vote === decides ? (vote ?? NO_VOTE) : paint("strong", vote),
        ),
        decides,
      ]),
    ),
  ];

  const [head = "", ...lines] = alignColumns(rows);
  if ([head, ...lines].some((line) => visibleLength(line) > REPORT_WIDTH)) return null;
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
      const counted = votes.flatMap((vote, index) =>
        vote === null ? [] : `${senders[index]}: ${vote}`,
      );
      return wrapText("    ", `${node} counts ${counted.join(", ")}, and decides ${decides}`, 6);
    }),
  ]);

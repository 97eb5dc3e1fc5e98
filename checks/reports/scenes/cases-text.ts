/** Renders the case analysis of all traitor behaviours for a terminal, as tables of votes. */
import type { Case, ScenesReport } from "../../results/scenes-report.ts";
import type { CasesView } from "../render/page-document.ts";
import { aligned, lengthOf, paint, widthMax, wrapped } from "../render/terminal.ts";
import { casesViews } from "./cases-sentences.ts";

/**
 * Returns one paragraph (a list of lines) for each group of runs with the same traitors and
 * commander's order.
 */
export const casesShown = (
  report: ScenesReport,
  cases: readonly Case[],
): readonly (readonly string[])[] =>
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

/** Sentences and tables of all that traitors can do, shared by terminal and page. */
import { counted } from "../../base/counted.ts";
import { groupedBy } from "../../base/grouped.ts";
import type { Case, ScenesReport } from "../../results/scenes-report.ts";
import type { CaseView, CasesView } from "../page/document.ts";
import { titlesOf, valueText } from "./scenes-sentences.ts";

/** Cases with the same traitors and the same order are shown in one table. */
export const casesViews = (report: ScenesReport, cases: readonly Case[]): readonly CasesView[] => {
  const numbers = new Map(cases.map((one, at) => [one, at + 1]));
  const groups = groupedBy(cases, ({ traitors, order }) => JSON.stringify([traitors, order]));
  return [...groups.values()].map((group) => {
    const [{ order, traitors }] = group as readonly [Case, ...Case[]];
    const senders = sendersIn(report, group);
    return {
      title: titlesOf(report, { order, traitors }).join("; "),
      why: order === null ? whyAlike(group) : whyObeyed(group, order),
      senders,
      cases: group.map((one) => caseView(one, numbers.get(one)!, senders)),
    };
  });
};

/** All nodes whose votes are counted: first those that give orders. */
const sendersIn = (
  { givers, readers }: ScenesReport,
  cases: readonly Case[],
): readonly string[] => {
  const ballots = cases.flatMap(({ votes }) => Object.values(votes));
  const senders = new Set(ballots.flatMap(({ counts }) => Object.keys(counts)));
  return [...new Set([...givers, ...readers, ...senders])].filter((node) => senders.has(node));
};

const caseView = ({ runs, votes }: Case, number: number, senders: readonly string[]): CaseView => ({
  title: `case ${number}: ${counted(runs, "run")}`,
  rows: Object.entries(votes).map(([node, { counts, decides }]) => ({
    node,
    votes: senders.map((sender) => (sender in counts ? valueText(counts[sender]!) : null)),
    decides: valueText(decides),
  })),
});

/** The votes of each loyal node in each case, as texts, and its decision. */
const ballotsIn = (cases: readonly Case[]) =>
  cases.map(({ votes }) =>
    Object.values(votes).map(({ counts, decides }) => ({
      votes: Object.values(counts).map(valueText),
      decides: valueText(decides),
    })),
  );

/** Null if votes for the order are not always the most, or if it is not always obeyed. */
const whyObeyed = (cases: readonly Case[], order: string): string | null => {
  const ballots = ballotsIn(cases).flat();
  const [all = 0, ...others] = new Set(ballots.map(({ votes }) => votes.length));
  const least = Math.min(
    ...ballots.map(({ votes }) => votes.filter((vote) => vote === order).length),
  );
  if (others.length > 0 || 2 * least <= all) return null;
  if (ballots.some(({ decides }) => decides !== order)) return null;
  const [{ traitors }] = cases as readonly [Case, ...Case[]];
  return least === all
    ? `Every vote that a loyal node counts is for ${order}.`
    : `${whateverSaid(traitors)}, each loyal node counts at least ${least} of ${all} votes for ` +
        `${order}: a majority.`;
};

/** Null if loyal nodes do not always count as many votes for each order, and decide the same. */
const whyAlike = (cases: readonly Case[]): string | null => {
  const all = ballotsIn(cases);
  const areAlike = all.every((ballots) => {
    const texts = ballots.map(({ votes, decides }) => JSON.stringify([votes.toSorted(), decides]));
    return new Set(texts).size === 1;
  });
  const [{ traitors }] = cases as readonly [Case, ...Case[]];
  const isOneVote = all.flat().every(({ votes }) => votes.length === 1);
  if (areAlike && isOneVote)
    return `${whateverSaid(traitors)}, all loyal nodes know the same in the end, and decide alike.`;
  return areAlike
    ? `${whateverSaid(traitors)}, loyal nodes count equally many votes for each order, and ` +
        "decide alike."
    : null;
};

const whateverSaid = (traitors: readonly string[]): string =>
  `Whatever ${traitors.join(" and ")} ${traitors.length === 1 ? "says" : "say"}`;

/**
 * Builds the case analysis that shows why a Byzantine agreement protocol works: for each way in
 * which the traitors can behave, the votes that each loyal node counts and what it decides. A case
 * is a class of runs that are equal up to symmetry.
 */
import { counted } from "../../base/text.ts";
import { print } from "../../model/schema/print.ts";
import type { Json } from "../../results/report.ts";
import type { Case, Scene, ScenesReport } from "../../results/scenes-report.ts";
import type { CasesView, CaseView } from "./page-data.ts";

/**
 * Builds the tables that show why a Byzantine agreement protocol works. There is one table per
 * situation, such as "order attack; traitor lieutenant2". For each way in which the traitors can
 * behave, it lists the votes that the loyal nodes count and their decisions.
 */
export const casesViews = (report: ScenesReport, cases: readonly Case[]): readonly CasesView[] => {
  const numbers = new Map(cases.map((runCase, index) => [runCase, index + 1]));
  const groups = Map.groupBy(cases, ({ traitors, order }) => JSON.stringify([traitors, order]));
  return [...groups.values()].map((group) => {
    const { order, traitors } = group[0]!;
    const senders = sendersIn(report, group);
    return {
      title: sceneTitles(report, { order, traitors }).join("; "),
      why: order === null ? whyAgreed(group) : whyObeyed(group, order),
      senders,
      cases: group.map((runCase) => caseView(runCase, numbers.get(runCase)!, senders)),
    };
  });
};

export const runsOfCases = (cases: readonly Case[]): number =>
  cases.reduce((sum, { runs }) => sum + runs, 0);

/**
 * Returns the columns of a table of votes: each node from which some loyal node counts a vote in
 * any of the cases. Commanders come first.
 */
const sendersIn = (
  { givers, readers }: ScenesReport,
  cases: readonly Case[],
): readonly string[] => {
  const tallies = cases.flatMap(({ votes }) => Object.values(votes));
  const senders = new Set(tallies.flatMap(({ counts }) => Object.keys(counts)));
  return [...new Set([...givers, ...readers, ...senders])].filter((node) => senders.has(node));
};

const caseView = ({ runs, votes }: Case, number: number, senders: readonly string[]): CaseView => ({
  title: `case ${number}: ${counted(runs, "run")}`,
  rows: Object.entries(votes).map(([node, { counts, decides }]) => ({
    node,
    votes: senders.map((sender) => (sender in counts ? bareValueText(counts[sender]!) : null)),
    decides: bareValueText(decides),
  })),
});

/**
 * Returns, for each traitor behaviour, the votes that every loyal node uses and its decision, as
 * strings.
 */
const talliesIn = (cases: readonly Case[]) =>
  cases.map(({ votes }) =>
    Object.values(votes).map(({ counts, decides }) => ({
      votes: Object.values(counts).map(bareValueText),
      decides: bareValueText(decides),
    })),
  );

/**
 * Returns a sentence which explains that loyal nodes obey a loyal commander because its order has a
 * majority of their votes. Returns null unless the order has a majority, and is obeyed, however the
 * traitors behave. Each of `cases` is one such behaviour, up to symmetry.
 */
const whyObeyed = (cases: readonly Case[], order: string): string | null => {
  const tallies = talliesIn(cases).flat();
  const [voteCount = 0, ...others] = new Set(tallies.map(({ votes }) => votes.length));
  const minVotes = Math.min(
    ...tallies.map(({ votes }) => votes.filter((vote) => vote === order).length),
  );
  if (others.length > 0 || 2 * minVotes <= voteCount) return null;
  if (tallies.some(({ decides }) => decides !== order)) return null;

  return minVotes === voteCount
    ? `Every vote that a loyal node counts is for ${order}.`
    : `${whateverSaid(cases[0]!)}, each loyal node counts at least ${minVotes} of ${voteCount} votes for ` +
        `${order}: a majority.`;
};

/**
 * Explains why loyal nodes agree under a traitorous commander. Returns null unless they always have
 * the same vote counts and the same decision.
 */
const whyAgreed = (cases: readonly Case[]): string | null => {
  const talliesByCase = talliesIn(cases);
  const areEqual = talliesByCase.every((tallies) => {
    const texts = tallies.map(({ votes, decides }) => JSON.stringify([votes.toSorted(), decides]));
    return new Set(texts).size === 1;
  });
  if (!areEqual) return null;

  const how = talliesByCase.flat().every(({ votes }) => votes.length === 1)
    ? "end with the same information, and agree"
    : "reach the same tally of votes, and therefore agree";
  return `${whateverSaid(cases[0]!)}, all loyal nodes ${how}.`;
};

const whateverSaid = ({ traitors }: Case): string =>
  `Whatever ${traitors.join(" and ")} ${traitors.length === 1 ? "says" : "say"}`;

/**
 * Returns the heading lines of a Byzantine agreement run: `loyal commander, order attack`, `traitor
 * lieutenant2`.
 */
export const sceneTitles = (
  { givers }: ScenesReport,
  { traitors, order }: Pick<Scene, "traitors" | "order">,
): readonly string[] => {
  const loyal = givers.filter((node) => !traitors.includes(node));
  const ordered = order === null ? "no order" : `order ${order}`;
  const who = traitors.length === 1 ? "traitor" : "traitors";
  return [
    // Show what the commanders ordered ("attack" or "retreat") only if they are all loyal, since
    // only then must the lieutenants obey.
    ...(loyal.length < givers.length ? [] : [`loyal ${loyal.join(" and ")}, ${ordered}`]),
    traitors.length === 0 ? "no traitors" : `${who} ${traitors.join(", ")}`,
  ];
};

/**
 * Formats a value, but returns a string as it is, without quotes. The string may be text that the
 * model has already formatted for display.
 */
export const bareValueText = (value: Json): string =>
  typeof value === "string" ? value : print(value);

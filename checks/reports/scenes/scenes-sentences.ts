/**
 * Text of a `scenes` report, shared by terminal and HTML: either a proof, by indistinguishable
 * runs, that no decision rule achieves Byzantine agreement, or the finding that some rule does.
 */
import { match } from "ts-pattern";
import { MAX_SEARCHED_STRATEGIES } from "../../analyses/check/plan.ts";
import { counted, grouped } from "../../base/text.ts";
import { isRecord } from "../../base/values.ts";
import { print } from "../../model/schema/print.ts";
import type { Json, LimitOptions } from "../../results/report.ts";
import type {
  Case,
  ReportedLie,
  Scene,
  ScenesReport,
  VoteTally,
} from "../../results/scenes-report.ts";
import { confinementText, parametersText, strategiesText } from "../check/bounds-text.ts";
import { stopText } from "../check/stop-text.ts";
import { secondsText } from "../render/numbers.ts";
import type { ArgumentStep, DecisionCondition, ScenesResult } from "../render/page-document.ts";
import { sanitize, sanitizeReport } from "../render/terminal.ts";
import { messageText, truthText } from "../trace/message-text.ts";

export const scenesSubject = ({ cases }: ScenesReport): string =>
  cases === null ? "runs (scenes) that nodes cannot distinguish" : "all traitor behaviours";

export const NOT_MINIMAL = "the number of lies may not be minimal";

export const scenesBounds = ({ parameters, adversary }: ScenesReport): readonly string[] => [
  ...parametersText(parameters),
  "synchronous rounds",
  ...confinementText(adversary?.roles?.map(({ role }) => role) ?? null),
];

/**
 * Returns the search statistics, and a sentence that defines what they count; empty if the search
 * did not start.
 */
export const searchStatistics = (report: ScenesReport): readonly string[] => {
  const { scenes, views, states, cut, seconds, cases } = report;
  if (states === 0) return [];
  const beyond = cut === 0 ? "" : `, ${grouped(cut)} pruned by the scenario's state constraint`;
  const effort = `${counted(states, "state")}${beyond}, ${secondsText(seconds)}`;
  if (cases !== null)
    return [`${counted(runsIn(cases), "run")} that end differently, in ${effort}`];
  const counts = `${counted(scenes, "run outcome")} (scenes) and ${counted(views, "local view")}`;
  return [
    `${counts}, in ${effort}`,
    "a scene is the outcome of a run; a view is all messages that one loyal node has read in it",
  ];
};

export const resultOf = (report: ScenesReport, limits: LimitOptions): ScenesResult =>
  match(report.outcome)
    .with("chain", () => ({
      tone: "bad" as const,
      headline: `no decision rule works: a chain of ${report.chain?.length ?? 0} scenes`,
      meaning: "Adjacent scenes are indistinguishable to one loyal node.",
    }))
    .with("no-chain", () => ({ tone: "good" as const, ...noChain(report) }))
    .with("vacuous", () => ({
      tone: "doubtful" as const,
      headline: "vacuous",
      meaning: "Fewer than two loyal nodes remain, so agreement is trivial.",
    }))
    .with("budget-exceeded", () => ({
      tone: "doubtful" as const,
      headline: "budget exceeded",
      meaning: `${stopOf(report, limits)} Whether there is a chain is unknown.`,
    }))
    .exhaustive();

const noChain = (report: ScenesReport): Pick<ScenesResult, "headline" | "meaning"> => {
  const { model, cases, adversary } = report;
  // Traitors choose from a fixed set of forgeable messages; that set is null only if messages are
  // signed.
  const signed =
    adversary?.menu === null
      ? " Messages are signed: a traitor can withhold a loyal node's message, but not alter it."
      : "";
  if (cases === null)
    return { headline: "no chain: some decision rule works", meaning: someRule(report) + signed };
  const all = counted(runsIn(cases), "run");
  return {
    headline: `${model} holds: its ${all} make ${counted(cases.length, "case")}`,
    meaning:
      "Runs that are equal up to a permutation of nodes or of orders are one case. " +
      "A row shows the votes that one loyal node counts, by sender, and what it decides." +
      signed,
  };
};

const runsIn = (cases: readonly Case[]): number => cases.reduce((sum, { runs }) => sum + runs, 0);

const someRule = (report: ScenesReport): string => {
  const { model, verdict, failing, givers, scenes, views, adversary, tooManyCases } = report;
  const names = failing.join(", ");
  const own = match(verdict)
    .with("violated", () => {
      const blame = "its rule is wrong, but the problem is solvable";
      return `though ${model} itself fails here (${names}): ${blame}`;
    })
    .with("vacuous", () => `though ${model} itself is vacuous here (${names} is never met)`)
    .otherwise(() => `and ${model} itself holds`);
  return [
    ...(adversary === null ? ["There are no traitors."] : []),
    `Among ${counted(scenes, "scene")} and ${counted(views, "view")}, no chain of equal views`,
    `leads from one order of a loyal ${givers.join(" and ")} to another.`,
    `So the nodes' views suffice for some decision rule, ${own}.`,
    ...(report.notChecked ? [`Not checked in rounds: ${report.notChecked.join(", ")}.`] : []),
    ...(tooManyCases ? ["There are too many cases to list; try fewer nodes."] : []),
  ].join(" ");
};

const stopOf = (report: ScenesReport, limits: LimitOptions): string => {
  if (report.stopped !== "strategies") return `Stopped by ${stopText(report, limits)}.`;
  const many = strategiesText(report.adversary?.strategies ?? null);
  return `There are ${many} of the traitors, and up to ${grouped(MAX_SEARCHED_STRATEGIES)} are searched.`;
};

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
    // If one commander is a traitor, the orders of the other commanders are not binding.
    ...(loyal.length < givers.length ? [] : [`loyal ${loyal.join(" and ")}, ${ordered}`]),
    traitors.length === 0 ? "no traitors" : `${who} ${traitors.join(", ")}`,
  ];
};

/**
 * Returns the index of the adjacent run in the impossibility proof that this node cannot
 * distinguish from the given run; null if the proof does not use this node there.
 */
export const twinOf = (chain: readonly Scene[], at: number, node: string): number | null => {
  if (chain[at]!.shared === node) return at + 1;
  return chain[at - 1]?.shared === node ? at - 1 : null;
};

/** Renders a node's view (the messages that it has read), line by line. */
export const viewTexts = (view: Json): readonly string[] => {
  if (Array.isArray(view)) return view.length === 0 ? ["nothing"] : view.map(bareValueText);
  if (!isRecord(view)) return [bareValueText(view)];
  return Object.entries(view).map(([name, value]) => `${name}: ${bareValueText(value)}`);
};

/**
 * Renders a value without quotes around strings, since a string may be the model's own rendering of
 * what a node has received.
 */
export const bareValueText = (value: Json): string =>
  typeof value === "string" ? value : print(value);

export const lieText = ({ from, to, message, truth }: ReportedLie): string => {
  const said = message === null ? "nothing" : messageText(message);
  return `${from} tells ${to} ${said}; a loyal node would say ${truthText(truth, message)}`;
};

export const conditionsOf = ({ givers, readers }: ScenesReport): readonly DecisionCondition[] => {
  const what = `${givers.join(" and ")} ${ordersOf(givers)}`;
  return [
    { name: "IC1", text: `the loyal nodes among ${readers.join(", ")} agree` },
    { name: "IC2", text: `if ${isOrAre(givers, "loyal")}, the loyal nodes decide what ${what}` },
  ];
};

const ordersOf = (givers: readonly string[]): string => (givers.length === 1 ? "orders" : "order");

const isOrAre = (nodes: readonly string[], what: string): string =>
  `${nodes.join(" and ")} ${nodes.length === 1 ? "is" : "are"} ${what}`;

/**
 * Returns the sentences that prove Byzantine agreement impossible by a chain of indistinguishable
 * runs, from the commander's order in the first run to the contradiction in the last.
 */
export const proofSteps = (
  { givers }: ScenesReport,
  chain: readonly Scene[],
): readonly ArgumentStep[] => {
  const order = chain[0]?.order ?? "";
  const last = chain.at(-1)?.order ?? "";
  const ordered = (scene: number, what: string): string =>
    `In scene ${scene} ${isOrAre(givers, "loyal")} and ${ordersOf(givers)} ${what}`;
  const steps = chain.slice(0, -1).flatMap(({ shared }, at) => {
    const [here, next, node] = [at + 1, at + 2, shared ?? ""];
    const before = chain[at - 1]?.shared ?? null;
    const must: ArgumentStep =
      before === null
        ? {
            sentence: `${ordered(here, order)}, so ${node} must decide ${order} (IC2).`,
            nodes: [...givers, node],
            decides: { scene: here, node, order },
            scenes: [here],
          }
        : {
            sentence:
              `In scene ${here} ${before} and ${node} are both loyal, ` +
              `so ${node} decides ${order} too (IC1).`,
            nodes: [before, node],
            decides: { scene: here, node, order },
            scenes: [here],
          };
    const indistinguishable: ArgumentStep = {
      sentence:
        `${node} reads the same in scene ${next}, and cannot distinguish it from scene ${here}: ` +
        `it decides ${order} there too.`,
      nodes: [node],
      decides: { scene: next, node, order },
      scenes: [here, next],
    };
    return [must, indistinguishable];
  });
  const node = chain.at(-2)?.shared ?? "";
  const contradiction: ArgumentStep = {
    sentence:
      `${ordered(chain.length, last)}, so ${node} must decide ${last} (IC2). ` +
      "That is a contradiction.",
    nodes: [...givers, node],
    decides: { scene: chain.length, node, order: last },
    scenes: [chain.length],
  };
  return [...steps, contradiction];
};

export const impossibilityText = ({ model }: ScenesReport): string =>
  `No decision rule at all works with these messages: not that of ${model}, nor any other. ` +
  "The proof does not cover other messages, such as signed ones.";

// Escapes control characters in the names of an indistinguishability report. Model values are left
// to the pretty-printer, except for strings that are displayed without it.

export const sanitizeScenes = (report: ScenesReport): ScenesReport => ({
  ...sanitizeReport({ ...report, chain: null, cases: null }),
  chain: report.chain?.map(sanitizeScene) ?? null,
  cases: report.cases?.map(sanitizeCase) ?? null,
});

const sanitizeCase = (one: Case): Case => ({
  ...sanitizeReport({ ...one, votes: {} }),
  votes: Object.fromEntries(
    Object.entries(one.votes).map(([node, { counts, decides }]) => [
      sanitize(node),
      { counts: sanitizeView(counts) as VoteTally["counts"], decides: shallow(decides) },
    ]),
  ),
});

const sanitizeScene = (scene: Scene): Scene => ({
  ...sanitizeReport({ ...scene, views: {} }),
  views: Object.fromEntries(
    Object.entries(scene.views).map(([node, view]) => [sanitize(node), sanitizeView(view)]),
  ),
});

/**
 * Escapes control characters in what a node has received, where strings bypass the pretty-printer:
 * the value itself, its items and its field names.
 */
const sanitizeView = (view: Json): Json => {
  if (typeof view === "string") return sanitize(view);
  if (Array.isArray(view)) return view.map(shallow);
  if (typeof view !== "object" || view === null) return view;
  return Object.fromEntries(
    Object.entries(view).map(([name, value]) => [sanitize(name), shallow(value)]),
  );
};

const shallow = (value: Json): Json => (typeof value === "string" ? sanitize(value) : value);

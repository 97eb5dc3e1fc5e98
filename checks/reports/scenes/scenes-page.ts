/**
 * Builds the texts of a `scenes` report, for the page and the terminal. The report is either a
 * proof, by indistinguishable runs, that no decision rule achieves Byzantine agreement, or the
 * finding that some rule does.
 */
import { match } from "ts-pattern";
import { MAX_SEARCHED_STRATEGIES } from "../../analyses/check/method.ts";
import type { FourthGeneral } from "../../analyses/scenes/fourth-general.ts";
import { counted, grouped } from "../../base/text.ts";
import { isRecord } from "../../base/values.ts";
import type { LimitOptions } from "../../results/check-options.ts";
import type { Json } from "../../results/report.ts";
import type { ReportedLie, Scene, ScenesReport } from "../../results/scenes-report.ts";
import { confinementText, strategiesText } from "../check/adversary-text.ts";
import { parametersText } from "../check/bounds-text.ts";
import { assumingText } from "../check/caveats.ts";
import { stopText } from "../check/stop-text.ts";
import { liesText, secondsText } from "../render/numbers.ts";
import { sanitizeDeep } from "../render/sanitize-report.ts";
import { verdictSummary, type Wording } from "../render/summary.ts";
import { messageText, truthText } from "../trace/message-text.ts";
import { bareValueText, casesViews, runsOfCases, sceneTitles } from "./cases-sentences.ts";
import type { ArgumentStep, DecisionCondition, ScenesPage, SceneView } from "./page-data.ts";
import { fourthView, trianglesOf } from "./scene-pictures.ts";
import { storyOf } from "./story.ts";

/**
 * Builds the data of a `scenes` report, with all texts escaped.
 * @param command the command line that reproduces the report.
 */
export const pageOfScenes = (
  report: ScenesReport,
  limits: LimitOptions,
  command: string,
  fourth: FourthGeneral | null = null,
): ScenesPage => {
  const { model, chain, cases } = report;
  // An impossibility proof (outcome `chain`) is coloured like a violation, since it shows that
  // agreement fails however the nodes decide. The command still exits with success.
  const verdict = report.outcome === "chain" ? "violated" : report.outcome;
  const triangles = trianglesOf(report);
  return sanitizeDeep({
    kind: "scenes",
    title: `${model}: ${triangles === null ? scenesSubject(report) : "why three generals fail"}`,
    bounds: scenesBounds(report),
    ...verdictSummary(verdict, wordingOf(report, limits)),
    story: storyOf(report),
    looked: searchStatistics(report),
    ...(chain === null ? NO_CHAIN : chainOf(report, chain)),
    triangles,
    fourth: triangles && fourth && fourthView(triangles, fourth),
    cases: cases === null ? [] : casesViews(report, cases),
    command,
  });
};

type Chain = Pick<ScenesPage, "chain" | "doubt" | "duties" | "argument" | "impossibility">;

const NO_CHAIN: Chain = { chain: [], doubt: null, duties: [], argument: [], impossibility: null };

const chainOf = (report: ScenesReport, chain: readonly Scene[]): Chain => ({
  chain: chain.map((_, index) => sceneView(report, chain, index)),
  doubt: report.minimal ? null : "the number of lies may not be minimal",
  duties: conditionsOf(report),
  argument: proofSteps(report, chain),
  impossibility:
    `No decision rule at all works with these messages: not that of ${report.model}, nor any other. ` +
    "The proof does not cover other messages, such as signed ones.",
});

const sceneView = (report: ScenesReport, chain: readonly Scene[], index: number): SceneView => {
  const scene = chain[index]!;
  const { traitors, lies, told } = scene;
  return {
    traitors,
    titles: sceneTitles(report, scene),
    givers: report.givers,
    readings: report.readers.map((node) => ({
      node,
      lines: scene.views[node] === undefined ? null : viewTexts(scene.views[node]),
      twin: indistinguishableRun(chain, index, node),
    })),
    lieCount: liesText(lies),
    lies: told.map(lieText),
  };
};

export const scenesSubject = ({ cases }: ScenesReport): string =>
  cases === null ? "runs (scenes) that nodes cannot distinguish" : "all traitor behaviours";

const scenesBounds = ({ parameters, adversary }: ScenesReport): readonly string[] => [
  ...parametersText(parameters),
  "synchronous rounds",
  ...confinementText(adversary?.roles?.map(({ role }) => role) ?? null),
];

/**
 * Returns the search statistics, and a sentence that defines what they count; empty if the search
 * did not start.
 */
const searchStatistics = (report: ScenesReport): readonly string[] => {
  const { scenes, views, states, cut, seconds, cases } = report;
  if (states === 0) return [];

  const pruned = cut === 0 ? "" : `, ${grouped(cut)} left out by the scenario's state constraint`;
  const effort = `${counted(states, "state")}${pruned}, ${secondsText(seconds)}`;
  if (cases !== null)
    return [`${counted(runsOfCases(cases), "run")} that end differently, in ${effort}`];
  const counts = `${counted(scenes, "run outcome")} (scenes) and ${counted(views, "local view")}`;
  return [
    `${counts}, in ${effort}`,
    "a scene is the outcome of a run; a view is all messages that one loyal node has read in it",
  ];
};

const wordingOf = (report: ScenesReport, limits: LimitOptions): Wording => {
  switch (report.outcome) {
    case "chain":
      return [
        `no decision rule works: a chain of ${report.chain?.length ?? 0} scenes`,
        "Adjacent scenes are indistinguishable to one loyal node.",
      ];
    case "no-chain":
      return noChain(report);
    case "vacuous":
      return ["vacuous", "Fewer than two loyal nodes remain, so agreement is trivial."];
    case "budget-exceeded":
      return [
        "stopped at a limit",
        `${stopOf(report, limits)} Whether there is a chain is unknown.`,
      ];
  }
};

const noChain = (report: ScenesReport): Wording => {
  const { model, cases, adversary } = report;
  // `menu` counts the messages that a traitor can forge. It is null only if messages are signed,
  // since the count then depends on the signatures that the traitor has received.
  const signed =
    adversary?.menu === null
      ? " Messages are signed: a traitor can withhold a loyal node's message, but not alter it."
      : "";
  if (cases === null) return ["no chain: some decision rule works", solvableText(report) + signed];

  const all = counted(runsOfCases(cases), "run");
  return [
    `${model} holds: its ${all} make ${counted(cases.length, "case")}`,
    "Runs that differ only in the names of nodes or of orders form one case. " +
      "A row shows the votes that one loyal node counts, by sender, and what it decides." +
      signed,
  ];
};

const solvableText = (report: ScenesReport): string => {
  const {
    model,
    verdict,
    failing,
    vacuity = [],
    givers,
    scenes,
    views,
    adversary,
    tooManyCases,
  } = report;
  const names = failing.join(", ");
  const modelVerdict = match(verdict)
    .with("violated", () => {
      const blame = "its rule is wrong, but the problem is solvable";
      return `though ${model} itself fails here (${names}): ${blame}`;
    })
    .with("vacuous", () => `though ${model} itself is vacuous here (${vacuity.join("; ")})`)
    .with("holds-within-bounds", () => `and ${model} itself holds${assumingText(report)}`)
    .otherwise(() => `though it is unknown whether ${model} itself holds`);
  return [
    ...(adversary === null ? ["There are no traitors."] : []),
    `Among ${counted(scenes, "scene")} and ${counted(views, "view")}, no chain of equal views`,
    `leads from one order of a loyal ${givers.join(" and ")} to another.`,
    `So the nodes' views suffice for some decision rule, ${modelVerdict}.`,
    ...(report.notChecked ? [`Not checked here: ${report.notChecked.join(", ")}.`] : []),
    ...(tooManyCases ? ["There are too many cases to list; try fewer nodes."] : []),
  ].join(" ");
};

const stopOf = (report: ScenesReport, limits: LimitOptions): string => {
  if (report.stopped !== "strategies") return `Stopped by ${stopText(report, limits)}.`;
  const strategies = strategiesText(report.adversary?.strategies ?? null);
  return `There are ${strategies} (ways for the traitors to lie), and up to ${grouped(MAX_SEARCHED_STRATEGIES)} are searched.`;
};

/**
 * An impossibility proof is a chain of runs, in which each run looks the same as the next to one
 * node (its `shared`). Returns the number (from 1) of the previous or next run that `node` cannot
 * distinguish from `chain[index]` in the proof; null if `node` has this part in neither pair.
 */
const indistinguishableRun = (
  chain: readonly Scene[],
  index: number,
  node: string,
): number | null => {
  if (chain[index]!.shared === node) return index + 2;
  return chain[index - 1]?.shared === node ? index : null;
};

/** Renders a node's view (the messages that it has read), line by line. */
const viewTexts = (view: Json): readonly string[] => {
  if (Array.isArray(view)) return view.length === 0 ? ["nothing"] : view.map(bareValueText);
  if (!isRecord(view)) return [bareValueText(view)];
  return Object.entries(view).map(([name, value]) => `${name}: ${bareValueText(value)}`);
};

const lieText = ({ from, to, message, truth }: ReportedLie): string => {
  const content = message === null ? "nothing" : messageText(message);
  return `${from} tells ${to} ${content}; a loyal node would say ${truthText(truth, message)}`;
};

const conditionsOf = ({ givers, readers }: ScenesReport): readonly DecisionCondition[] => {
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
const proofSteps = ({ givers }: ScenesReport, chain: readonly Scene[]): readonly ArgumentStep[] => {
  const order = chain[0]?.order ?? "";
  const obeys = (scene: number, node: string, given: string, end = ""): ArgumentStep => ({
    sentence:
      `In scene ${scene} ${isOrAre(givers, "loyal")} and ${ordersOf(givers)} ${given}, ` +
      `so ${node} must decide ${given} (IC2).${end}`,
    nodes: [...givers, node],
    decides: { scene, node, order: given },
    reason: `to obey the loyal ${givers.join(" and ")}`,
    scenes: [scene],
  });
  const agrees = (scene: number, node: string, other: string): ArgumentStep => ({
    sentence: `In scene ${scene} ${other} and ${node} are both loyal, so ${node} decides ${order} too (IC1).`,
    nodes: [other, node],
    decides: { scene, node, order },
    reason: `to agree with ${other}`,
    scenes: [scene],
  });
  const cannotDistinguish = (scene: number, node: string): ArgumentStep => ({
    sentence:
      `${node} reads the same in scene ${scene + 1}, and cannot distinguish it from scene ${scene}: ` +
      `it decides ${order} there too.`,
    nodes: [node],
    decides: { scene: scene + 1, node, order },
    reason: `it cannot tell this from scene ${scene}`,
    scenes: [scene, scene + 1],
  });

  const nodes = chain.slice(0, -1).map(({ shared }) => shared ?? "");
  return [
    ...nodes.flatMap((node, index) => [
      index === 0 ? obeys(1, node, order) : agrees(index + 1, node, nodes[index - 1]!),
      cannotDistinguish(index + 1, node),
    ]),
    obeys(chain.length, nodes.at(-1) ?? "", chain.at(-1)?.order ?? "", " That is a contradiction."),
  ];
};

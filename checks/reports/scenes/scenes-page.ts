/**
 * Builds the HTML page data for `scenes`: the chain of indistinguishable runs, the conditions on a
 * decision rule, and the impossibility proof.
 */
import type { LimitOptions } from "../../results/report.ts";
import type { Scene, ScenesReport } from "../../results/scenes-report.ts";
import { liesText } from "../render/numbers.ts";
import type { ReadingView, ScenesPage, SceneView } from "../render/page-document.ts";
import { sanitize } from "../render/terminal.ts";
import { casesViews } from "./cases-sentences.ts";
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
  sceneTitles,
  searchStatistics,
  twinOf,
  viewTexts,
} from "./scenes-sentences.ts";

/** @param command the command line that reproduces the report. */
export const pageOfScenes = (
  reported: ScenesReport,
  limits: LimitOptions,
  command: string,
): ScenesPage => {
  const report = sanitizeScenes(reported);
  const { model, chain, cases } = report;
  return {
    kind: "scenes",
    title: `${model}: ${scenesSubject(report)}`,
    bounds: scenesBounds(report),
    ...resultOf(report, limits),
    looked: searchStatistics(report),
    ...(chain === null ? NO_CHAIN : chainOf(report, chain)),
    cases: cases === null ? [] : casesViews(report, cases),
    command: sanitize(command),
  };
};

type Chain = Pick<ScenesPage, "chain" | "doubt" | "duties" | "argument" | "conclusion">;

const NO_CHAIN: Chain = { chain: [], doubt: null, duties: [], argument: [], conclusion: null };

const chainOf = (report: ScenesReport, chain: readonly Scene[]): Chain => ({
  chain: chain.map((_, at) => sceneView(report, chain, at)),
  doubt: report.minimal ? null : NOT_MINIMAL,
  duties: conditionsOf(report),
  argument: proofSteps(report, chain),
  conclusion: impossibilityText(report),
});

const sceneView = (report: ScenesReport, chain: readonly Scene[], at: number): SceneView => {
  const scene = chain[at]!;
  const { traitors, lies, told } = scene;
  return {
    traitors,
    titles: sceneTitles(report, scene),
    givers: report.givers,
    readings: report.readers.map((node) => readingView(chain, at, node)),
    lieCount: liesText(lies),
    lies: told.map(lieText),
  };
};

const readingView = (chain: readonly Scene[], at: number, node: string): ReadingView => {
  const view = chain[at]!.views[node];
  const twin = twinOf(chain, at, node);
  return {
    node,
    lines: view === undefined ? null : viewTexts(view),
    twin: twin === null ? null : twin + 1,
  };
};

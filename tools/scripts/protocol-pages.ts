/** Generates `docs/protocols`: checks each model of the catalogue, and renders the index. */
import { readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { boundsWith } from "../../checks/bounds/bounds.ts";
import type { CheckRunner } from "../../checks/analyses/suite/runner.ts";
import { fileNamed } from "../../checks/base/host/paths.ts";
import { commandLine } from "../../checks/base/text.ts";
import {
  check,
  scenes,
  type BoundsReport,
  type CheckReport,
  type ScenesReport,
} from "../../checks/index.ts";
import { cellCommand } from "../../checks/reports/bounds/cell-command.ts";
import { type Grid, gridOf } from "../../checks/reports/bounds/grid.ts";
import { replayCommands } from "../../checks/reports/render/command-lines.ts";
import { groups } from "../../models/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import { leaderChangesText, statusOf, witnessesOf } from "./leader-changes.ts";
import { indexOf } from "./protocol-page/index-page.ts";
import type { Protocol, ScenarioReports, WitnessRun } from "./protocol-page/protocol.ts";

const ROOT = join(import.meta.dirname, "../..");

export const PAGES: string = join(ROOT, "docs/protocols/");

/** Renders `docs/protocols/README.md`. */
export const indexPage = (protocols: readonly Protocol[]): string =>
  indexOf(byPurpose(protocols), leaderChangesText(protocols));

const byPurpose = (protocols: readonly Protocol[]) =>
  groups.map(({ title, models }) => ({
    title,
    protocols: protocols.filter(({ model }) => models.includes(model)),
  }));

/**
 * Runs all checks that a model's page reports.
 * @param runCheck `check`, or a memoised version of it.
 * @param hasGrids false skips the parameter sweeps, which take as long as everything else together.
 */
export const checkProtocol = async (
  model: Model,
  runCheck: typeof check = check,
  hasGrids = true,
): Promise<Protocol> => {
  const file = relative(ROOT, fileNamed(`${model.name}.ts`, join(ROOT, "models")));
  const scenarios: ScenarioReports[] = [];
  for (const [scenario, { nightly }] of Object.entries(model.scenarios))
    if (!nightly) scenarios.push(await scenarioReportsOf(model, scenario, runCheck));
  const bugs: CheckReport[] = [];
  for (const [bug, { nightly }] of Object.entries(model.bugs))
    if (!nightly) bugs.push(await runCheck(model, { bug }));
  const hasGrid = hasGrids && (model.traitors !== undefined || model.grid !== undefined);
  const grid = hasGrid && model.predicts !== undefined ? await checkGrid(model, runCheck) : null;
  return {
    model,
    file,
    source: sourceOf(join(ROOT, file)),
    scenarios,
    bugs,
    success: await successOf(model, scenarios, runCheck),
    grid,
    scenes: await scenesOf(model, grid),
    witnesses: await witnessesOf(model, scenarios, runCheck),
    commands: {
      of: commandLine,
      again: (trace, choices) => replayCommands(model.name, [trace], choices),
    },
  };
};

/** Returns the source of a model, followed by the `shared` files that it imports. */
const sourceOf = (file: string): string => {
  const text = readFileSync(file, "utf8");
  const shared = [...text.matchAll(/ from "(\.\/shared\/[^"]+)";$/gm)].map(([, path = ""]) =>
    readFileSync(join(dirname(file), path), "utf8"),
  );
  return [text, ...shared].join("\n");
};

const scenarioReportsOf = async (
  model: Model,
  scenario: string,
  runCheck: typeof check,
): Promise<ScenarioReports> => {
  const report = await runCheck(model, { scenario });
  const { properties, rules } = report;
  const isComplete =
    properties.every(({ status }) => status !== "unknown") && rules.every(({ fired }) => fired);
  if (report.verdict !== "violated" || isComplete) return { report, complete: report };
  return { report, complete: await runCheck(model, { scenario, goOn: true }) };
};

/** Scenarios below this many states are small enough to search again for an example run. */
const FEW_STATES = 50_000;

/**
 * Finds an example run: a trace to the first witness (`sometimes` property) that is met in a
 * passing scenario. Prefers the first small scenario that meets it.
 */
const successOf = async (
  model: Model,
  scenarios: readonly ScenarioReports[],
  runCheck: typeof check,
): Promise<WitnessRun | null> => {
  const reports = scenarios.map(({ report }) => report);
  // Only a search finds a shortest run, and the few local states of lemmas say nothing of its size.
  const holding = reports.filter(
    ({ verdict, method }) => verdict === "holds-within-bounds" && method !== "lemmas",
  );
  for (const witness of Object.keys(model.properties)) {
    const meeting = holding.filter((report) => statusOf(report, witness) === "met");
    const first = meeting.find(({ states }) => states < FEW_STATES) ?? meeting[0];
    if (first === undefined) continue;
    const { scenario } = first;
    const { counterexample } = await runCheck(model, { scenario, seek: witness });
    return { witness, scenario, trace: counterexample! };
  }
  return null;
};

/** Computes a model's `bounds` report, checking each parameter combination with `runCheck`. */
export const boundsReportOf = (model: Model, runCheck: typeof check): Promise<BoundsReport> => {
  const runner: CheckRunner = async function* (checks) {
    for (const { options } of checks) yield { report: await runCheck(model, options), memory: 0 };
  };
  return boundsWith(runner, model, {});
};

const checkGrid = async (model: Model, runCheck: typeof check): Promise<Grid> => {
  const report = await boundsReportOf(model, runCheck);
  return gridOf(model, report, {}, (cell) => cellCommand(["check", model.name], report.axes, cell));
};

const scenesOf = async (model: Model, grid: Grid | null): Promise<ScenesReport | null> => {
  const failing = grid?.cells.find(({ verdict }) => verdict === "violated");
  if (model.scenes === undefined || failing === undefined) return null;
  const { nodes, traitors } = failing;
  return await scenes(model, { parameters: { nodes, traitors } });
};

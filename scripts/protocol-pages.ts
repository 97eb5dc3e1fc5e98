/** Generates the page and the counterexamples of every protocol in the catalogue. */
import { readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { commandLine } from "../checks/base/command-line.ts";
import { pathLines } from "../checks/reports/text/command-lines.ts";
import {
  check,
  scenes,
  type BoundsReport,
  type CheckReport,
  type Counterexample,
  type ScenesReport,
} from "../checks/index.ts";
import { cellCommand } from "../checks/reports/grid/cell-command.ts";
import { gridOf, type Grid } from "../checks/reports/grid/grid.ts";
import { indexOf } from "./protocol-page/index-page.ts";
import { pageOf } from "./protocol-page/page.ts";
import type { Protocol, ScenarioReports, Success } from "./protocol-page/protocol.ts";
import { fileNamed } from "../checks/base/host/paths.ts";
import type { CheckRunner } from "../checks/analyses/suite/runner.ts";
import { boundsWith } from "../checks/analyses/bounds/bounds.ts";
import { catalogue, groups } from "../models/index.ts";
import type { Model } from "../models/language/protocol.ts";
import { storyOf } from "../checks/reports/trace/story.ts";
import { leaderChangesText, statusOf, type Witness, witnessesOf } from "./leader-changes.ts";

const ROOT = fileURLToPath(new URL("..", import.meta.url));

export const PAGES: string = `${ROOT}docs/protocols/`;
export const TRACES: string = `${ROOT}test/traces/`;

/** File contents, keyed by path. */
type Texts = ReadonlyMap<string, string>;

interface CheckedProtocol extends Protocol {
  /** Witness traces for the table in `leader-changes.ts`; empty for most protocols. */
  readonly witnesses: readonly Witness[];
}

/**
 * Runs all checks that the protocol pages report.
 * @param runCheck `check`, or a memoised version of it.
 * @param names the models to check; all by default.
 * @param hasGrids false skips the `bounds` grids, which take as long as everything else together.
 */
export const checkProtocols = async (
  runCheck: typeof check = check,
  names: readonly string[] = catalogue.map(({ name }) => name),
  hasGrids = true,
): Promise<readonly CheckedProtocol[]> => {
  const protocols: CheckedProtocol[] = [];
  for (const model of catalogue)
    if (names.includes(model.name)) protocols.push(await protocolOf(model, runCheck, hasGrids));
  return protocols;
};

export const pagesOf = (protocols: readonly CheckedProtocol[]): Texts =>
  new Map([
    ["README.md", withLeaderChanges(indexOf(byPurpose(protocols)), protocols)],
    ...protocols.map((protocol) => [`${protocol.model.name}.md`, pageOf(protocol)] as const),
  ]);

const byPurpose = (protocols: readonly Protocol[]) =>
  groups.map(({ purpose, models }) => ({
    purpose,
    protocols: protocols.filter(({ model }) => models.includes(model)),
  }));

/** Appends the leader change table to the index, above the "generated" footer. */
const withLeaderChanges = (index: string, protocols: readonly CheckedProtocol[]): string =>
  index.replace(/(?=\n---\n)/, () => `\n${leaderChangesText(protocols).join("\n\n")}\n`);

/**
 * Renders the counterexample of each bug and each violated scenario, as `check` prints it, and the
 * witness traces for the leader change table.
 */
export const tracesOf = (protocols: readonly CheckedProtocol[]): Texts =>
  new Map(
    protocols.flatMap(({ model, scenarios, bugs, witnesses }) => {
      const traceFile = (name: string, trace: Counterexample, title: string, end: string) => {
        const story = storyOf(trace, { title, end }, model.vocabulary.synchronous === true);
        return [`${model.name}/${name}.txt`, `${story}\n`] as const;
      };
      return [
        ...[...scenarios.map(({ report }) => report), ...bugs].flatMap((report) => {
          const { counterexample, property, bug, scenario } = report;
          if (counterexample === null) return [];
          return [
            traceFile(bug ?? scenario, counterexample, "counterexample", `violates ${property}`),
          ];
        }),
        ...witnesses.map(({ name, trace }) => traceFile(name, trace, "witness", `meets ${name}`)),
      ];
    }),
  );

const protocolOf = async (
  model: Model,
  runCheck: typeof check,
  hasGrids: boolean,
): Promise<CheckedProtocol> => {
  const file = relative(ROOT, fileNamed(`${model.name}.ts`, `${ROOT}models`));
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
    source: sourceOf(`${ROOT}${file}`),
    scenarios,
    bugs,
    success: await successOf(model, scenarios, runCheck),
    grid,
    scenes: await scenesOf(model, grid),
    witnesses: await witnessesOf(model, scenarios, runCheck),
    commands: {
      of: commandLine,
      again: (trace, choices) => pathLines(model.name, [trace], choices),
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
): Promise<Success | null> => {
  const reports = scenarios.map(({ report }) => report);
  const holding = reports.filter(({ verdict }) => verdict === "holds-within-bounds");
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

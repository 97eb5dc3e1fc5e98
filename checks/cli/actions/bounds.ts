/** `strategos bounds MODEL`: prints a grid of verdicts by node count and traitor count. */
import type { Model } from "../../../models/language/protocol.ts";
import { unsampled } from "../../analyses/check/scenario-method.ts";
import { Deadline } from "../../base/deadline.ts";
import {
  type BoundsOptions,
  boundsWith,
  listStrategiesInCells,
  type CellSize,
} from "../../bounds/bounds.ts";
import { planGrid } from "../../bounds/cells.ts";
import type { CheckRunner } from "../../analyses/suite/runner.ts";
import { InvalidModel } from "../../base/errors.ts";
import { commandLine, listed, optionWords } from "../../base/text.ts";
import { withoutUndefined } from "../../base/values.ts";
import { modelSourceText } from "../../io/loaders/catalogue.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import { printWarning } from "../../io/process/print-error.ts";
import { isSameOutput } from "../../io/process/same-output.ts";
import { checkRunnerFor } from "../../jobs/kinds/checks.ts";
import { instanceOf } from "../../model/instance.ts";
import { parametersFromJson } from "../../model/instance/parameters.ts";
import { sizeParametersOf } from "../../model/instance/thresholds.ts";
import { print } from "../../model/schema/print.ts";
import { type CellFailure, pageOfGrid } from "../../reports/bounds/bounds-page.ts";
import { gridEnding } from "../../reports/bounds/grid-ending.ts";
import { gridGuideOf } from "../../reports/bounds/grid-guide.ts";
import { gridMarkdown } from "../../reports/bounds/grid-markdown.ts";
import { gridText } from "../../reports/bounds/grid-text.ts";
import { cellCommand } from "../../reports/bounds/cell-command.ts";
import { gridOf } from "../../reports/bounds/grid.ts";
import { problemText } from "../../reports/check/failure-text.ts";
import { problemEnding } from "../../reports/check/problem-ending.ts";
import { problemLine } from "../../reports/check/stop-text.ts";
import { refusalText, withRefusals } from "../../reports/render/refusals.ts";
import { overridesOf, subjectOfCheck } from "../../reports/check/titles.ts";
import { type Assignment, choiceWords } from "../../reports/render/command-lines.ts";
import { extendEnding, withEnding } from "../../reports/render/ending.ts";
import { pageOfScenes } from "../../reports/scenes/scenes-page.ts";
import { warnIfNightly, warnIfSampled } from "../../reports/suite/nightly-notice.ts";
import type { Cell } from "../../results/bounds-report.ts";
import {
  conclusionOfCell,
  conclusionWithRefusals,
  worstConclusion,
} from "../../results/conclusion.ts";
import type { CheckReport } from "../../results/report.ts";
import type { Flags } from "../commands/all.ts";
import { execute, type ExitStatus, type CommandSession } from "../execute.ts";
import { chosenParameters, inModelNames } from "../options/assignments.ts";
import { limitsFromFlags } from "../options/given.ts";
import { progressOfChecks } from "../run-checks.ts";

export const runBounds = async (name: string, typedFlags: Flags<"bounds">): Promise<ExitStatus> => {
  const loaded = await loadModel(name);
  const { model } = loaded;
  const flags = withModelNames(model, typedFlags);
  const options = optionsOf(model, flags);
  const { axes } = planGrid(model, options);

  return execute(flags, "bounds", async (session) => {
    const runner = checkRunnerFor(flags, [loaded]);
    const checked = await checkGrid(session, runner, model, options, { name, axes });
    if (checked === null) return { conclusion: "invalid" };

    const { report, failures, warnings } = checked;
    const conclusion = worstConclusion(report.cells.map(conclusionOfCell));
    const { refused = [], unfired } = report;
    const isUnstated = unfired !== undefined && refused.every(({ kind }) => kind !== "dead-rule");
    const notCovered = isUnstated ? [`${listed(unfired)}, which no size fires`] : [];
    const { limits, signal } = session;
    const cases =
      flags.out === undefined
        ? []
        : await listStrategiesInCells(model, report, { ...limits, signal });

    const commandOf = (command: string, cell: Cell): string => {
      const given = (flags.param ?? []).map((assignment): Assignment => {
        const [parameter] = assignment;
        return isRange(assignment) ? [parameter, print(cell.parameters[parameter])] : assignment;
      });
      const method = command === "check" ? optionWords(unsampled(model, options)) : [];
      return cellCommand([command, name, ...method], report.axes, cell, { given, bug: flags.bug });
    };
    const grid = gridOf(model, report, options, (cell) =>
      cell.method === "proof" ? proofCommand(name, model, cell, flags) : commandOf("check", cell),
    );
    const pages = cases.map(
      (scenes, index) =>
        scenes && pageOfScenes(scenes, limits, commandOf("scenes", report.cells[index]!)),
    );

    return {
      conclusion: conclusionWithRefusals(conclusion, refused),
      document: report,
      text: () => gridText(grid, flags.verbose),
      ending: () =>
        withRefusals(
          extendEnding(gridEnding(grid, warnings), { notCovered }),
          conclusion === "passed" ? refused : [],
        ),
      errors: session.isText ? [] : refused.map(refusalText),
      formats: { markdown: () => gridMarkdown(grid) },
      page: () => ({
        ...pageOfGrid(grid, failures, pages),
        guide: gridGuideOf(grid, model, modelSourceText(model.name, loaded.module)),
      }),
    };
  });
};

/**
 * Builds the `strategos prove` command that reproduces a grid cell which the solver has decided. A
 * `check` command would not do, since the cell is too large for a search to find the solver's run.
 */
const proofCommand = (
  name: string,
  model: Model,
  cell: Cell,
  { bug, param = [] }: Flags<"bounds">,
) => {
  const { n, t } = sizeParametersOf(model);
  const faults = t === undefined ? "" : `, f = t = ${print(cell.parameters[t])}`;
  const fixed = param.filter((assignment) => !isRange(assignment) && assignment[0] !== t);
  const choices = withoutUndefined({ bug, param: fixed });
  return commandLine(
    "prove",
    name,
    "--assume",
    `n = ${print(cell.parameters[n])}${faults}`,
    ...choiceWords(choices),
  );
};

/**
 * Rewrites the flags to use the model's parameter names. If the model's number of nodes is called
 * `servers`, for example, `--nodes 3..5` becomes `--param servers=3..5`.
 * @throws UsageError if a parameter is given twice, under any name.
 */
const withModelNames = (model: Model, flags: Flags<"bounds">): Flags<"bounds"> => {
  const { nodes, traitors, param = [], ...others } = flags;
  const shorthands = Object.entries(withoutUndefined({ nodes, traitors }));
  const renamed = inModelNames(model, [...shorthands, ...param]);
  const given = renamed.slice(shorthands.length);
  const sizeParameter = nodes === undefined ? "nodes" : renamed[0]![0];
  if (sizeParameter === "nodes") return { ...flags, param: given };

  // A single number is written as a range, since only ranges and lists become axes of the grid.
  const range = /^\d+$/.test(nodes!) ? `${nodes}..${nodes}` : nodes!;
  return {
    ...others,
    ...withoutUndefined({ traitors }),
    param: [[sizeParameter, range], ...given],
  };
};

/** Whether a `--param` value is a range or list (`1..3`, `10,25,40`) of values to check in turn. */
const isRange = ([, value]: Assignment): boolean => /^\d+(?:(?:\.\.|,)\d+)+$/.test(value);

const optionsOf = (model: Model, flags: Flags<"bounds">): BoundsOptions => {
  const { nodes, traitors, bug, param = [] } = flags;
  const axes = Object.fromEntries(param.filter(isRange));
  const fixed = param.filter((assignment) => !isRange(assignment));
  return {
    ...(Object.keys(axes).length > 0 && { axes }),
    ...withoutUndefined({
      nodes,
      traitors,
      bug,
      searchOnly: flags.searchOnly,
      fastest: flags.fastest,
      strict: flags.strict,
    }),
    parameters: chosenParameters(model, fixed),
    ...limitsFromFlags(flags),
  };
};

/**
 * Checks every parameter combination, and returns the report with the counterexample of each cell.
 * If the model is invalid, prints the error and returns null.
 */
const checkGrid = async (
  session: CommandSession,
  runner: CheckRunner,
  model: Model,
  options: BoundsOptions,
  { name, axes }: { readonly name: string; readonly axes: readonly string[] },
) => {
  const reports = new Map<string, CheckReport>();
  // For each warning, the label of the first cell that has it.
  const warned = new Map<string, string>();
  const warn = (label: string, text: string): void => printWarning(`${label}: warning: ${text}`);
  const labelOf = (values: Readonly<Record<string, unknown>>): string =>
    `${model.name}, ` +
    axes.flatMap((axis) => (axis in values ? [`${axis} ${String(values[axis])}`] : [])).join(", ");

  const onReport = (report: CheckReport, cell: CellSize): void => {
    // A check that is stopped during set-up reports no parameters. The label then uses the numbers
    // of nodes and traitors of its entry in the grid.
    const label = labelOf({ ...cell, ...report.parameters });
    reports.set(label, report);
    if (report.problem !== null && report.verdict === "budget-exceeded")
      printWarning(`${label}: ${problemLine(report.problem)}`);
    for (const text of report.warnings.filter((warning) => !warned.has(warning))) {
      warned.set(text, label);
      if (!session.isText) warn(label, text);
    }
  };

  const bug = withoutUndefined({ bug: options.bug });
  const progressOptions = progressOfChecks<CellSize>(session, labelOf, () =>
    warnIfNightly(model, name, bug),
  );
  warnIfSampled(model, bug, "bounds");
  const line = session.progress(model.name);
  const clock = new Deadline();
  const onStage = (stage: string): void => line.showText?.(stage, clock.elapsedSeconds);

  try {
    const report = await boundsWith(runner, model, {
      ...options,
      ...progressOptions,
      onReport,
      onStage,
    });
    const failures = report.cells.map((cell): CellFailure | null => {
      const trace = reports.get(labelOf(cell.parameters))?.counterexample ?? null;
      if (trace === null) return null;
      const parameters = parametersFromJson(model, cell.parameters);
      return { trace, instance: instanceOf(model, { parameters, ...bug }, trace) };
    });
    const warnings = [...warned].map(([text, label]) => `${label}: ${text}`);
    return { report, failures, warnings };
  } catch (error) {
    // The ending of the grid would have shown the warnings of the cells that were checked so far.
    if (session.isText) for (const [text, label] of warned) warn(label, text);

    const [label, last] = [...reports].at(-1) ?? [];
    if (!(error instanceof InvalidModel) || !last?.problem) throw error;
    if (!session.isText || !isSameOutput()) printWarning(`${label}: ${problemLine(last.problem)}`);
    if (session.isText)
      session.print(
        withEnding(
          problemText(last.problem, { verbose: false }),
          "invalid",
          problemEnding(
            subjectOfCheck(last, { overrides: overridesOf(model, last) }),
            last.problem,
          ),
        ),
      );
    return null;
  }
};

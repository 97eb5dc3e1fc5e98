/** `strategos bounds MODEL`: prints a grid of verdicts by node count and traitor count. */
import { match } from "ts-pattern";
import type { Model } from "../../../models/language/protocol.ts";
import { boundsWith, type BoundsOptions, type CellSize } from "../../analyses/bounds/bounds.ts";
import { casesInCells } from "../../analyses/bounds/cell-cases.ts";
import { planGrid } from "../../analyses/bounds/cells.ts";
import type { CheckRunner } from "../../analyses/suite/runner.ts";
import { InvalidModel, UsageError } from "../../base/errors.ts";
import { discardingOnError } from "../../io/files/destination.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import { onInterrupt } from "../../io/process/interrupt.ts";
import { runnerFor, type CoreFlags } from "../../jobs/pool.ts";
import { instanceOf } from "../../model/instance.ts";
import { parametersFromJson } from "../../model/instance/parameters.ts";
import { print } from "../../model/schema/print.ts";
import { pageOfGrid, type Failure } from "../../reports/bounds/bounds-page.ts";
import { gridMarkdown } from "../../reports/bounds/grid-markdown.ts";
import { gridText } from "../../reports/bounds/grid-text.ts";
import { cellCommand, gridOf } from "../../reports/bounds/grid.ts";
import { problemLine } from "../../reports/check/stop-text.ts";
import type { Assignment } from "../../reports/render/command-lines.ts";
import { jsonText } from "../../reports/render/terminal.ts";
import { pageOfScenes } from "../../reports/scenes/scenes-page.ts";
import { warnIfNightly } from "../../reports/suite/nightly-notice.ts";
import type { BoundsReport, Cell } from "../../results/bounds-report.ts";
import { type CheckReport, type LimitOptions } from "../../results/report.ts";
import type { ScenesReport } from "../../results/scenes-report.ts";
import { statusOfCell, worstOf, type ExitStatus } from "../exit-status.ts";
import { chosenParameters, inModelNames } from "../options/assignments.ts";
import { limitsGiven } from "../options/limit-flags.ts";
import type { QueueFlags } from "../options/queue-option.ts";
import { checkErrorText } from "../output/check-errors.ts";
import {
  assertForceHasOut,
  destinationOf,
  writePage,
  type OutFlags,
} from "../output/page-files.ts";
import { writtenText } from "../output/trace-folder.ts";
import { progressOf } from "../search-model.ts";

type Format = "text" | "json" | "markdown";

/** The flags of `bounds`, as parsed by `commander`. */
export interface BoundsFlags extends LimitOptions, OutFlags, QueueFlags, CoreFlags {
  readonly nodes?: string;
  readonly traitors?: string;
  readonly param?: readonly Assignment[];
  readonly bug?: string;
  readonly format?: Format;
  readonly json?: true;
}

export const runBounds = async (name: string, typed: BoundsFlags): Promise<ExitStatus> => {
  const format = formatOf(typed);
  assertForceHasOut(typed);
  const loaded = await loadModel(name);
  const { model } = loaded;
  const flags = withModelNames(model, typed);
  const options = optionsOf(model, flags);
  // Validate the options before creating the output folder.
  const { axes } = planGrid(model, options);
  const destination = destinationOf("bounds", flags);
  const runner = flags.queue
    ? (await import("../../jobs/queue/runners.ts")).checkRunnerOn(flags.queue, [loaded])
    : runnerFor(flags, [loaded]);
  const outcome = await discardingOnError(destination, () =>
    checkGrid(runner, model, options, { name, axes, listsCases: destination !== null }),
  );
  if (outcome === null) {
    destination?.discard();
    return 2;
  }
  const { report, failures, cases } = outcome;
  const { axes: varied } = report;
  const grid = gridOf(model, report, options, commandsOf(["check", name], flags, varied));
  if (destination !== null) {
    const commandOf = commandsOf(["scenes", name], flags, varied);
    const pages = cases.map(
      (scenesReport, at) =>
        scenesReport &&
        pageOfScenes(scenesReport, limitsGiven(flags), commandOf(report.cells[at]!)),
    );
    writePage(destination, report, pageOfGrid(grid, failures, pages));
  }
  process.stdout.write(
    match(format)
      .with("json", () => jsonText(report))
      .with("text", () => gridText(grid) + (destination === null ? "" : writtenText(destination)))
      .with("markdown", () => gridMarkdown(grid))
      .exhaustive(),
  );
  return worstOf(report.cells.map(statusOfCell));
};

const formatOf = ({ format, json }: BoundsFlags): Format => {
  if (json !== true) return format ?? "text";
  if (format === undefined || format === "json") return "json";
  throw new UsageError(`--json is --format json; drop it, or --format ${format}`);
};

/**
 * Maps `--nodes` to a range of the model's node-count parameter, if that has another name.
 * @throws UsageError if a parameter is given twice, under any name.
 */
const withModelNames = (model: Model, flags: BoundsFlags): BoundsFlags => {
  const { nodes, traitors, param = [], ...others } = flags;
  const short = Object.entries({ nodes, traitors }).flatMap(([name, text]): readonly Assignment[] =>
    text === undefined ? [] : [[name, text]],
  );
  const all = inModelNames(model, [...short, ...param]);
  const given = all.slice(short.length);
  const [size = "nodes"] = nodes === undefined ? [] : all[0]!;
  if (size === "nodes") return { ...flags, param: given };
  const range = /^\d+$/.test(nodes!) ? `${nodes}..${nodes}` : nodes!;
  return {
    ...others,
    ...(traitors !== undefined && { traitors }),
    param: [[size, range], ...given],
  };
};

/** Whether a `--param` value is a range or list (`1..3`, `10,25,40`) of values to check in turn. */
const isRange = ([, value]: Assignment): boolean => /^\d+(?:(?:\.\.|,)\d+)+$/.test(value);

const optionsOf = (model: Model, flags: BoundsFlags): BoundsOptions => {
  const { nodes, traitors, bug, param = [] } = flags;
  const axes = Object.fromEntries(param.filter(isRange));
  return {
    ...(Object.keys(axes).length > 0 && { axes }),
    ...(nodes !== undefined && { nodes }),
    ...(traitors !== undefined && { traitors }),
    ...(bug !== undefined && { bug }),
    parameters: chosenParameters(
      model,
      param.filter((one) => !isRange(one)),
    ),
    ...limitsGiven(flags),
  };
};

interface GridOutcome {
  readonly report: BoundsReport;
  /**
   * The counterexample of each parameter combination, in report order; null where there is none.
   */
  readonly failures: readonly (Failure | null)[];
  /**
   * The enumerated traitor behaviours of each parameter combination that is small and has no
   * violation; null for the others.
   */
  readonly cases: readonly (ScenesReport | null)[];
}

/**
 * Checks every parameter combination. If the model is invalid, prints the error and returns null.
 */
const checkGrid = async (
  runner: CheckRunner,
  model: Model,
  options: BoundsOptions,
  {
    name,
    axes,
    listsCases,
  }: { readonly name: string; readonly axes: readonly string[]; readonly listsCases: boolean },
): Promise<GridOutcome | null> => {
  const reports = new Map<string, CheckReport>();
  const warned = new Set<string>();
  const { signal, stopListening } = onInterrupt();
  const placeOf = (values: Readonly<Record<string, unknown>>): string =>
    axes.flatMap((axis) => (axis in values ? [`${axis} ${String(values[axis])}`] : [])).join(", ");
  const progress = progressOf<CellSize>(
    (cell) => `${model.name}, ${placeOf(cell)}`,
    () => warnIfNightly(model, name, options.bug === undefined ? {} : { bug: options.bug }),
  );
  const onReport = (found: CheckReport): void => {
    progress.clear();
    reports.set(placeOf(found.parameters), found);
    const what = `${model.name}, ${placeOf(found.parameters)}`;
    if (found.problem !== null && found.verdict === "budget-exceeded")
      process.stderr.write(checkErrorText(found, problemLine(found.problem), what));
    for (const text of found.warnings.filter((one) => !warned.has(one))) {
      warned.add(text);
      process.stderr.write(checkErrorText(found, `warning: ${text}`, what));
    }
  };
  try {
    const report = await boundsWith(runner, model, {
      ...options,
      ...progress.options,
      signal,
      onReport,
    });
    const failures = report.cells.map((cell) => {
      const trace = reports.get(placeOf(cell.parameters))?.counterexample ?? null;
      const parameters = parametersFromJson(model, cell.parameters);
      const { bug } = options;
      return (
        trace && {
          trace,
          instance: instanceOf(model, {
            parameters,
            without: trace.without,
            timing: trace.timing,
            ...(bug && { bug }),
          }),
        }
      );
    });
    const cases = listsCases
      ? await casesInCells(model, report, { ...limitsGiven(options), signal })
      : [];
    return { report, failures, cases };
  } catch (error) {
    const [place, last] = [...reports].at(-1) ?? [];
    if (!(error instanceof InvalidModel) || !last?.problem) throw error;
    process.stderr.write(
      checkErrorText(last, problemLine(last.problem), `${model.name}, ${place}`),
    );
    return null;
  } finally {
    progress.clear();
    stopListening();
  }
};

/** @param words the subcommand, and the MODEL argument as the user typed it. */
const commandsOf =
  (words: readonly string[], { bug, param = [] }: BoundsFlags, axes: BoundsReport["axes"]) =>
  (cell: Cell): string => {
    const given = param.map((one): Assignment =>
      isRange(one) ? [one[0], print(cell.parameters[one[0]])] : one,
    );
    return cellCommand(words, axes, cell, { given, bug });
  };

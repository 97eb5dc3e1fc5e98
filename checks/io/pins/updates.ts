/** Tracks the expected counts that `check --all --update` rewrites in the models' sources. */
import type { Model } from "../../../models/language/protocol.ts";
import { changedCounts } from "../../analyses/suite/expectation.ts";
import { grouped } from "../../base/text.ts";
import { sanitize, wrapped } from "../../reports/render/terminal.ts";
import type { UpdateStatus } from "../../reports/suite/reporter.ts";
import type { CheckResult } from "../../results/check-all-report.ts";
import type { Loaded } from "../loaders/load-model.ts";
import { sourceOf, update, type Update } from "./update.ts";

export interface Updates {
  readonly statusOf: (result: CheckResult) => UpdateStatus;
  /**
   * Writes a model's changed expected counts to its source. Returns its check results, each marked
   * `ok` if all of its changed counts were written.
   */
  readonly write: (model: Model, results: readonly CheckResult[]) => readonly CheckResult[];
  readonly textOf: (model: Model) => string;
  readonly all: () => readonly Update[];
}

/**
 * Reads the source files of all models before any check runs.
 * @throws UsageError if one is missing, or part of an installed package.
 */
export const updatesOf = (subjects: readonly Loaded[]): Updates => {
  const models = new Map(subjects.map(({ model }) => [model.name, model]));
  const sources = new Map(subjects.map((loaded) => [loaded.model, sourceOf(loaded)]));
  const written = new Map<Model, readonly Update[]>();
  const changesOf = (result: CheckResult) => {
    const model = models.get(result.model);
    return model === undefined ? [] : changedCounts(model, result);
  };
  return {
    statusOf: (result) => (changesOf(result).length > 0 ? "new" : "refused"),
    write: (model, results) => {
      const source = sources.get(model);
      if (source === undefined) return results;
      const updates = update(source, results.flatMap(changesOf));
      written.set(model, updates);
      return results.map((result) => accepted(result, updates));
    },
    textOf: (model) => (written.get(model) ?? []).map(updateText).join(""),
    all: () => [...written.values()].flat(),
  };
};

/**
 * Marks a check as passing once all its changed expected counts are written to the model's source.
 * No reload is needed, since each update replaced exactly the old number literal.
 */
const accepted = (result: CheckResult, updates: readonly Update[]): CheckResult => {
  const isOfResult = ({ of, name }: Update): boolean =>
    result.bug === null
      ? of === "scenarios" && name === result.scenario
      : of === "bugs" && name === result.bug;
  const own = updates.filter(isOfResult);
  const isAccepted = own.length > 0 && own.every(({ line }) => line !== null);
  return isAccepted ? { ...result, ok: true, differences: [] } : result;
};

const updateText = ({ file, line, of, name, figure, from, to }: Update): string => {
  const where = sanitize(line === null ? file : `${file}:${line}`);
  const change = `${where}: ${figure} ${grouped(from)} -> ${grouped(to)}`;
  if (line !== null) return `${change}\n`;
  const whose = `${of === "bugs" ? "the bug" : "scenario"} ${sanitize(name)}`;
  const why = "no unambiguous number literal found; change it by hand";
  return `${wrapped("", `${change} of ${whose}: ${why}`)}\n`;
};

/** Runs one analysis on several models, for `compare` and `split-brain`, and reports the results. */
import type { Model } from "../../models/language/protocol.ts";
import type { OwnModule } from "../analyses/compare/own-model.ts";
import type { Analysed, Checked, RunCheck } from "../analyses/compare/run-check.ts";
import { UsageError } from "../base/errors.ts";
import { unknownName } from "../base/names.ts";
import { discardingOnError } from "../io/files/destination.ts";
import { exportsAt, isPath, loadModel, modelIn } from "../io/loaders/load-model.ts";
import { modelsMeant } from "../io/loaders/topics.ts";
import { onInterrupt } from "../io/process/interrupt.ts";
import { uncheckedText } from "../reports/check/caveats.ts";
import { assumedBy, assumptionsIn, checkedBounds } from "../reports/compare/compare-text.ts";
import type { ComparisonPage } from "../reports/render/page-document.ts";
import { jsonText, sanitize, wrapped } from "../reports/render/terminal.ts";
import { destinationOf, type OutFlags, writePage } from "./output/page-files.ts";
import { writtenText } from "./output/trace-folder.ts";
import { explore } from "./search-model.ts";

/** The flags of both commands, as parsed by `commander`. */
export interface ComparisonFlags extends OutFlags {
  readonly json?: true;
}

/** The analysis of one model, whose name is that in the catalogue, or its path. */
export interface Analysis<Result> {
  readonly name: string;
  readonly run: (runCheck: RunCheck) => Promise<Result>;
}

export const analysisOf = <E extends { readonly model: string }, Result>(
  entry: E,
  analyse: (model: Model, entry: E, runCheck: RunCheck) => Promise<Result>,
): Analysis<Result> => ({
  name: entry.model,
  run: async (runCheck) => analyse((await loadModel(entry.model)).model, entry, runCheck),
});

interface Choices<Result> {
  readonly kind: string;
  readonly catalogue: readonly Analysis<Result>[];
  /** Names that the command takes besides those of `catalogue`. */
  readonly others?: readonly string[];
  readonly own: (module: OwnModule, runCheck: RunCheck) => Promise<Result>;
}

/**
 * Selects the analyses of the named models and files, or the whole catalogue if there is no name.
 * @throws UsageError for an unknown name.
 */
export const selectAnalyses = <Result>(
  names: readonly string[],
  { kind, catalogue, others = [], own }: Choices<Result>,
): readonly Analysis<Result>[] => {
  if (names.length === 0) return catalogue;
  return [...new Set(names)].flatMap((name) => {
    if (isPath(name)) return [{ name, run: async (check) => own(await moduleAt(name), check) }];
    const selected = catalogue.filter((analysis) => analysis.name === name);
    if (selected.length > 0) return selected;
    const known = [...new Set(catalogue.map((analysis) => analysis.name)), ...others];
    throw new UsageError(unknownName(kind, name, known, { meant: modelsMeant(name, known) }));
  });
};

const moduleAt = async (path: string): Promise<OwnModule> => {
  const exports = await exportsAt(path);
  // `loadModel` says why a module has no model.
  const { model } = (await modelIn(exports, path)) ?? (await loadModel(path));
  return { path, model, exports: Object(exports) };
};

/** The forms of a command's results. Only those that the flags ask for are built. */
interface Forms {
  readonly document: object;
  readonly text: () => string;
  readonly page: () => ComparisonPage;
  /** The faults that the analysis does not try. */
  readonly unchecked?: readonly string[];
}

/** Runs the analyses, prints their results, and writes the files of `--out`. */
export const reportEach = async <Result>(
  kind: ComparisonPage["kind"],
  analyses: readonly Analysis<Result>[],
  flags: ComparisonFlags,
  formsOf: (all: readonly Analysed<Result>[]) => Forms,
): Promise<readonly Result[]> => {
  const destination = destinationOf(kind, flags);
  const all = await discardingOnError(destination, () => analyseEach(analyses));
  const { text, page, unchecked = [], ...forms } = formsOf(all);
  const assumptions = assumedBy(all.flatMap(({ checks }) => checks));
  const document = {
    ...forms.document,
    ...(assumptions.length > 0 && { assumptions }),
    ...(unchecked.length > 0 && { unchecked }),
  };
  const gaps = uncheckedText(unchecked);
  if (destination !== null) writePage(destination, document, withGaps(page(), gaps));
  const written = destination === null ? "" : writtenText(destination);
  process.stdout.write(
    flags.json
      ? jsonText(document)
      : text() + ownBoundsText(analyses, all) + (gaps && `\n${gaps}`) + written,
  );
  return all.map(({ result }) => result);
};

const withGaps = (page: ComparisonPage, gaps: string): ComparisonPage => ({
  ...page,
  about: `${page.about} ${gaps}`.replaceAll(/\s+/g, " ").trim(),
});

/** A table has no room for bounds, and a limit in a user's scenario may explain a good result. */
const ownBoundsText = (
  analyses: readonly Analysis<unknown>[],
  all: readonly Analysed<unknown>[],
): string =>
  analyses
    .flatMap(({ name }, at) => {
      if (analyses.length === 1 || !isPath(name)) return [];
      const bounds = checkedBounds(all[at]!.checks[0]!).join("; ");
      return [`\n${wrapped("", `${sanitize(name)} starts from these bounds: ${bounds}`, 2)}\n`];
    })
    .join("");

/** Ctrl-C stops all remaining searches. */
const analyseEach = async <Result>(
  analyses: readonly Analysis<Result>[],
): Promise<readonly Analysed<Result>[]> => {
  const { signal, stopListening } = onInterrupt();
  const all: Analysed<Result>[] = [];
  try {
    for (const { name, run } of analyses) {
      const checks: Checked[] = [];
      const result = await run(async (model, options) => {
        const scenario = options.scenario ?? Object.keys(model.scenarios)[0];
        const report = await explore(model, options, signal, `${name}, ${scenario}`);
        checks.push({ model, report });
        return report;
      });
      all.push({ result, checks });
      for (const text of isPath(name) ? assumptionsIn(checks) : [])
        process.stderr.write(`${sanitize(name)}: ${text}\n`);
    }
    return all;
  } finally {
    stopListening();
  }
};

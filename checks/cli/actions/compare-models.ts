/**
 * The steps that `compare` and `split-brain` share: select models from the catalogue or from the
 * user's files, run the same analysis on each, and report the results together.
 */
import type { Model } from "../../../models/language/protocol.ts";
import type { ComparedModule } from "../../analyses/compare/own-model.ts";
import type { Analysed, CheckedVariant, RunCheck } from "../../analyses/compare/run-check.ts";
import { distinctBy } from "../../base/collections.ts";
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { importUserModule, isPath, loadModel, modelIn } from "../../io/loaders/load-model.ts";
import { modelsMeant } from "../../io/loaders/topics.ts";
import {
  distinctAssumptions,
  assumptionSentences,
  checkedBounds,
} from "../../reports/compare/underlying-checks.ts";
import type { ComparisonPage } from "../../reports/compare/page-data.ts";
import { sanitize } from "../../base/text.ts";
import type { Ending } from "../../reports/render/ending.ts";
import { withRefusals } from "../../reports/render/refusals.ts";
import { wrapText } from "../../reports/render/terminal.ts";
import { conclusionWithRefusals } from "../../results/conclusion.ts";
import { caveatsOfReport, refusalsInScenario } from "../../results/model-caveats.ts";
import type { Flags } from "../commands/all.ts";
import { execute, type ExitStatus, type CommandSession } from "../execute.ts";
import { checkWithProgress } from "../run-checks.ts";

/** An analysis of one model, ready to run. It performs all of its searches through `runCheck`. */
interface ModelAnalysis<Result> {
  /** The model's name in the catalogue, or the path of the user's file. */
  readonly name: string;
  readonly run: (runCheck: RunCheck) => Promise<Result>;
}

export const catalogueAnalysis = <Entry extends { readonly model: string }, Result>(
  entry: Entry,
  analyse: (model: Model, entry: Entry, runCheck: RunCheck) => Promise<Result>,
): ModelAnalysis<Result> => ({
  name: entry.model,
  run: async (runCheck) => analyse((await loadModel(entry.model)).model, entry, runCheck),
});

/**
 * Returns the analyses to run for the command's arguments, `names`. Each is the name of a model in
 * `catalogue`, or the path of a user's module. Without arguments, returns the whole catalogue.
 * @param kind what the error message calls a model, such as "protocol".
 * @param otherNames names outside `catalogue` that the command accepts, to suggest after a typo.
 * @throws UsageError for an unknown name.
 */
export const selectAnalyses = <Result>(
  kind: string,
  names: readonly string[],
  catalogue: readonly ModelAnalysis<Result>[],
  analyseUserModule: (module: ComparedModule, runCheck: RunCheck) => Promise<Result>,
  otherNames: readonly string[] = [],
): readonly ModelAnalysis<Result>[] => {
  if (names.length === 0) return catalogue;

  return [...new Set(names)].flatMap((name) => {
    if (isPath(name))
      return [{ name, run: async (check) => analyseUserModule(await loadUserModule(name), check) }];
    const selected = catalogue.filter((analysis) => analysis.name === name);
    if (selected.length > 0) return selected;
    const known = [...new Set(catalogue.map((analysis) => analysis.name)), ...otherNames];
    throw new UsageError(unknownName(kind, name, known, { meant: modelsMeant(name, known) }));
  });
};

const loadUserModule = async (path: string): Promise<ComparedModule> => {
  const exports = await importUserModule(path);
  // If the module exports no model, `loadModel` is called to throw an error that explains why.
  const { model } = (await modelIn(exports, path)) ?? (await loadModel(path));
  return { path, model, exports: Object(exports) };
};

/** A comparison's results in each output format. Text and page are rendered only on demand. */
interface ComparisonOutput {
  /** False if a limit or Ctrl-C left a result unknown. */
  readonly isComplete: boolean;
  readonly document: object;
  readonly text: () => string;
  readonly ending: () => Ending;
  readonly page: () => ComparisonPage;
  /** Descriptions of the faults that the analysis does not try, which the report lists. */
  readonly unchecked?: readonly string[];
}

/** Runs the analyses, prints their results, and writes the files of `--out`. */
export const executeComparison = <Result>(
  kind: ComparisonPage["kind"],
  analyses: readonly ModelAnalysis<Result>[],
  flags: Flags<"compare">,
  outputOf: (analysed: readonly Analysed<Result>[]) => ComparisonOutput,
): Promise<ExitStatus> =>
  execute(flags, kind, async (session) => {
    const analysed: Analysed<Result>[] = [];
    for (const analysis of analyses) analysed.push(await runAnalysis(session, analysis));

    const { isComplete, document, text, ending, page, unchecked = [] } = outputOf(analysed);
    const checks = analysed.flatMap((analysis) => analysis.checks);
    const assumptions = distinctAssumptions(checks);
    const refused = distinctBy(
      checks.flatMap(({ model, report }) => {
        // The properties and faults of these checks are not the user's, so they may test nothing.
        const caveats = caveatsOfReport(model, report).filter(
          (caveat) => caveat.class !== "vacuous",
        );
        return (
          refusalsInScenario(model, report.scenario, caveats, "the compared scenario").refused ?? []
        );
      }),
      (refusal) => refusal.text,
    );
    const uncheckedNote = unchecked.length === 0 ? "" : `Not checked: ${unchecked.join("; ")}.`;
    const userBounds = analyses.map(({ name }, index) =>
      analyses.length > 1 && isPath(name) ? userBoundsText(name, analysed[index]!) : "",
    );

    return {
      conclusion: conclusionWithRefusals(isComplete ? "passed" : "incomplete", refused),
      document: {
        ...document,
        ...(assumptions.length > 0 && { assumptions }),
        ...(refused.length > 0 && { refused }),
        ...(unchecked.length > 0 && { unchecked }),
      },
      text: () => text() + userBounds.join(""),
      ending: () => {
        const { notCovered = [], next, ...answer } = ending();
        const survey: Ending = {
          ...answer,
          kind: "survey",
          notCovered: [
            ...(isComplete ? [] : ['the results marked "unknown"']),
            ...notCovered,
            ...unchecked,
          ],
          assumed: assumptions,
          next: isComplete ? next : { text: "run it again, and give its searches more time" },
        };
        return withRefusals(survey, isComplete ? refused : []);
      },
      page: () => withUncheckedNote(page(), uncheckedNote),
    };
  });

const withUncheckedNote = (page: ComparisonPage, uncheckedNote: string): ComparisonPage => ({
  ...page,
  about: `${page.about} ${uncheckedNote}`.replaceAll(/\s+/g, " ").trim(),
});

/**
 * Renders the search bounds of a user's model as a note below the comparison table. A model may
 * look good in the table only because its scenario limits the search.
 */
const userBoundsText = (name: string, { checks }: Analysed<unknown>): string => {
  const bounds = checkedBounds(checks[0]!).join("; ");
  return `\n${wrapText("", `${sanitize(name)} starts from these bounds: ${bounds}`, 2)}\n`;
};

/**
 * Runs one model's analysis with progress lines, and returns the result with the reports of all its
 * checks. After Ctrl-C the analysis still completes, but each remaining search stops at once.
 */
const runAnalysis = async <Result>(
  session: CommandSession,
  { name, run }: ModelAnalysis<Result>,
) => {
  const checks: CheckedVariant[] = [];
  const result = await run(async (model, options) => {
    const scenario = options.scenario ?? Object.keys(model.scenarios)[0];
    const report = await checkWithProgress(session, model, options, `${name}, ${scenario}`);
    checks.push({ model, report });
    return report;
  });

  session.progress(name).clear();
  for (const text of isPath(name) && !session.isText ? assumptionSentences(checks) : [])
    process.stderr.write(`${sanitize(name)}: ${text}\n`);
  return { result, checks };
};

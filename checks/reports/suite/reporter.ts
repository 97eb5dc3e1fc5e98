/** Declares the interface of the output formats of `check --all`, and the JSON format. */
import type {
  CheckAllReport,
  CheckResult,
  NightlyCheck,
  SilentRule,
} from "../../results/check-all-report.ts";
import { type Conclusion, conclusionOfAll } from "../../results/conclusion.ts";
import type { Ending } from "../render/ending.ts";
import { jsonText } from "../render/json-text.ts";

/**
 * Status of a check under `--update`, which rewrites the expected counts in a model's source. It is
 * `new` if the counts changed and will be rewritten. It is `refused` if the verdict or the violated
 * property changed, which `--update` never rewrites. Null otherwise.
 */
export type UpdateStatus = "new" | "refused" | null;

/**
 * Returns the command line that runs one check: to repeat it, or because it was skipped as slow.
 */
export type RerunCommand = (check: Omit<NightlyCheck, "command">) => string;

/** What the end of a text report says beyond the results, such as a file that was not checked. */
export interface SuiteContext extends Pick<Ending, "notCovered" | "warnings" | "next"> {
  /** The errors of the models that could not be checked at all. */
  readonly errors?: readonly string[];
  /** The path of the file that `--output-file` has written. */
  readonly written?: string | undefined;
}

export const conclusionOfSuite = (run: CheckAllReport, { errors = [] }: SuiteContext): Conclusion =>
  errors.length > 0 ? "invalid" : conclusionOfAll(run);

/** Renders the results of a run: line by line as they arrive, or as one document in `end`. */
export interface Reporter {
  /** Called after each check; returns the text to print. */
  readonly onResult: (result: CheckResult, status: UpdateStatus) => string;
  /** Called after all checks of a model, with the rules that no scenario fires. */
  readonly silentRules: (model: string, rules: readonly SilentRule[]) => string;
  readonly end: (run: CheckAllReport, context?: SuiteContext) => string;
}

/** Returns a reporter that prints nothing before the end of the run. */
export const documentReporter = (end: Reporter["end"]): Reporter => ({
  onResult: () => "",
  silentRules: () => "",
  end,
});

/** Returns a reporter that prints one JSON document, which `strategos merge` can read. */
export const jsonReporter = (again: RerunCommand): Reporter =>
  documentReporter((run) => {
    const nightly = run.nightly?.map((check) => ({ ...check, command: again(check) }));
    return jsonText(nightly === undefined ? run : { ...run, nightly });
  });

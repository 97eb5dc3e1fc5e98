/** `cover` for programs: finds the runs that cover a model, and renders them as ITF files. */
import type { Model } from "../models/language/protocol.ts";
import { type CoverOptions, findCover } from "./analyses/cover/find-cover.ts";
import { refuseDeadRules } from "./analyses/suite/whole-model.ts";
import { instanceTitle } from "./reports/check/titles.ts";
import { itfText } from "./reports/trace/itf.ts";
import type { CoverReport } from "./results/cover-report.ts";

/**
 * The result of `cover`: what its runs cover, and each run as a file in the Informal Trace Format
 * (ITF).
 * @category Traces
 */
export interface CoverResult extends CoverReport {
  /** The ITF text of each run, by the name of its file. */
  readonly files: Readonly<Record<string, string>>;
}

/**
 * Checks a model, and returns a small set of runs that together cover its rules, their outcomes
 * and branches, and the faults of the scenario. A violated or invalid model has no runs.
 *
 * @throws UsageError for a synchronous model, an unknown name, or an invalid parameter.
 * @example
 * ```ts
 * import { cover } from "strategos";
 * import commit from "strategos/models/two-phase-commit";
 *
 * // Each file is a run that a test in any language can play on an implementation.
 * const { files } = await cover(commit, { scenario: "participants-crash" });
 * ```
 * @category Traces
 */
export const cover = async (model: Model, options: CoverOptions = {}): Promise<CoverResult> => {
  const { report, traces } = await findCover(model, options, (checked) =>
    refuseDeadRules(model, options, [checked]),
  );
  const files = traces.map(({ instance, trace }, at) => {
    const description = `${instanceTitle(instance)}: run ${at + 1} of ${traces.length}`;
    return [
      report.runs[at]!.file,
      itfText(instance, trace, description, { isTest: true }),
    ] as const;
  });
  return { ...report, files: Object.fromEntries(files) };
};

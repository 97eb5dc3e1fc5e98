/** `strategos merge FILE...`: combines the results of several runs or shards into one report. */
import { judgeDeadRules, withRuleSources } from "../../analyses/suite/dead-rules.ts";
import { mergeReports, type ReportFile } from "../../analyses/suite/merge-reports.ts";
import { UsageError } from "../../base/errors.ts";
import { decodeJsonFile, readJson } from "../../io/files/json-file.ts";
import { AllDocument } from "../../reports/documents/documents.ts";
import { checkCommand } from "../../reports/render/command-lines.ts";
import type { RerunCommand } from "../../reports/suite/reporter.ts";
import type { CheckAllReport, CheckResult } from "../../results/check-all-report.ts";
import type { Flags } from "../commands/all.ts";
import type { ExitStatus } from "../execute.ts";
import { executeSuite } from "../output/suite-output.ts";

export const runMerge = (files: readonly string[], flags: Flags<"merge">): Promise<ExitStatus> => {
  const merged = mergeReports(files.map(readReportFile));
  const { models, isSharded, isStrict, interrupted, notRun, nightly } = merged;
  const rerunCommand: RerunCommand = (check) => checkCommand(check.module ?? check.model, check);

  return executeSuite(flags, rerunCommand, ({ print }, { reporter }) => {
    const results: CheckResult[] = [];
    for (const [model, modelResults] of models) {
      for (const result of modelResults) print(reporter.onResult(result, null));

      const hasAllChecks = !interrupted && nightly.every((check) => check.model !== model);
      // Look for rules that fire in none of the model's checks. A shard runs only some of the
      // checks, so this has to wait until the shards are merged. An unsharded run has done it
      // already.
      const isWhole = isSharded && hasAllChecks;
      const judged = isWhole
        ? judgeDeadRules(modelResults)
        : { deadRules: [], results: modelResults };
      print(reporter.silentRules(model, judged.deadRules));
      // `merge` does not load the model, so each shard has recorded the source location of every
      // rule that it never saw fire. Drop the locations of the rules that another shard did fire.
      results.push(
        ...(isSharded ? withRuleSources(judged.results, judged.deadRules) : judged.results),
      );
    }

    const run: CheckAllReport = {
      version: 1,
      ...(isStrict && { strict: true }),
      ...(notRun.length > 0 && { notRun }),
      ...(interrupted && { interrupted }),
      ...(nightly.length > 0 && { nightly }),
      results,
    };
    return { run };
  });
};

const readReportFile = (file: string): ReportFile => {
  const json = readJson(file);
  const document: object = Object(json.value);
  if (!("version" in document && "results" in document))
    throw new UsageError(`${file}: not a report of check --all --json`);
  if (document.version !== 1)
    throw new UsageError(
      `${file}: a document of version ${JSON.stringify(document.version)}; ` +
        "only version 1 is supported",
    );
  return { file, document: decodeJsonFile(AllDocument, json) };
};

/** `strategos merge FILE...`: combines the results of several runs or shards into one report. */
import { findDeadRules, markVacuous, withRuleSources } from "../../analyses/suite/dead-rules.ts";
import { mergeReports, type ReportFile } from "../../analyses/suite/merge-reports.ts";
import { UsageError } from "../../base/errors.ts";
import { decodedAs, readJson } from "../../io/files/json-file.ts";
import { AllDocument } from "../../reports/documents/documents.ts";
import { checkCommand } from "../../reports/render/command-lines.ts";
import type { RerunCommand } from "../../reports/suite/reporter.ts";
import type { CheckResult } from "../../results/check-all-report.ts";
import type { Flags } from "../commands/all.ts";
import type { ExitStatus } from "../execute.ts";
import { executeSuite } from "../output/suite-output.ts";

export const runMerge = (files: readonly string[], flags: Flags<"merge">): Promise<ExitStatus> => {
  const { models, isSharded, interrupted, nightly } = mergeReports(files.map(readPart));
  const again: RerunCommand = (check) => checkCommand(check.module ?? check.model, check);
  return executeSuite(flags, again, ({ print }, { reporter }) => {
    const results: CheckResult[] = [];
    for (const [model, own] of models) {
      for (const result of own) print(reporter.onResult(result, null));
      const isWhole = !interrupted && nightly.every((check) => check.model !== model);
      // An unsharded run has already reported the rules that never fire, and an incomplete run cannot
      // detect them.
      const deadRules = isSharded && isWhole ? findDeadRules(own) : [];
      print(reporter.silentRules(model, deadRules));
      // Keep source locations only for rules that fired in no shard.
      results.push(...markVacuous(isSharded ? withRuleSources(own, deadRules) : own, deadRules));
    }
    return {
      version: 1,
      ...(interrupted && { interrupted }),
      ...(nightly.length > 0 && { nightly }),
      results,
    };
  });
};

const readPart = (file: string): ReportFile => {
  const read = readJson(file);
  const found: object = Object(read.value);
  if (!("version" in found && "results" in found))
    throw new UsageError(`${file}: not a report of check --all --json`);
  if (found.version !== 1)
    throw new UsageError(
      `${file}: a document of version ${JSON.stringify(found.version)}; ` +
        "only version 1 is supported",
    );
  return { file, document: decodedAs(AllDocument, read) };
};

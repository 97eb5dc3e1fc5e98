/** `strategos check --all [MODEL]`: checks every scenario and bug against its expected result. */
import {
  checkSubjects,
  type ModelListener,
  type RunningCheck,
} from "../../analyses/suite/check-all.ts";
import { nameOf } from "../../analyses/suite/names.ts";
import type { ShardChoice } from "../../analyses/suite/shards.ts";
import { UsageError } from "../../base/errors.ts";
import { discardingOnError } from "../../io/files/destination.ts";
import { loadCatalogue } from "../../io/loaders/catalogue.ts";
import { loadModel, type Loaded } from "../../io/loaders/load-model.ts";
import { updatesOf } from "../../io/pins/updates.ts";
import type { CheckpointFlags } from "../../jobs/checkpoint/checkpoints.ts";
import { runnerFor, type CoreFlags } from "../../jobs/pool.ts";
import { checkCommand } from "../../reports/render/command-lines.ts";
import { uncheckableText } from "../../reports/suite/text.ts";
import type { CheckAllReport, CheckResult } from "../../results/check-all-report.ts";
import { type LimitOptions } from "../../results/report.ts";
import { statusOfAll, type ExitStatus } from "../exit-status.ts";
import { limitsGiven } from "../options/limit-flags.ts";
import type { QueueFlags } from "../options/queue-option.ts";
import { reporterIn, type ReporterFlags } from "../options/reporter-flags.ts";
import { outputIn, type Output } from "../output/outputs.ts";
import { onInterrupt } from "../../io/process/interrupt.ts";
import { progressOf } from "../search-model.ts";

/** The flags of `check --all`. Search limits apply to each check separately. */
export interface AllFlags
  extends ReporterFlags, CheckpointFlags, LimitOptions, QueueFlags, CoreFlags {
  readonly update?: true;
  readonly shard?: ShardChoice;
  readonly nightly?: true;
  readonly cache?: string;
}

/** @param name the model to check; null for the whole catalogue. */
export const runAll = async (name: string | null, flags: AllFlags): Promise<ExitStatus> => {
  assertUpdateFlags(flags);
  const output = outputIn(flags, (check) => checkCommand(name ?? check.model, check));
  const report = await discardingOnError(output, () => checked(name, flags, output));
  output.end(report);
  return statusOfAll(report);
};

const checked = async (
  name: string | null,
  flags: AllFlags,
  output: Output,
): Promise<CheckAllReport> => {
  const cache =
    flags.cache === undefined
      ? null
      : new (await import("../../jobs/cache/check-cache.ts")).CheckCache(flags.cache, name);
  const subjects = await loadedBy(name);
  const updates = flags.update ? updatesOf(subjects) : null;
  const { signal, stopListening } = onInterrupt();
  const progress = progressOf<RunningCheck>(
    (check) => `${check.place} of ${check.count}, ${nameOf(check)}`,
  );
  const options = {
    ...limitsGiven(flags),
    ...(flags.shard !== undefined && { shard: flags.shard }),
    ...(flags.nightly && { nightly: true }),
    ...progress.options,
    signal,
    onResult: (result: CheckResult) => {
      progress.clear();
      output.print(output.onResult(result, updates?.statusOf(result) ?? null));
    },
  };
  try {
    const listener: ModelListener = {
      accepted: ({ model }, results) => updates?.write(model, results) ?? results,
      ended: ({ model }, deadRules) => {
        output.print(output.silentRules(model.name, deadRules));
        if (output.hasLines) output.print(uncheckableText(model) + (updates?.textOf(model) ?? ""));
      },
    };
    let runner = flags.queue
      ? (await import("../../jobs/queue/runners.ts")).checkRunnerOn(flags.queue, subjects)
      : runnerFor(flags, subjects);
    if (flags.checkpoint !== undefined)
      runner = (await import("../../jobs/checkpoint/checkpoints.ts")).withSubfolders(
        runner,
        subjects,
        flags,
      );
    runner = cache?.around(runner, flags.queue !== undefined) ?? runner;
    const report = await checkSubjects(subjects, options, listener, runner);
    return updates === null ? report : { ...report, updated: updates.all() };
  } finally {
    progress.clear();
    stopListening();
  }
};

/**
 * Rejects options that conflict with `--update`, which needs the results of all checks and a
 * reporter that can show the changes.
 * @throws UsageError
 */
const assertUpdateFlags = (flags: AllFlags): void => {
  if (flags.update !== true) return;
  if (flags.shard !== undefined)
    throw new UsageError("--update cannot be combined with --shard: it needs all results");
  const reporter = reporterIn(flags) ?? "text";
  if (reporter !== "text" && reporter !== "json")
    throw new UsageError(`--update needs the reporter text or json, not ${reporter}`);
};

const loadedBy = async (name: string | null): Promise<readonly Loaded[]> =>
  name === null
    ? (await loadCatalogue()).map((model) => ({ model, module: null }))
    : [await loadModel(name)];

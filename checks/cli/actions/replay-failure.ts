/**
 * `strategos replay FILE` for the saved run to an error of a model: reports whether the current
 * version of the model still fails in that run.
 */
import { modelDigest } from "../../analyses/check/identity.ts";
import { rewordUsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import type { FailureFile } from "../../io/files/trace-file.ts";
import type { Loaded } from "../../io/loaders/load-model.ts";
import { replay } from "../../replay.ts";
import { problemText } from "../../reports/check/failure-text.ts";
import { savedTraceEnding } from "../../reports/check/replay-ending.ts";
import { savedTraceText } from "../../reports/check/replay-text.ts";
import { recordedFailureOf } from "../../semantics/traces/recorded.ts";
import type { Flags } from "../commands/all.ts";
import { execute, type ExitStatus } from "../execute.ts";
import { failureFiles } from "../output/trace-files.ts";
import { replayContextOf } from "./replay-context.ts";
import { runWithinLimits } from "./replay-limits.ts";

export const runReplayFailure = (
  file: string,
  saved: FailureFile,
  loaded: Loaded,
  flags: Flags<"replay">,
): Promise<ExitStatus> => {
  const { model } = loaded;
  const { report, schema } = saved;
  const digest = modelDigest(model);
  const sameModel = digest === report.digest;
  const trace = recordedFailureOf(report, saved.rule, saved.trace);

  return execute(flags, "trace", async ({ signal }) => {
    const result = await runWithinLimits(signal, flags, () =>
      rewordUsageError(
        () => replay(model, trace, { verbose: flags.verbose === true }),
        (message) => `${file}: ${message}`,
      ),
    );

    const { story: _, problem, ...summary } = result;
    const { scenario, bug } = report;
    const replayed = problem && { ...report, $schema: undefined, digest, problem };
    return {
      // As for a violation, a replay passes if it reproduces what was recorded.
      conclusion: result.outcome === "fails" ? "passed" : "failed",
      document: { version: 1, model: model.name, scenario, bug, ...summary, sameModel, problem },
      text: () =>
        savedTraceText(
          report,
          problem ? problemText(problem, { verbose: flags.verbose === true }) : null,
        ),
      ending: () =>
        savedTraceEnding(report, result, {
          ...replayContextOf(loaded, report),
          isOfError: true,
          sameModel,
        }),
      files: (folder) =>
        replayed === undefined
          ? "no longer an error"
          : failureFiles(replayed, loaded, { schema }, commandLine("replay", file), folder),
    };
  });
};

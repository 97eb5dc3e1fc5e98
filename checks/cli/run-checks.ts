/** Helpers for commands that run the model checker: progress lines, and error messages. */
import type { Model } from "../../models/language/protocol.ts";
import { warnOfUnboundedChannel } from "../reports/check/advice-text.ts";
import { problemLine } from "../reports/check/stop-text.ts";
import type { ProgressLine } from "../reports/render/progress.ts";
import type { CheckOptions, Progress } from "../results/check-options.ts";
import type { CheckReport, UnboundedChannel } from "../results/report.ts";
import type { CommandSession } from "./execute.ts";

/**
 * Runs one check until it finishes, reaches a limit set on the command line, or Ctrl-C stops it.
 * @param label names the check in the progress line.
 * @param onStart called once when the search starts, after the options have been validated.
 */
export const checkWithProgress = async (
  session: CommandSession,
  model: Model,
  given: CheckOptions,
  label: string,
  onStart?: () => void,
): Promise<CheckReport> => {
  const options = { ...given, ...session.limits };
  const progressOptions = progressOfChecks(session, () => label, onStart);

  // These imports are lazy, so that a command that only formats an error does not load the engine.
  const { expectationOf, withPinnedSize } = await import("../analyses/suite/expectation.ts");
  const { check } = await import("../analyses/check/check.ts");

  const onProgress = (progress: Progress): void => {
    const scenario = options.scenario ?? Object.keys(model.scenarios)[0]!;
    // The state count recorded in the model predicts the size of a full check, but not of a search
    // for a witness (`seek`), which stops early.
    const isFullCheck = options.seek === undefined && options.faults === undefined;
    const shown = isFullCheck
      ? withPinnedSize(progress, expectationOf(model, options, scenario))
      : progress;
    progressOptions.onProgress(shown);
    given.onProgress?.(shown);
  };
  return check(model, { ...progressOptions, ...options, onProgress });
};

/**
 * Builds the callbacks and the abort signal for a series of checks. The callbacks show a progress
 * line for the current check, and warn of unbounded channels.
 * @param nameOf names a check in the progress line.
 * @param onStart called once when the first search starts, after its options have been validated.
 */
export const progressOfChecks = <Check = void>(
  { signal, progress }: CommandSession,
  nameOf: (check: Check) => string,
  onStart?: () => void,
) => {
  let current: { readonly name: string; readonly line: ProgressLine } | null = null;
  const lineOf = (check: Check): ProgressLine => {
    if (current === null) onStart?.();
    const name = nameOf(check);
    if (current?.name !== name) current = { name, line: progress(name) };
    return current.line;
  };

  return {
    signal,
    onProgress: (progress: Progress, check: Check): void => lineOf(check).show?.(progress),
    onPile: (channel: UnboundedChannel, check: Check): void => {
      lineOf(check).clear();
      warnOfUnboundedChannel(nameOf(check), channel);
    },
  };
};

type CheckIdentity = Pick<CheckReport, "model" | "scenario" | "bug">;

/** Prefixes a message for standard error with the model, and its bug or scenario. */
export const errorOfCheck = ({ model, scenario, bug }: CheckIdentity, message: string): string =>
  `${model}, ${bug ?? scenario}: ${message}`;

/**
 * The messages for standard error: one if the model is invalid or a rule of it never returned, and
 * otherwise none.
 */
export const problemErrors = (
  report: CheckIdentity & Pick<CheckReport, "problem">,
): readonly string[] =>
  report.problem === null ? [] : [errorOfCheck(report, problemLine(report.problem))];

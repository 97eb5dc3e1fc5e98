/** Runs checks for a command: shows their progress, and words their errors. */
import type { Model } from "../../models/language/protocol.ts";
import { warnOfUnboundedChannel } from "../reports/check/advice-text.ts";
import { problemLine } from "../reports/check/stop-text.ts";
import type { ProgressLine } from "../reports/render/progress.ts";
import type { CheckOptions, CheckReport, Progress, UnboundedChannel } from "../results/report.ts";
import type { CommandSession } from "./execute.ts";

/**
 * Runs one check until it ends, or a limit of the flags or Ctrl-C stops it.
 * @param what names the check in the progress line.
 * @param onStart see `progressOfChecks`.
 */
export const checkWithProgress = async (
  session: CommandSession,
  model: Model,
  given: CheckOptions,
  what: string,
  onStart?: () => void,
): Promise<CheckReport> => {
  const options = { ...given, ...session.limits };
  const shown = progressOfChecks(session, () => what, onStart);
  // Imported late, so that a command that only words an error does not load the engine.
  const { expectationOf, withPinnedSize } = await import("../analyses/suite/expectation.ts");
  const { check } = await import("../analyses/check/check.ts");
  const onProgress = (now: Progress): void => {
    const scenario = options.scenario ?? Object.keys(model.scenarios)[0]!;
    const isWhole = options.seek === undefined;
    shown.onProgress(isWhole ? withPinnedSize(now, expectationOf(model, options, scenario)) : now);
  };
  return check(model, { ...options, ...shown, onProgress });
};

/**
 * The options that show the progress of consecutive checks, and let Ctrl-C stop them.
 * @param nameOf names a check in the progress line.
 * @param onStart called once, as the first search starts, and so after any usage error.
 */
export const progressOfChecks = <Check = void>(
  { signal, progress }: CommandSession,
  nameOf: (one: Check) => string,
  onStart?: () => void,
) => {
  let shown: { readonly name: string; readonly line: ProgressLine } | null = null;
  const lineOf = (one: Check): ProgressLine => {
    if (shown === null) onStart?.();
    const name = nameOf(one);
    if (shown?.name !== name) shown = { name, line: progress(name) };
    return shown.line;
  };
  return {
    signal,
    onProgress: (now: Progress, one: Check): void => lineOf(one).show?.(now),
    onPile: (channel: UnboundedChannel, one: Check): void => {
      lineOf(one).clear();
      warnOfUnboundedChannel(nameOf(one), channel);
    },
  };
};

type Subject = Pick<CheckReport, "model" | "scenario" | "bug">;

/** Prefixes a message for standard error with the model, and its bug or scenario. */
export const errorOfCheck = ({ model, scenario, bug }: Subject, message: string): string =>
  `${model}, ${bug ?? scenario}: ${message}`;

/** The message for an invalid model, or for a rule that does not return; empty otherwise. */
export const problemErrors = (report: Subject & Pick<CheckReport, "problem">): readonly string[] =>
  report.problem === null ? [] : [errorOfCheck(report, problemLine(report.problem))];

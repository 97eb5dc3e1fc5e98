/** Runs one check with a progress line, and lets Ctrl-C stop it. */
import type { Model } from "../../models/language/protocol.ts";
import { warnOfUnboundedChannel } from "../reports/check/advice-text.ts";
import { progressLine, type ProgressLine } from "../reports/render/progress.ts";
import type { CheckOptions, CheckReport, UnboundedChannel, Progress } from "../results/report.ts";

/**
 * Runs one check, and shows its progress on a terminal.
 * @param what names the check in the progress line.
 * @param onStart see `progressOf`.
 */
export const explore = async (
  model: Model,
  options: CheckOptions,
  signal: AbortSignal,
  what: string = model.name,
  onStart?: () => void,
): Promise<CheckReport> => {
  // Imported late, so that commands that need only `onInterrupt` do not load the engine.
  const { expectationOf, withPinnedSize } = await import("../analyses/suite/expectation.ts");
  const { check } = await import("../analyses/check/check.ts");
  const progress = progressOf(() => what, onStart);
  const onProgress = (now: Progress): void => {
    const scenario = options.scenario ?? Object.keys(model.scenarios)[0]!;
    const isWhole = options.seek === undefined;
    progress.options.onProgress(
      isWhole ? withPinnedSize(now, expectationOf(model, { options }, scenario)) : now,
    );
  };
  try {
    return await check(model, { ...options, signal, ...progress.options, onProgress });
  } finally {
    progress.clear();
  }
};

interface ShownProgress<Check> {
  readonly options: {
    readonly onProgress: (progress: Progress, check: Check) => void;
    readonly onPile: (channel: UnboundedChannel, check: Check) => void;
  };
  /** Clears the progress line. Call it before writing anything else. */
  readonly clear: () => void;
}

/**
 * Callbacks that show the progress of consecutive checks.
 * @param nameOf names a check in the progress line.
 * @param onStart called once, as the first search starts, and so after any usage error.
 */
export const progressOf = <Check = void>(
  nameOf: (check: Check) => string,
  onStart?: () => void,
): ShownProgress<Check> => {
  let shown: { readonly name: string; readonly line: ProgressLine } | null = null;
  const lineOf = (check: Check): ProgressLine => {
    if (shown === null) onStart?.();
    const name = nameOf(check);
    if (shown?.name !== name) shown = { name, line: progressLine(name) };
    return shown.line;
  };
  return {
    options: {
      onProgress: (progress, check) => lineOf(check).show?.(progress),
      onPile: (channel, check) => {
        lineOf(check).clear();
        warnOfUnboundedChannel(nameOf(check), channel);
      },
    },
    clear: () => shown?.line.clear(),
  };
};

/**
 * `strategos scenes MODEL`: builds an indistinguishability argument that no decision rule works, or
 * shows that one does.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { assertScenes, scenes } from "../../analyses/scenes/scenes.ts";
import { commandLine } from "../../base/text.ts";
import { discardingOnError } from "../../io/files/destination.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import {
  choiceWords,
  assignmentsOf,
  type ParameterFlags,
} from "../../reports/render/command-lines.ts";
import { progressLine } from "../../reports/render/progress.ts";
import { jsonText } from "../../reports/render/terminal.ts";
import { pageOfScenes } from "../../reports/scenes/scenes-page.ts";
import { scenesText } from "../../reports/scenes/scenes-text.ts";
import { type LimitOptions } from "../../results/report.ts";
import type { ScenesOptions, ScenesReport } from "../../results/scenes-report.ts";
import type { ExitStatus } from "../exit-status.ts";
import { chosenParameters } from "../options/assignments.ts";
import { limitsGiven } from "../options/limit-flags.ts";
import {
  assertForceHasOut,
  destinationOf,
  writePage,
  type OutFlags,
} from "../output/page-files.ts";
import { writtenText } from "../output/trace-folder.ts";
import { onInterrupt } from "../../io/process/interrupt.ts";

/** The flags of `scenes`, as parsed by `commander`. */
export interface ScenesFlags extends ParameterFlags, LimitOptions, OutFlags {
  readonly json?: true;
}

export const runScenes = async (name: string, flags: ScenesFlags): Promise<ExitStatus> => {
  assertForceHasOut(flags);
  const { model } = await loadModel(name);
  // First check that the model supports indistinguishability proofs (the `scenes` command), or the
  // user would get a misleading error about an unknown parameter.
  assertScenes(model);
  const parameters = chosenParameters(model, assignmentsOf(flags));
  const destination = destinationOf("scenes", flags);
  const options = { parameters, ...limitsGiven(flags) };
  const report = await discardingOnError(destination, () => explored(model, options));
  const limits = limitsGiven(flags);
  if (destination !== null) {
    const command = commandLine("scenes", name, ...choiceWords(flags));
    writePage(destination, report, pageOfScenes(report, limits, command));
  }
  const written = destination === null ? "" : writtenText(destination);
  process.stdout.write(flags.json ? jsonText(report) : scenesText(report, limits) + written);
  return statusOf(report);
};

/** Runs the search with a progress line, and lets Ctrl-C stop it. */
const explored = async (model: Model, options: ScenesOptions): Promise<ScenesReport> => {
  const { signal, stopListening } = onInterrupt();
  const progress = progressLine(model.name);
  const onProgress = progress.show === undefined ? {} : { onProgress: progress.show };
  try {
    return await scenes(model, { ...options, signal, ...onProgress });
  } finally {
    progress.clear();
    stopListening();
  }
};

/**
 * The command exits with 0 whether or not a correct decision rule exists: models declare neither
 * result as expected.
 */
const statusOf = ({ outcome }: ScenesReport): ExitStatus => {
  if (outcome === "budget-exceeded") return 3;
  return outcome === "vacuous" ? 1 : 0;
};

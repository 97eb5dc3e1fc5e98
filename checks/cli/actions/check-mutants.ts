/** The parts of `strategos check MODEL --mutate` that follow the check itself. */
import type { Model } from "../../../models/language/protocol.ts";
import { withMutation } from "../../analyses/mutation/mutation.ts";
import { Deadline } from "../../base/deadline.ts";
import { commandLine } from "../../base/text.ts";
import type { Loaded } from "../../io/loaders/load-model.ts";
import { sourceOfLoaded } from "../../io/mutants/model-source.ts";
import {
  type MutationContext,
  mutationParts,
  mutationText,
} from "../../reports/check/mutation-text.ts";
import { choiceWords } from "../../reports/render/command-lines.ts";
import { mutantAnnotations } from "../../reports/suite/github.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import type { CheckReport } from "../../results/report.ts";
import type { Flags } from "../commands/all.ts";
import type { CommandSession } from "../execute.ts";
import { folderInWorkspace } from "../output/suite-output.ts";

export { assertMutable } from "../../analyses/mutation/mutation.ts";

/** Checks the mutants of a model that has passed, with a progress line. */
export const checkMutants = async (
  { signal, progress }: CommandSession,
  loaded: Loaded,
  options: CheckOptions,
  report: CheckReport,
): Promise<CheckReport> => {
  const line = progress(loaded.model.name);
  const clock = new Deadline();
  return withMutation(
    loaded.model,
    await sourceOfLoaded(loaded),
    { options: { ...options, signal }, report },
    (done, total) => line.showText?.(`mutant ${done + 1} of ${total}`, clock.elapsedSeconds),
  );
};

/** Renders the results of the mutants; null if the check has not passed, and so has none. */
export const outputOfMutants = (
  name: string,
  flags: Flags<"check">,
  { vocabulary }: Model,
  report: CheckReport,
) => {
  if (report.mutation === undefined) return null;
  const context: MutationContext = {
    inRounds: vocabulary.synchronous === true,
    verbose: flags.verbose === true,
    commandOf: ({ id, scenario }) => {
      const other = scenario !== report.scenario && { scenario };
      return commandLine("check", name, ...choiceWords({ ...flags, ...other, mutant: id }));
    },
  };
  return {
    text: mutationText(report.mutation, context),
    ending: mutationParts(report.mutation, context),
    annotations: mutantAnnotations(report, folderInWorkspace()),
  };
};

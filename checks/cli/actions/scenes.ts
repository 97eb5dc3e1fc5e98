/**
 * `strategos scenes MODEL`: builds an indistinguishability argument that no decision rule tolerates
 * the model's Byzantine nodes, or shows that a decision rule does. A scene is a run in the proof.
 */
import { withFourthGeneral } from "../../analyses/scenes/fourth-general.ts";
import { assertScenes, scenes } from "../../analyses/scenes/scenes.ts";
import { commandLine } from "../../base/text.ts";
import { withoutUndefined } from "../../base/values.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import { assignmentsOf, choiceWords } from "../../reports/render/command-lines.ts";
import { scenesEnding } from "../../reports/scenes/scenes-ending.ts";
import { pageOfScenes } from "../../reports/scenes/scenes-page.ts";
import { scenesText } from "../../reports/scenes/scenes-text.ts";
import { withRefusals } from "../../reports/render/refusals.ts";
import { conclusionOf, conclusionWithRefusals } from "../../results/conclusion.ts";
import type { Flags } from "../commands/all.ts";
import { execute, type ExitStatus } from "../execute.ts";
import { chosenParameters } from "../options/assignments.ts";

export const runScenes = async (name: string, flags: Flags<"scenes">): Promise<ExitStatus> => {
  const { model } = await loadModel(name);
  // Check that the model supports `scenes` before parsing the parameters. Otherwise `--traitors` on
  // a model without traitors would be reported as an unknown parameter, which hides the real
  // problem.
  assertScenes(model);
  const parameters = chosenParameters(model, assignmentsOf(flags));
  const command = commandLine("scenes", name, ...choiceWords(flags));

  return execute(flags, "scenes", async ({ limits, signal, progress }) => {
    const progressOptions = withoutUndefined({ onProgress: progress(model.name).show });
    const report = await scenes(model, { parameters, ...limits, signal, ...progressOptions });
    const fourth =
      flags.out === undefined
        ? null
        : await withFourthGeneral(model, report, { ...limits, signal });

    return {
      conclusion: conclusionWithRefusals(conclusionOf(report.outcome), report.refused),
      document: report,
      text: () => scenesText(report, flags.verbose),
      ending: () => withRefusals(scenesEnding(report, limits), report.refused),
      page: () => pageOfScenes(report, limits, command, fourth),
    };
  });
};

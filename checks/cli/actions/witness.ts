/**
 * `strategos witness MODEL PROPERTY`: finds a shortest trace that satisfies a reachability
 * (`sometimes`) property.
 */
import { commandLine } from "../../base/text.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import { assertWitness } from "../../model/properties/witnesses.ts";
import { boundsOf } from "../../reports/check/bounds-text.ts";
import { witnessText } from "../../reports/check/witness-text.ts";
import { choiceWords, pathLines } from "../../reports/render/command-lines.ts";
import { warnIfNightly } from "../../reports/suite/nightly-notice.ts";
import { conclusionOf } from "../../results/conclusion.ts";
import { witnessOf } from "../../results/narrowing.ts";
import type { WitnessFlags } from "../commands/understanding.ts";
import { execute, type ExitStatus } from "../execute.ts";
import { configurationGiven, limitsGiven } from "../options/given.ts";
import { TRACES } from "../output/out-folder.ts";
import { witnessFiles } from "../output/trace-files.ts";
import { checkWithProgress, problemErrors } from "../run-checks.ts";

export const runWitness = async (
  name: string,
  property: string,
  flags: WitnessFlags,
): Promise<ExitStatus> => {
  const { model } = await loadModel(name);
  assertWitness(model, property);
  const limits = limitsGiven(flags);
  const options = { ...(await configurationGiven(model, flags)), seek: property, ...limits };
  return execute(flags, TRACES, async (session) => {
    const report = await checkWithProgress(
      session,
      model,
      options,
      `${model.name} ${property}`,
      () => warnIfNightly(model, name, flags, ["witness", name, property]),
    );
    const errors = problemErrors(report);
    if (report.verdict === "invalid-model") return { conclusion: "invalid", errors };
    const found = witnessOf(report, property);
    const { witness } = found;
    const commands = [
      commandLine("witness", name, property, ...choiceWords(flags)),
      ...pathLines(name, witness === null ? [] : [witness], choiceWords(flags)),
    ];
    const words = { title: "witness", end: `meets ${property}`, commands };
    const inRounds = model.vocabulary.synchronous === true;
    return {
      conclusion: conclusionOf(found.status),
      document: found,
      text: () =>
        witnessText(found, { inRounds, bounds: boundsOf(model, report), limits, again: commands }),
      files: () =>
        witness === null
          ? "no witness"
          : {
              schema: "witness",
              texts: witnessFiles(model, found, witness, words, `${property} is met`),
            },
      errors,
    };
  });
};

/**
 * `strategos witness MODEL PROPERTY`: finds a shortest trace that satisfies a reachability
 * (`sometimes`) property.
 */
import { commandLine } from "../../base/text.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import { assertWitness } from "../../model/properties/witnesses.ts";
import { scopeOf } from "../../reports/check/bounds-text.ts";
import { problemText } from "../../reports/check/failure-text.ts";
import { problemEnding } from "../../reports/check/problem-ending.ts";
import { savingCommand } from "../../reports/check/next-command.ts";
import { overridesOf, subjectOfCheck } from "../../reports/check/titles.ts";
import { witnessEnding } from "../../reports/check/witness-ending.ts";
import { witnessText } from "../../reports/check/witness-text.ts";
import { choiceWords, replayCommands } from "../../reports/render/command-lines.ts";
import { warnIfNightly } from "../../reports/suite/nightly-notice.ts";
import { withRefusals } from "../../reports/render/refusals.ts";
import { conclusionOf, conclusionWithRefusals } from "../../results/conclusion.ts";
import { witnessOf } from "../../results/narrowing.ts";
import type { Flags } from "../commands/all.ts";
import { execute, type ExitStatus } from "../execute.ts";
import { configurationFromFlags } from "../options/given.ts";
import { violationFiles, witnessFiles } from "../output/trace-files.ts";
import { checkWithProgress, problemErrors } from "../run-checks.ts";

export const runWitness = async (
  name: string,
  property: string,
  flags: Flags<"witness">,
): Promise<ExitStatus> => {
  const loaded = await loadModel(name);
  const { model } = loaded;
  assertWitness(model, property);
  const options = { ...(await configurationFromFlags(model, flags)), seek: property };

  return execute(flags, "trace", async (session) => {
    const { limits } = session;
    const warn = () => warnIfNightly(model, name, flags, ["witness", name, property]);
    const label = `${model.name} ${property}`;
    const report = await checkWithProgress(session, model, options, label, warn);
    const defects = problemErrors(report);
    const searchCommand = commandLine("witness", name, property, ...choiceWords(flags));
    const { problem } = report;
    const overrides = overridesOf(model, report);
    if (problem !== null && (problem.trace !== undefined || report.verdict === "invalid-model"))
      return {
        conclusion: "invalid",
        text: () => problemText(problem, { verbose: flags.verbose === true }),
        ending: () => problemEnding(subjectOfCheck(report, { overrides }), problem),
        files: violationFiles(report, loaded, { schema: "check" }, searchCommand),
        defects,
      };

    const witnessReport = witnessOf(report, property);
    const { witness } = witnessReport;
    const commands = [
      searchCommand,
      ...replayCommands(name, witness === null ? [] : [witness], choiceWords(flags)),
    ];
    const captions = { title: "witness", end: `meets ${property}`, commands };
    const context = {
      inRounds: model.vocabulary.synchronous === true,
      ...scopeOf(model, report),
      overrides,
      limits,
      verbose: flags.verbose === true,
      again: commands,
      ...(flags.out === undefined && { next: savingCommand(commands, "a page") }),
    };
    return {
      conclusion: conclusionWithRefusals(conclusionOf(witnessReport.status), witnessReport.refused),
      document: witnessReport,
      text: () => witnessText(witnessReport, context),
      ending: () => withRefusals(witnessEnding(witnessReport, context), witnessReport.refused),
      files: () => {
        if (witness === null) return "no witness";
        const texts = witnessFiles(model, witnessReport, witness, captions, `${property} is met`);
        return { schema: "witness", texts };
      },
      errors: defects,
    };
  });
};

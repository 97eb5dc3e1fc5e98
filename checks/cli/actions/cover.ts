/** `strategos cover MODEL`: writes runs that cover a model, as tests for code in any language. */
import { readdirSync } from "node:fs";
import { commandLine } from "../../base/text.ts";
import { cover } from "../../cover.ts";
import { prepareDestination } from "../../io/files/destination.ts";
import { forOption } from "../../io/files/errors.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import { scopeOf } from "../../reports/check/bounds-text.ts";
import { overridesOf } from "../../reports/check/titles.ts";
import { savingCommand } from "../../reports/check/next-command.ts";
import { limitWords } from "../../reports/check/stop-text.ts";
import { coverEnding } from "../../reports/cover/cover-ending.ts";
import { coverText } from "../../reports/cover/cover-text.ts";
import { choiceWords } from "../../reports/render/command-lines.ts";
import type { NextStep } from "../../reports/render/ending.ts";
import { warnIfNightly, warnIfSampled } from "../../reports/suite/nightly-notice.ts";
import { withRefusals } from "../../reports/render/refusals.ts";
import { conclusionOfReport } from "../../results/conclusion.ts";
import { REDUCTIONS } from "../../results/constants.ts";
import type { CoverReport } from "../../results/cover-report.ts";
import type { Flags } from "../commands/all.ts";
import { execute, type ExitStatus } from "../execute.ts";
import { configurationFromFlags, limitsFromFlags } from "../options/given.ts";
import type { OutFiles } from "../output/out-folder.ts";
import { problemErrors, progressOfChecks } from "../run-checks.ts";

const STEM = "cover";
/** The runs come from a search without reductions, so their bounds name none. */
const UNREDUCED = REDUCTIONS.map((reduction) => ({ reduction, property: null }));

export const runCover = async (name: string, flags: Flags<"cover">): Promise<ExitStatus> => {
  const { model } = await loadModel(name);
  const options = await configurationFromFlags(model, flags);

  return execute(flags, STEM, async (session) => {
    const { limits } = session;
    const { out, force = false } = flags;
    // The number of runs is not known yet, so every run file in the folder counts as one that would
    // be overwritten.
    if (out !== undefined) prepareDestination(out, runFilesIn(out), force);

    warnIfSampled(model, flags, "cover");
    const warn = () => warnIfNightly(model, name, flags, ["cover", name]);
    const progress = progressOfChecks(session, () => model.name, warn);
    const { files, ...report } = await cover(model, { ...options, ...limits, ...progress });
    const context = {
      ...scopeOf(model, { ...report, fallbacks: UNREDUCED }),
      inRounds: false,
      overrides: overridesOf(model, report),
      limits,
      verbose: flags.verbose === true,
      again: [],
      next: nextStepOf(name, flags, report),
    };
    return {
      conclusion: conclusionOfReport(report),
      document: report,
      text: () => coverText(report, context),
      ending: () =>
        withRefusals(
          coverEnding(report, context),
          report.verdict === "covered" ? report.refused : [],
        ),
      files: (folder) => (report.runs.length === 0 ? "no runs" : outFilesOf(files, folder)),
      defects: problemErrors(report),
    };
  });
};

const runFilesIn = (folder: string): readonly string[] =>
  forOption("--out", () => readdirSync(folder))
    .filter((file) => /^cover\.\d+\.itf\.json$/.test(file))
    .toSorted();

/** The runs to write. Those of an earlier, larger set are deleted, so that no test replays them. */
const outFilesOf = (files: Readonly<Record<string, string>>, folder: string): OutFiles => {
  const names = new Set([...Object.keys(files), ...runFilesIn(folder)]);
  const texts = [...names].map(
    (file) => [file.slice(STEM.length + 1), files[file] ?? null] as const,
  );
  return { schema: "cover", texts: Object.fromEntries(texts) };
};

const nextStepOf = (
  name: string,
  flags: Flags<"cover">,
  { verdict, check }: CoverReport,
): NextStep => {
  const words = [name, ...choiceWords(flags), ...limitWords(limitsFromFlags(flags))];
  if (check.property !== null) {
    const violated = choiceWords({ ...flags, property: [check.property] });
    return savingCommand([commandLine("check", name, ...violated)], "a page and a regression test");
  }
  if (check.verdict === "budget-exceeded")
    return {
      text: "learn why the check does not finish:",
      lines: [commandLine("check", ...words)],
    };
  if (verdict === "budget-exceeded")
    return { text: "bound the scenario, or let the search go further" };
  if (verdict !== "covered")
    return { text: "correct the model or the scenario, until check passes" };
  if (flags.out !== undefined)
    return {
      text: `the runs are test cases: replay the files in the folder ${flags.out} against your code, as this example does:`,
      lines: ["node_modules/strategos/examples/cover/check_service.py"],
    };
  return {
    text: "write the runs, as tests for your code:",
    lines: [commandLine("cover", ...words, "--out", "runs")],
  };
};

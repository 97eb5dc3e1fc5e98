/**
 * Checks a draft, which is a model as it stands in the playground's editor, and words the result.
 * The verdict is not compared with the model's `expect`, whose counts any edit would make wrong.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { check } from "../../analyses/check/check.ts";
import type { PlaySetting } from "../../analyses/play/link.ts";
import { commandLine, sanitize } from "../../base/text.ts";
import { picked } from "../../base/values.ts";
import { instanceOf } from "../../model/instance.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import { conclusionOf } from "../../results/conclusion.ts";
import type { CheckReport } from "../../results/report.ts";
import { beyondBounds } from "../check/beyond-bounds.ts";
import { boundsOf } from "../check/bounds-text.ts";
import { checkEnding } from "../check/check-ending.ts";
import { pageOfFailure } from "../check/failure-page.ts";
import { problemLine } from "../check/stop-text.ts";
import { type Ending, endingView, extendEnding } from "../render/ending.ts";
import type { TracePage } from "../trace/page-data.ts";
import { instanceOfTrace, pageOfCheck } from "../trace/trace-page.ts";
import type { DraftFile, DraftResult } from "./document.ts";
import { lineOfPart, lineOfPlace } from "./error-lines.ts";

/** A browser does not say how much memory is left. There is no time limit, since the user can stop. */
const LIMITS = { maxStates: 3_000_000 };

/** @throws UsageError if the scenario or the bug is unknown or malformed. */
export const checkDraft = async (
  model: Model,
  draft: DraftFile,
  setting: PlaySetting,
  observers: Pick<CheckOptions, "signal" | "onProgress">,
): Promise<DraftResult> => {
  const selection = picked(setting, "scenario", "bug");
  const report = await check(model, { ...selection, ...observers, ...LIMITS });
  const { problem, scenario, bug } = report;
  const bugWords = bug === null ? [] : ["--bug", bug];
  const command = commandLine("check", draft.file, "--scenario", scenario, ...bugWords);
  const nodes = report.adversary === null ? 0 : instanceOf(model, selection).nodes.length;

  return {
    ending: endingView(conclusionOf(report.verdict), endingOf(model, report, nodes, command)),
    page: pageOf(model, report, command),
    error: problem && {
      message: sanitize(problemLine({ ...problem, source: null })),
      line:
        lineOfPlace(draft, `${problem.thrownAt} ${problem.source} ${problem.message}`) ??
        lineOfPart(draft, problem.rule),
    },
  };
};

const endingOf = (model: Model, report: CheckReport, nodes: number, command: string): Ending => {
  const { verdict, scenario, property, bug, problem } = report;
  const ending = checkEnding(report, {
    bounds: problem === null ? boundsOf(model, report) : [],
    nodes,
    inRounds: model.vocabulary.synchronous === true,
    limits: LIMITS,
    verbose: false,
    decidesAll: false,
    hasAllCoverage: false,
    continuesTrace: false,
    wanted: { counterexamples: 1, samples: false },
    hints: [],
    again: [],
    ...(verdict === "holds-within-bounds" && { beyondPass: beyondBounds(model, report, []) }),
  });
  if (verdict === "budget-exceeded") {
    const text = "choose a smaller scenario, or save the file and check it in a terminal:";
    return { ...ending, next: { text, lines: [command] } };
  }

  // Users would otherwise blame their edit for a violation that the scenario exists to show.
  const expected = model.scenarios[scenario]?.expect;
  return bug === null && expected?.verdict === "violated" && expected.property === property
    ? extendEnding(ending, { details: ["This scenario is meant to show this violation."] })
    : ending;
};

const pageOf = (model: Model, report: CheckReport, command: string): TracePage | null => {
  const { problem, counterexample } = report;
  const trace = problem?.trace ?? counterexample;
  if (trace === null) return null;

  const instance = instanceOfTrace(model, report, trace);
  return problem === null
    ? pageOfCheck(report, trace, instance, () => [command])
    : pageOfFailure(report, { ...problem, trace }, instance, command);
};

/**
 * Checks a draft, which is a model as it stands in the playground's editor, and words the result.
 * The counts in the model's `expect` are ignored, since any edit would make them wrong.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { check } from "../../analyses/check/check.ts";
import { findHarm, type Harm, isIntended } from "../../analyses/play/edit-harm.ts";
import type { PlaySetting } from "../../analyses/play/link.ts";
import { expectationOfResult } from "../../analyses/suite/expectation.ts";
import { InvalidModel, unlessThrows } from "../../base/errors.ts";
import { canRunUntimed } from "../../base/host/browser/edited-file.ts";
import { commandLine, nonEmptyTexts, sanitize } from "../../base/text.ts";
import { picked } from "../../base/values.ts";
import { compareWithOriginal } from "../../model/edit.ts";
import { instanceOf } from "../../model/instance.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import { conclusionOfReport } from "../../results/conclusion.ts";
import type { CheckReport } from "../../results/report.ts";
import { beyondBounds } from "../check/beyond-bounds.ts";
import { scopeOf } from "../check/bounds-text.ts";
import { checkEnding } from "../check/check-ending.ts";
import { pageOfFailure } from "../check/failure-page.ts";
import { problemLine } from "../check/stop-text.ts";
import { outOfReachTexts } from "../check/violation-ending.ts";
import { type Ending, endingView, extendEnding } from "../render/ending.ts";
import { withRefusals } from "../render/refusals.ts";
import type { TracePage } from "../trace/page-data.ts";
import { instanceOfTrace, pageOfCheck } from "../trace/trace-page.ts";
import type { DraftFile, DraftResult } from "./document.ts";
import { lineOfPart, lineOfPlace } from "./error-lines.ts";
import { harmParts } from "./harm-text.ts";
import { refuseMisspeltFields } from "./misspelt-fields.ts";
import { withPropertyDoc } from "./property-doc.ts";
import { replaySlip } from "./slip-run.ts";

/**
 * The number of states is limited in place of memory, which a browser does not report. There is no
 * time limit, since the user can stop the check.
 */
const LIMITS = { maxStates: 3_000_000 };

/**
 * @param original the model that the user has edited, if its rules are known to be correct.
 * @throws UsageError if the scenario or the bug is unknown or malformed.
 */
export const checkDraft = async (
  written: Model,
  draft: DraftFile,
  setting: PlaySetting,
  observers: Pick<CheckOptions, "signal" | "onProgress">,
  original?: Model,
): Promise<DraftResult> => {
  if (draft.slip !== undefined) return replaySlip(written, original!, draft, draft.slip);

  const selection = picked(setting, "scenario", "bug");
  const instance = unlessThrows(InvalidModel, () => instanceOf(written, selection));
  if (instance !== null) refuseMisspeltFields(draft.text, instance);

  const options = { ...selection, ...observers, ...LIMITS, probeProperties: true };
  if (original !== undefined) compareWithOriginal(written, original, selection);
  const harm = await (draft.isEdited ? findHarm : checkAsWritten)(written, options);
  const { model, report: checked } = harm.worst;
  // Only the page names the faulty step, since the editor shows it right below the ending.
  const { faultyStep: _, ...report } = checked;
  const { problem, scenario } = report;
  const command = commandOf(draft, harm);
  const nodes =
    report.adversary === null ? 0 : instanceOf(model, { ...selection, scenario }).nodes.length;
  const ending = withRefusals(
    extendEnding(endingOf(model, report, nodes, command), harmParts(harm)),
    report.verdict === "holds-within-bounds" ? report.refused : [],
  );
  const page = pageOf(model, isIntended(model, report) ? report : checked, command);

  return {
    ending: endingView(conclusionOfReport(report), ending),
    page: page && withPropertyDoc(page, draft),
    error: problem && {
      message: sanitize(problemLine({ ...problem, source: null })),
      line:
        lineOfPlace(draft, `${problem.thrownAt} ${problem.source} ${problem.message}`) ??
        lineOfPart(draft, problem.rule),
    },
  };
};

/**
 * Returns the command that repeats the check in a terminal. Unlike the editor, it does not drop a hint
 * that the edit contradicts.
 */
const commandOf = ({ file }: DraftFile, harm: Harm): string => {
  const { scenario, bug, property, method } = harm.worst.report;
  return commandLine(
    "check",
    file,
    "--scenario",
    scenario,
    ...(bug === null ? [] : ["--bug", bug]),
    ...(property === null || harm.others.length === 0 ? [] : ["--property", property]),
    ...(method === "simulation" ? ["--fastest"] : []),
  );
};

const checkAsWritten = async (model: Model, options: CheckOptions): Promise<Harm> => ({
  worst: { model, dropped: [], report: await check(model, options) },
  others: [],
});

/** Names what a pass in a browser leaves open, and warns if the model expects a failure. */
const doubtsOfPass = (model: Model, report: CheckReport): Partial<Ending> => {
  const { verdict, of } = expectationOfResult(model, report);
  return {
    notCovered: nonEmptyTexts([
      !canRunUntimed() && "whether each property can fail at all (a terminal tests that)",
    ]),
    warnings: nonEmptyTexts([
      verdict !== report.verdict && `a failure is expected${of}, so this check fails in a terminal`,
    ]),
  };
};

const endingOf = (model: Model, report: CheckReport, nodes: number, command: string): Ending => {
  const { verdict, problem } = report;
  // The editor marks the line that throws, so the ending names that line and not the rule's first.
  const located = problem && { ...problem, source: problem.thrownAt ?? problem.source };
  const ending = checkEnding(
    { ...report, problem: located },
    {
      ...(problem === null ? scopeOf(model, report) : { bounds: [] }),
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
      ...(verdict === "holds-within-bounds" && {
        beyondPass: beyondBounds(model, report),
        leftOut: doubtsOfPass(model, report),
      }),
    },
  );
  if (verdict === "budget-exceeded") {
    const text = "choose a smaller scenario, or save the file and check it in a terminal:";
    return { ...ending, next: { text, lines: [command] } };
  }

  // The page of a counterexample explains it, so the ending says nothing twice.
  const brief =
    report.counterexample === null
      ? ending
      : { ...ending, details: outOfReachTexts(report.counterexample), notCovered: [] };
  return isIntended(model, report)
    ? extendEnding(brief, { details: ["This scenario is meant to show this violation."] })
    : brief;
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

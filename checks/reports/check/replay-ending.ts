/** Words the endings of `replay` for a model: of a saved trace, and of a path or link. */
import { counted, listed, nonEmptyTexts } from "../../base/text.ts";
import type { Problem } from "../../results/report.ts";
import type { Followed } from "../../results/simulate-report.ts";
import { type Ending, extendEnding, type NextStep } from "../render/ending.ts";
import { lengthUnit } from "../render/numbers.ts";
import { problemLine } from "./stop-text.ts";
import { type CheckSubject, type ScenarioContext, subjectOfCheck } from "./titles.ts";
import { violationEnding } from "./violation-ending.ts";

interface ReplayContext extends Pick<ScenarioContext, "overrides"> {
  readonly inRounds: boolean;
  /** The command that checks all runs of the replayed scenario. */
  readonly checkCommand: string;
}

interface SavedTraceContext extends ReplayContext {
  /** Whether the trace leads to an error of the model, rather than to a violation. */
  readonly isOfError: boolean;
  readonly sameModel: boolean;
}

interface ReplayedTrace {
  readonly outcome: "violates" | "fails" | "holds" | "cannot-happen" | "unknown";
  /** The violated property or, for the run to an error, the function that has failed. */
  readonly property: string;
  readonly length: number;
  readonly reason: string | null;
  readonly problem?: Problem;
}

const REPLAY_AGAIN: NextStep = {
  text: "unless this failure is intended, correct the model, and repeat this command",
};

const otherRuns = ({ checkCommand }: ReplayContext): Partial<Ending> => ({
  notCovered: ["all other runs"],
  next: { text: "see whether another run fails:", lines: [checkCommand] },
});

export const savedTraceEnding = (
  recorded: CheckSubject,
  replayed: ReplayedTrace,
  context: SavedTraceContext,
): Ending => {
  const { outcome, reason, problem } = replayed;
  return {
    subject: subjectOfCheck(recorded, context),
    kind: "replay",
    result: resultText(replayed, context),
    details: nonEmptyTexts([
      reason,
      problem && problemLine(problem),
      !context.sameModel &&
        "The trace was recorded for another version of this model, or of Strategos.",
    ]),
    ...(outcome === "violates" || outcome === "fails"
      ? { next: REPLAY_AGAIN }
      : otherRuns(context)),
  };
};

const resultText = (
  { outcome, property, length }: ReplayedTrace,
  { inRounds, isOfError }: SavedTraceContext,
): string => {
  const after = `after ${counted(length, lengthUnit(inRounds))}`;
  switch (outcome) {
    case "violates":
      return `the run still violates ${property} ${after}`;
    case "fails":
      return `${property} still fails ${after}`;
    case "holds":
      return isOfError
        ? `${property} no longer fails ${after}`
        : `the run no longer violates ${property}`;
    case "cannot-happen":
      return `the run ${isOfError ? `in which ${property} failed` : `that violated ${property}`} is no longer possible`;
    case "unknown":
      return `${property} is not checked`;
  }
};

interface PathContext extends ReplayContext {
  /** What to do if the path violates a property. */
  readonly next: NextStep;
  /** Why the search for the goal of an `alwaysPossible` property has given up, if it has. */
  readonly gaveUp: string | undefined;
}

export const followedPathEnding = (followed: Followed, context: PathContext): Ending => {
  const { outcome, property, trace, notChecked = [] } = followed;
  const { inRounds, gaveUp, next } = context;
  const subject = subjectOfCheck(followed, context);
  const steps = counted(trace.length, lengthUnit(inRounds));
  const notCovered = nonEmptyTexts([
    notChecked.length > 0 && `${listed(notChecked)} (${gaveUp ?? "not checked"})`,
  ]);

  switch (outcome) {
    case "violates":
      return extendEnding(
        violationEnding(subject, property!, trace, inRounds, followed.faultyStep),
        {
          kind: "replay",
          notCovered,
          next,
        },
      );
    case "meets":
      return { subject, result: `this run meets ${property} after ${steps}`, notCovered };
    case "holds": {
      const result = `this run of ${steps} violates nothing${notChecked.length > 0 ? " that was checked" : ""}`;
      return extendEnding({ subject, kind: "replay", result, notCovered }, otherRuns(context));
    }
  }
};

/** Words what simulation or lemmas have found before the search of the same check has ended. */
import type { CheckReport, Method } from "../../results/report.ts";
import { type Ending, extendEnding } from "../render/ending.ts";
import { progressLine } from "../render/progress.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { assumingText, printSubjectWarning } from "./caveats.ts";
import { adviceItem } from "./diagnosis-text.ts";
import { lemmaAdvice, type LemmaCommand } from "./lemma-advice.ts";
import { subjectOfCheck } from "./titles.ts";

export interface AnswerCommands {
  readonly lemmas: LemmaCommand;
  /** Returns the command that shows a report's counterexample. */
  readonly replay: (report: CheckReport) => string;
}

const finderOf = (method: Method): string =>
  method === "lemmas" ? "local lemmas" : "guided simulation";

const answerText = (answer: NonNullable<CheckReport["earlyAnswer"]>): string => {
  const { method, property } = answer;
  const finding =
    property === null
      ? "proved that no property is violated"
      : `found that ${property} is violated`;
  return `${finderOf(method)} ${finding}${assumingText(answer)}`;
};

/** Prints the result of simulation or lemmas at once, since the exhaustive search may never end. */
export const announceAnswer = (raw: CheckReport, commands: AnswerCommands): void => {
  const report = sanitizeReport(raw);
  const hasVerdict = report.verdict === "violated" || report.fastest === undefined;
  const items = hasVerdict
    ? verdictItems(report, commands)
    : lemmaAdvice(report, undefined, commands.lemmas);
  if (items.length === 0) return;

  progressLine(report.model).clear();
  printSubjectWarning(
    subjectOfCheck(report),
    hasVerdict ? answerText(report) : "local lemmas have ended, and the search goes on",
  );
  process.stderr.write(`${items.join("\n")}\n`);
};

const verdictItems = (report: CheckReport, commands: AnswerCommands): readonly string[] => {
  const { verdict, fastest, warnings } = report;
  const isViolated = verdict === "violated";
  const aim = isViolated
    ? "a shortest counterexample; press Ctrl-C to see this one now"
    : "exact counts and coverage; Ctrl-C leaves the check incomplete";
  return [
    ...warnings.map((warning) => adviceItem(`warning: ${warning}`)),
    adviceItem(
      fastest === undefined
        ? `the search goes on for ${aim}; --fastest is quicker`
        : "the search goes on for further counterexamples",
    ),
    isViolated
      ? adviceItem("to see this counterexample", commands.replay(report))
      : adviceItem("to see what the proof covers", commands.lemmas(null)),
  ];
};

const STOPS = {
  time: "ran out of time",
  memory: "ran out of memory",
  heap: "ran out of JavaScript heap",
  interrupt: "was interrupted",
};

/** Adds to the ending of a stopped search what another method has answered. */
export const withEarlyAnswer = (ending: Ending, report: CheckReport): Ending => {
  const { method, answeredAfter, earlyAnswer } = report;
  if (earlyAnswer !== undefined && answeredAfter === undefined)
    return {
      ...ending,
      details: [`Before that, ${answerText(earlyAnswer)}.`],
      next: { text: "add --fastest, which reports this answer without waiting for the search" },
    };
  if (answeredAfter === undefined) return ending;

  const stop = `The search ${STOPS[answeredAfter]}`;
  return extendEnding(ending, {
    details: [`${stop}, so this is the answer of ${finderOf(method)}; --fastest gives it sooner.`],
  });
};

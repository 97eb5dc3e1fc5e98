/** Words the ending of a model that is refused: what is wrong and where, and then what to write. */
import { nonEmptyTexts } from "../../base/text.ts";
import type { Problem } from "../../results/report.ts";
import type { Ending, NextStep } from "../render/ending.ts";

/**
 * @param subject stands in for the source line, if that is unknown.
 * @param next a remedy that a trial has found, which is better than the problem's own.
 */
export const problemEnding = (subject: string, problem: Problem, next?: NextStep): Ending => {
  const { source, thrownAt, rule, field, message, summary } = problem;
  const [mistake] = problem.remedy === undefined ? withoutAdvice(message) : [message];
  return {
    subject: source ?? thrownAt ?? subject,
    result: summary ?? nonEmptyTexts([rule, field, mistake]).join(": "),
    next: next ?? problemRemedy(problem),
  };
};

export const problemRemedy = ({ thrownAt, rule, message, remedy }: Problem): NextStep => {
  const [, advice] = withoutAdvice(message);
  const place = thrownAt === undefined ? rule : `${thrownAt}, where ${rule} throws`;
  return { text: remedy ?? advice ?? `correct ${place}` };
};

/** Words an error that has kept the model `name` from being loaded or set up, so that it has no report. */
export const refusalEnding = (name: string, message: string): Ending => {
  const [, line, rest] = /^(\S+:\d+): ([^]*)$/.exec(message) ?? [];
  const unnamed = message.startsWith(`${name}: `) ? message.slice(name.length + 2) : message;
  const [result, advice] = withoutAdvice(rest ?? unnamed.replace(`${name} exports`, "it exports"));
  return {
    subject: line ?? name,
    result,
    next: { text: advice ?? `correct ${line ?? name}, and repeat this command` },
  };
};

/** Matches the punctuation between a mistake and the advice with which many messages end. */
const BEFORE_ADVICE = /[;:] (?=(?:write|did you mean|add|use|give|make|name|remove|save|export) )/;

const withoutAdvice = (message: string): readonly [mistake: string, advice?: string] => {
  const at = message.search(BEFORE_ADVICE);
  return at < 0 ? [message] : [message.slice(0, at), message.slice(at + 2)];
};

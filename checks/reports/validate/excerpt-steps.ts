/** Describes the steps of an excerpt of logs, briefly however large their messages are. */
import { counted, truncated } from "../../base/text.ts";
import { groupedBy } from "../../base/values.ts";
import type { ExcerptStep, LogExcerpt } from "../../results/log-excerpt.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import { messageText } from "../trace/message-text.ts";
import { changesText } from "../trace/phrases.ts";
import { sentenceOf } from "../trace/steps-text.ts";
import { rangesOf } from "../trace/swimlane/lanes.ts";

const [MAX_TEXT, MAX_VALUE] = [200, 60];

export const excerptHeading = ({ steps }: LogExcerpt): string =>
  `excerpt: the ${counted(steps.length, "step")} that ${steps.length === 1 ? "matters" : "matter"}`;

/** What the node does, and the messages that the model sends. */
export const excerptSentence = (step: ExcerptStep): string => {
  const { action, node, message, at, sends, from } = step;
  const doing =
    action !== "turn"
      ? sentenceOf({ ...step, from: from ?? "any node" })
      : `${node} ${message === null && at !== null ? "logs its state" : "starts"}`;
  const sent = [...groupedBy(sends, messageText)]
    .map(([text, some]) => `sends ${text} to ${rangesOf(some.map(({ to }) => to))}`)
    .join(", ");
  return [doing, ...(sent === "" ? [] : [sent])]
    .map((text) => truncated(text, MAX_TEXT))
    .join(", ");
};

export const excerptChanges = (
  { node, before, state }: ExcerptStep,
  { arrays }: LogExcerpt,
): readonly string[] => {
  const text = changesText(before, state, arrays?.[node!], MAX_VALUE);
  return text === null ? [] : [truncated(text, MAX_TEXT)];
};

/** Null for a step that the run takes. */
export const statusText = (
  { status }: ExcerptStep,
  verdict: ValidateReport["verdict"],
): string | null => {
  if (status !== "rejected") return status === "undone" ? "undone by the restart" : null;
  return verdict === "not-explained" ? "not explained" : "the best run ends here";
};

export const logPlaceText = ({ at }: ExcerptStep): string =>
  at === null ? "not logged" : `${at.file}:${at.line}`;

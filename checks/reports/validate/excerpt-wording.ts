/**
 * Describes the steps of a log excerpt: the few steps that lead to a rejected line or a violation
 * in `validate`. Real messages and states can be large, so all texts are truncated.
 */
import { counted, truncated } from "../../base/text.ts";
import type { ExcerptStep, LogExcerpt, ValidateReport } from "../../results/validate-report.ts";
import { nodeRanges } from "../render/node-ranges.ts";
import { messageText } from "../trace/message-text.ts";
import { changesText } from "../trace/phrases.ts";
import { sentenceOf } from "../trace/steps-text.ts";

const MAX_TEXT = 200;
const MAX_VALUE = 60;

export const excerptWords = (
  { steps, arrays }: LogExcerpt,
  verdict: ValidateReport["verdict"],
) => ({
  heading: `excerpt: the ${counted(steps.length, "step")} that ${steps.length === 1 ? "matters" : "matter"}`,
  steps: steps.map((step) => {
    const { node, before, state, at } = step;
    const changes = changesText(before, state, arrays?.[node!], MAX_VALUE);
    return {
      sentence: excerptSentence(step),
      changes: changes === null ? [] : [truncated(changes, MAX_TEXT)],
      place: at === null ? "not logged" : `${at.file}:${at.line}`,
      status: statusOf(step, verdict),
    };
  }),
});

/** Describes a logged step: the node's action, and the messages that the model sends in it. */
const excerptSentence = (step: ExcerptStep): string => {
  const { action, node, message, at, sends, from } = step;
  const actionText =
    action !== "turn"
      ? sentenceOf({ ...step, from: from ?? "any node" })
      : `${node} ${message === null && at !== null ? "logs its state" : "starts"}`;
  const sent = [...Map.groupBy(sends, messageText)]
    .map(([text, group]) => `sends ${text} to ${nodeRanges(group.map(({ to }) => to))}`)
    .join(", ");
  return truncated(actionText, MAX_TEXT) + (sent === "" ? "" : `, ${truncated(sent, MAX_TEXT)}`);
};

/**
 * Returns a remark for a logged step that the model cannot take, or whose effect its node lost in a
 * later restart; empty for any other step.
 */
const statusOf = ({ status }: ExcerptStep, verdict: ValidateReport["verdict"]): string[] => {
  if (status !== "rejected") return status === "undone" ? ["undone by the restart"] : [];
  return [verdict === "not-explained" ? "not explained" : "the best run ends here"];
};

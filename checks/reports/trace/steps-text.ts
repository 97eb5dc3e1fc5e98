/** Describes a trace step in a sentence: the acting node, its action, and its state changes. */
import { match } from "ts-pattern";
import { counted } from "../../base/text.ts";
import { printShort } from "../../model/schema/truncate.ts";
import { faultStep, isFaultAction, type StepWords } from "../../results/faults.ts";
import type { Counterexample, Step } from "../../results/report.ts";
import {
  changedBy,
  interruptedText,
  statesAlong,
  stretchesOfTime,
} from "../../semantics/explanation/step-effects.ts";
import { nodeRanges } from "../render/node-ranges.ts";
import { NO_BREAK_SPACE } from "../render/terminal.ts";
import { clientTexts } from "./client-text.ts";
import { pageEndText } from "../../results/store-faults.ts";
import { watchText } from "../../results/watch-text.ts";
import { inFlightTexts, vanishedTexts } from "./in-flight-text.ts";
import { messageText } from "./message-text.ts";
import {
  broadcastsOf,
  changesText,
  noticeText,
  placesOf,
  sendTexts,
  sideEffectsOf,
} from "./phrases.ts";
import type { DrawnTrace, StepDescriber, StepDescription } from "./swimlane/swimlane.ts";
import { driftText, elapseText, expiriesOf, timeIn } from "./time-text.ts";
import { SURPLUS } from "../../../models/language/store-names.ts";

type Opening = Pick<Counterexample, "chosen" | "down" | "apart" | "sent" | "initial">;

/**
 * Describes the non-default initial conditions of a trace: the chosen initial states, nodes that are
 * down or partitioned, and messages in flight. Empty for most models.
 */
export const openingTexts = (
  { chosen, down = [], apart = [], sent, initial }: Opening,
  textOf: typeof messageText,
): readonly string[] => [
  ...chosenTexts(chosen),
  ...(down.length === 0 ? [] : [`initially down: ${nodeRanges(down)}`]),
  ...(apart.length === 0 ? [] : [`initially partitioned from all others: ${nodeRanges(apart)}`]),
  ...inFlightTexts(sent, Object.keys(initial).length, textOf).map(
    (text) => `initially in flight ${text}`,
  ),
];

/** Maximum printed length of the nondeterministically chosen fields of a node's initial state. */
const MAX_CHOSEN = 240;

/**
 * Describes the nodes' nondeterministically chosen initial states, grouping equal ones: `reader
 * starts with {tolerates: 1}`.
 */
export const chosenTexts = (chosen: Counterexample["chosen"] = {}): readonly string[] =>
  [...Map.groupBy(Object.keys(chosen), (node) => printShort(chosen[node]!, MAX_CHOSEN))].map(
    ([fields, nodes]) =>
      `${nodeRanges(nodes)} ${nodes.length > 1 ? "start" : "starts"} with ${fields}`,
  );

/** Action kinds that run a protocol rule. Only these get the remark "changes nothing". */
const RULES_FIRE: ReadonlySet<Step["action"]> = new Set([
  "deliver",
  "timer",
  "request",
  "suspect",
  "joint",
]);

export const describeAction = (
  step: Step,
  before: Counterexample["initial"],
  arrays: Counterexample["arrays"],
  textOf = messageText,
): StepDescription => {
  const changes = changedBy(step).flatMap(({ node, state }) => {
    const text = changesText(before[node] ?? null, state, arrays?.[node]);
    if (text === null) return [];
    return [step.partners.length === 0 ? text : `${node} ${text}`];
  });
  const clauses = [
    `${sentenceWith(step, textOf)}${step.lie ? ` (a${NO_BREAK_SPACE}lie)` : ""}`,
    ...sideEffectsOf(step, textOf),
    ...expiriesOf(step, before, arrays),
    ...sendTexts(step.sends, textOf),
    ...(step.unsent === null ? [] : [`and ${crashText(step, textOf)}`]),
    ...(step.fails ? ["and fails"] : []),
  ];

  const isIdle = RULES_FIRE.has(step.action) && clauses.length + changes.length === 1;
  const vanished = vanishedTexts(step.vanished ?? [], Object.keys(before).length, textOf);
  return {
    sentence: clauses.join(", ") + (isIdle ? ", changes nothing" : ""),
    details: [...changes, ...clientTexts(step), ...vanished],
    changes,
    places: placesOf([step]),
  };
};

/** The minimum number of consecutive time steps (`elapse`) that are merged into one row. */
const MIN_FOLDED = 4;

/**
 * Returns a function that describes the steps of a trace, and merges long sequences of steps in
 * which only time passes. It describes such a sequence at its last step, and returns null for the
 * other steps. No merged sequence spans the start of a lasso's cycle. Lies are left unmarked, since
 * the diagram puts `LIE:` before their steps.
 */
export const foldingDescriber = (trace: DrawnTrace, textOf: typeof messageText): StepDescriber => {
  const { steps, loop = 0 } = trace;
  const states = statesAlong(trace);
  const folded = new Map<Step, StepDescription | null>();
  const stretches = stretchesOfTime(steps.map(({ action }) => action))
    .flatMap(([from, to]) =>
      from < loop && loop < to
        ? [[from, loop] as const, [loop, to] as const]
        : [[from, to] as const],
    )
    .filter(([from, to]) => to - from >= MIN_FOLDED);

  for (const [from, to] of stretches) {
    const stretch = steps.slice(from, to);
    const partners = Object.entries(states[to]!).map(([node, state]) => ({ node, state }));
    const merged = { ...stretch[0]!, duration: timeIn(stretch), partners };
    const whole = describeAction(merged, states[from]!, trace.arrays);
    const sentence = `${whole.sentence} (steps ${from + 1} to ${to})`;
    for (const step of stretch)
      folded.set(step, step === stretch.at(-1) ? { ...whole, sentence } : null);
  }

  return (step, before, arrays) =>
    folded.has(step)
      ? folded.get(step)!
      : describeAction({ ...step, lie: false }, before, arrays, textOf);
};

/** Describes an action without its effects: `participant1 receives Yes from coordinator`. */
export const sentenceOf = (step: Step): string => sentenceWith(step, messageText);

/** Like `sentenceOf`, but formats the step's message with `textOf`. */
export const sentenceWith = (step: Step, textOf: typeof messageText): string => {
  const { action, message, from, node } = step;
  if (action === "elapse") return actionPhrase(step);
  if (action === "duplicate" && message !== null)
    return `the network duplicates ${textOf(message)} from${NO_BREAK_SPACE}${from} to${NO_BREAK_SPACE}${node}`;
  return `${node ?? "the network"} ${actionPhrase(step, textOf)}`;
};

/** Describes a crash in the middle of a step, with the messages that were not sent. */
const crashText = ({ unsent, interrupted }: Step, textOf: typeof messageText): string => {
  const lost = broadcastsOf(unsent ?? [], textOf).map(([message, to]) => `${message} to ${to}`);
  const crash = interrupted === undefined ? "crashes" : interruptedText(interrupted);
  return lost.length === 0 || (interrupted?.next ?? null) !== null
    ? crash
    : `${crash}${interrupted ? "," : ""} before it sends ${lost.join(" and ")}`;
};

/** Describes an action as a phrase that follows the node's name: `receives Yes from node1`. */
export const actionPhrase = (step: Step, textOf = messageText): string =>
  eventPhrase(step, textOf) + outcomeRemark(step);

/** Returns a remark such as ` (outcome: declined)` if the step's rule chooses; else nothing. */
export const outcomeRemark = ({ outcome }: Pick<Step, "outcome">): string =>
  outcome === undefined ? "" : ` (outcome:${NO_BREAK_SPACE}${outcome})`;

const eventPhrase = (step: Step, textOf: typeof messageText): string => {
  const { action, message, from, partners } = step;
  const content = message === null ? "something" : textOf(message);
  const aged = step.age === undefined ? "" : ` (age${NO_BREAK_SPACE}${step.age})`;
  const late = step.late === undefined ? "" : " (late, on a broken connection)";
  const withSender = `${content} from${NO_BREAK_SPACE}${from ?? "nobody"}${aged}${late}`;
  const others = partners.map(({ node }) => node).join(", ");

  if (step.storeFault?.brokenWatch)
    return `breaks ${watchText(message!.payload)}${storeRemark(step)}`;
  if (isFaultAction(action))
    return faultStep(action).sentence(stepWordsOf(step, content, withSender));
  return match(action)
    .with("deliver", () =>
      step.notice ? noticeText(step) : `receives ${withSender}${storeRemark(step)}`,
    )
    .with("discard", () => `discards ${withSender}`)
    .with("timer", () => `on expiry of ${content}`)
    .with("request", () => `on request ${content}`)
    .with("joint", () => `takes step ${content} ${others === "" ? "alone" : `with ${others}`}`)
    .with("heal", () => "heals: all links are restored")
    .with("elapse", () => elapseText(step))
    .with("stabilise", () => "stabilises: from now on, messages arrive within the delay")
    .with("resume", () => "resumes")
    .with("turn", () => "has its turn")
    .exhaustive();
};

/**
 * Returns a remark such as ` (a lost reply)` if a fault or a restart affects this request to the
 * shared store, or its reply. Empty for an ordinary delivery.
 */
export const storeRemark = ({ storeFault, outdated, message }: Step): string => {
  if (message?.restarts === SURPLUS && storeFault === undefined)
    return outdated ? " (a duplicate, which it ignores)" : " (a duplicate, whose reply is ignored)";
  if (outdated) return " (a reply to a request before its restart)";
  if (storeFault === undefined) return "";
  if (storeFault.brokenWatch)
    return storeFault.compaction === undefined ? "" : " (a compaction will remove the next change)";
  const { lostReply, staleRead = 0, staleList, pagedList, compaction } = storeFault;
  const isWatch = message!.tag === "Watch";
  if (compaction !== undefined)
    return isWatch
      ? ` (a compaction has left ${counted(compaction, "change")})`
      : " (a compaction removes this change before watches get it)";
  if (isWatch && lostReply === undefined)
    return ` (a lagging member starts it ${counted(staleList ?? staleRead, "change")} behind)`;
  if (pagedList !== undefined) return ` (a page ends ${pageEndText(pagedList)})`;
  if (staleList !== undefined) return ` (a stale listing, ${counted(staleList, "change")} behind)`;
  if (lostReply === undefined) return ` (a stale read, ${counted(staleRead, "write")} behind)`;
  if (["Read", "List", "NextPage"].includes(message!.tag)) return " (a lost reply)";
  const effect = lostReply === "never" ? "never takes effect" : `takes effect ${lostReply}`;
  return ` (a lost reply: it ${effect})`;
};

/**
 * Collects the phrases that fill the blanks in a fault's description, such as the affected message
 * or the nodes on one side of a partition. Each kind of fault uses only some of them.
 * @param what the step's message or timer, such as `Vote`.
 * @param whose the message with its sender, such as `Vote from node1`.
 */
export const stepWordsOf = (step: Step, what: string, whose: string): StepWords => ({
  what,
  whose,
  side: step.side.join(", "),
  partner: String(step.partners[0]?.node),
  clock: driftText(step),
});

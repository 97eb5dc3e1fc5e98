/** Describes a step as a sentence: who does what, and what it changes. */
import { match } from "ts-pattern";
import { groupedBy } from "../../base/grouped.ts";
import { printShort } from "../../model/schema/cut.ts";
import type { Counterexample, Json, Sent, Step } from "../../results/report.ts";
import { inFlightTexts, vanishedTexts } from "./in-flight-text.ts";
import { messageText } from "./message-text.ts";
import {
  broadcastsOf,
  changesText,
  besidesOf,
  partnersText,
  placesOf,
  sendsOf,
} from "./phrases.ts";
import { rangesOf } from "./swimlane/lanes.ts";
import type { StepDescription } from "./swimlane/swimlane.ts";
import { TIED, widthMax, wrapped } from "../text/terminal.ts";

type States = Readonly<Record<string, Json>>;

type Opening = Pick<Counterexample, "chosen" | "down" | "apart" | "sent" | "initial">;

/**
 * Renders what a reader cannot assume before the first step: the choice among initial states, nodes
 * that are down or apart, and messages in flight. Most models have none of them.
 */
export const openingText = (
  { chosen, down = [], apart = [], sent, initial }: Opening,
  width: number = widthMax,
): readonly string[] =>
  [
    ...chosenTexts(chosen),
    ...(down.length === 0 ? [] : [`down at first: ${rangesOf(down)}`]),
    ...(apart.length === 0 ? [] : [`apart from all others at first: ${rangesOf(apart)}`]),
    ...inFlightTexts(sent, Object.keys(initial).length).map((one) => `on its way at first ${one}`),
  ].map((text) => wrapped("  ", text, 6, width));

/** Maximum length of the part of an initial state that is shown. */
const MAX_CHOSEN = 240;

/** `reader starts with {bears: 1}`, once for all nodes that start alike. */
export const chosenTexts = (chosen: Counterexample["chosen"] = {}): readonly string[] =>
  [...groupedBy(Object.keys(chosen), (node) => printShort(chosen[node]!, MAX_CHOSEN))].map(
    ([fields, nodes]) =>
      `${rangesOf(nodes)} ${nodes.length > 1 ? "start" : "starts"} with ${fields}`,
  );

/** Actions that run a rule. Only for these is it worth a remark that nothing changes. */
const RULES_FIRE: ReadonlySet<Step["action"]> = new Set([
  "deliver",
  "timer",
  "request",
  "suspect",
  "joint",
]);

export const describeAction = (
  step: Step,
  before: States,
  arrays: Counterexample["arrays"],
): StepDescription => {
  const own = step.node === null ? [] : [{ node: step.node, state: step.state }];
  const details = [...own, ...step.partners].flatMap(({ node, state }) => {
    const changes = changesText(before[node] ?? null, state, arrays?.[node]);
    if (changes === null) return [];
    return [step.partners.length === 0 ? changes : `${node} ${changes}`];
  });
  const clauses = [
    `${sentenceOf(step)}${step.lie ? ` (a${TIED}lie)` : ""}`,
    ...besidesOf(step),
    ...sendsOf(step.sends),
    ...(step.unsent === null ? [] : [crashText(step.unsent)]),
  ];
  const isIdle = RULES_FIRE.has(step.action) && clauses.length + details.length === 1;
  const ends = [...clauses, ...(isIdle ? ["changes nothing"] : [])];
  return {
    sentence: ends.join(", "),
    details: [...details, ...vanishedTexts(step.vanished ?? [], Object.keys(before).length)],
    places: placesOf([step]),
  };
};

/** `participant1 receives Yes from coordinator`: the action without its effects. */
export const sentenceOf = (step: Step): string => `${step.node ?? "the network"} ${doingOf(step)}`;

/** Describes a crash in the middle of a step, with the messages that were not sent. */
const crashText = (unsent: readonly Sent[]): string => {
  if (unsent.length === 0) return "and crashes";
  const lost = broadcastsOf(unsent).map(([message, to]) => `${message} to ${to}`);
  return `and crashes before it sends ${lost.join(" and ")}`;
};

const doingOf = ({ action, message, from, side, partners }: Step): string => {
  const what = message === null ? "something" : messageText(message);
  const whose = `${what} from${TIED}${from ?? "nobody"}`;
  return match(action)
    .with("deliver", () => `receives ${whose}`)
    .with("discard", () => `discards ${whose}`)
    .with("timer", () => `on expiry of ${what}`)
    .with("request", () => `on request ${what}`)
    .with("crash", () => "crashes")
    .with("power-loss", () => "loses power, and what was not on disk")
    .with("restart", () => "starts again")
    .with("suspect", () => `on expiry of ${what}, which errs`)
    .with("drop", () => `loses ${whose} on its way`)
    .with("duplicate", () => `gets a second ${whose} on its way`)
    .with("joint", () => `takes step ${what} ${partnersText(partners)}`)
    .with("partition", () => `parts ${side.join(", ")} from all others`)
    .with("one-way", () => `lets nothing pass from ${side.join(", ")} to the others`)
    .with("heal", () => "heals: every link is there again")
    .with("turn", () => "has its turn")
    .exhaustive();
};

/**
 * Renders a difference between an implementation and its model, in the form of a counterexample.
 */
import { match } from "ts-pattern";
import { counted } from "../../base/text.ts";
import { printShort } from "../../model/schema/truncate.ts";
import type {
  Difference,
  Reaction,
  DeliveredEvent,
  Overlap,
  Suspension,
} from "../../results/conform-report.ts";
import type { Json } from "../../results/report.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { sanitize, paint, nonBreaking, wrapped } from "../render/terminal.ts";
import { messageText } from "../trace/message-text.ts";
import { placesOf, sendsOf } from "../trace/phrases.ts";
import { openingText, describeAction } from "../trace/steps-text.ts";
import { swimlane } from "../trace/swimlane/swimlane.ts";
import { turnDescriber } from "../trace/turns-text.ts";

/** Maximum printed length of a node's state; the JSON output has it in full. */
const MAX_STATE = 400;

export const differenceText = (difference: Difference, inRounds: boolean): readonly string[] => {
  const trace = sanitizeReport({
    ...difference,
    steps: difference.path,
    length: 0,
    lies: 0,
    faults: 0,
    pending: [],
    path: null,
    why: null,
    minimal: false,
  });
  const before = swimlane(trace, inRounds ? turnDescriber() : describeAction);
  return [
    paint("strong", headlineOf(difference, inRounds)),
    ...openingText(trace),
    ...before,
    ...divergenceText(difference),
  ];
};

const headlineOf = (difference: Difference, inRounds: boolean): string => {
  const { traitors } = difference;
  const who = traitors.length === 1 ? "traitor" : "traitors";
  const named = traitors.length === 0 ? "" : `; ${who}: ${sanitize(traitors.join(", "))}`;
  return `difference: ${whenOf(difference, inRounds)}${named}`;
};

const whenOf = ({ event, path, told }: Difference, inRounds: boolean): string => {
  if (event === null) return "in the initial state";
  if (path.length > 0) return `after ${counted(path.length, inRounds ? "step" : "action")}`;
  if (inRounds) return "in the first turn";
  return told.length === 0 ? "at the first event" : "before the first action";
};

const divergenceText = (difference: Difference): readonly string[] => {
  const { node, event, told, before, expected, actual, durable, fields, enabled } = difference;
  const { overlap, crashed, timers } = difference;
  const happens = event === null ? "starts" : doingOf(event);
  const also = told.map((one) => `after receiving ${eventText(one)}`).join(", ");
  const sentence = [`${sanitize(node)} ${happens}`, also].filter((part) => part !== "").join(", ");
  const place = placesOf([difference])
    .map((one) => paint("faint", nonBreaking(one)))
    .join(", ");
  const isIgnored = !enabled && event !== null && overlap === undefined;
  const rows: readonly (readonly [string, string])[] = [
    ...(overlap === undefined ? [] : [["and meanwhile", overlapText(overlap)] as const]),
    ...(crashed ? [["and crashes", "right after its first send"] as const] : []),
    ["before", stateText(before)],
    ["model", `${isIgnored ? "ignores it: " : ""}${reactionText(expected)}`],
    ...(overlap?.reversed ? [["  or, reversed", reactionText(overlap.reversed)] as const] : []),
    ["implementation", "error" in actual ? sanitize(actual.error) : reactionText(actual)],
    ...(timers !== undefined && overlap === undefined && durable === null
      ? [["  not yet fired", timers.map((ms) => `a timer of ${ms} ms`).join(", ")] as const]
      : []),
    ...(durable === null
      ? []
      : ([
          ["after a restart", `model ${stateText(durable.expected)}`],
          ["", `implementation ${stateText(durable.actual)}`],
        ] as const)),
    [
      "differs in",
      fields.length === 0 ? "whether the event is handled" : sanitize(fields.join(", ")),
    ],
  ];
  return [
    "",
    wrapped("", `${paint("bad", "then")} ${sentence}${place === "" ? "" : `  ${place}`}`, 2),
    ...rows.map(([name, text]) => wrapped(`  ${name.padEnd(15)}  `, text)),
  ];
};

const overlapText = ({ event, suspension }: Overlap): string =>
  `${doingOf(event)}, ${suspensionText(suspension)}`;

const suspensionText = ({ steps, turns, isSlow, awaits, source }: Suspension): string => {
  if (steps === 0) return turns === 0 ? "in the same tick" : `${counted(turns, "await")} later`;
  const next = `before its ${sanitize(awaits ?? "next step")}${isSlow ? ", with one slow call" : ""}`;
  const place = source === null ? "" : `  ${paint("faint", nonBreaking(sanitize(source)))}`;
  return `${counted(steps, "callback")} later, ${next}${place}`;
};

const doingOf = (event: DeliveredEvent): string =>
  match(event.kind)
    .with("message", () => `receives ${eventText(event)}`)
    .with("timer", () => `handles the expiry of ${eventText(event)}`)
    .with("request", () => `handles the request ${eventText(event)}`)
    .with("round", () => `ends round ${event.round}`)
    .with("restart", () => "restarts")
    .exhaustive();

const eventText = ({ tag, payload, from, kind, round }: DeliveredEvent): string => {
  if (kind === "round") return `the end of round ${round}`;
  const text = messageText({ tag: sanitize(tag), payload });
  return from === null ? text : `${text} from ${sanitize(from)}`;
};

const reactionText = ({ state, sends }: Reaction): string => {
  const sent = sends.map(({ to, tag, payload }) => ({
    to: sanitize(to),
    tag: sanitize(tag),
    payload,
  }));
  const said = sent.length === 0 ? ["sends nothing"] : sendsOf(sent);
  return [stateText(state), ...said].join(", ");
};

const stateText = (state: Json): string => printShort(state, MAX_STATE);

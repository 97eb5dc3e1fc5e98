/** The texts and sizes of the labels of arrows and step symbols in a sequence diagram. */
import { sameJson } from "../../../model/schema/to-json.ts";
import { shortMessageText } from "../../../reports/trace/message-text.ts";
import type { Step } from "../../../results/trace.ts";
import { isWorldStep } from "../../../results/narrowing.ts";
import type { Flight } from "../../../semantics/explanation/in-flight.ts";
import { monospaceCells, wrapValue } from "../../parts/wrap-value.ts";

/** A name is cut at this many characters. In the simulator, any text can be a message's name. */
const MAX_NAME = 44;
/** A message of up to this many characters is repeated on each arrow of its broadcast. */
const MAX_REPEATED = 64;
const MAX_LINES = 14;

/** Labels are set in a monospace font of 11 pixels, so their size is known without a browser. */
const CHARACTER_WIDTH = 6.65;
export const LABEL_LINE_HEIGHT = 13;
/** A label wraps at this width, which fits on a phone, unless its arrow is longer. */
export const LABEL_WIDTH = 294;

export const textWidth = (text: string): number =>
  Math.ceil(CHARACTER_WIDTH * monospaceCells(text));

export const widestOf = (texts: readonly string[]): number =>
  texts.reduce((widest, text) => Math.max(widest, textWidth(text)), 0);

/** The wrapped lines of a label, and their size in pixels. */
export interface TextBlock {
  readonly lines: readonly string[];
  readonly width: number;
  readonly height: number;
}

/** Wraps texts to a width in pixels. Each text starts a new line, and its further lines are indented. */
export const textBlockOf = (texts: readonly string[], width = LABEL_WIDTH): TextBlock => {
  const columns = Math.floor(width / CHARACTER_WIDTH) - 1;
  const lines = texts.flatMap((text) =>
    wrapValue(text, columns, MAX_LINES).map((line, index) => (index === 0 ? line : ` ${line}`)),
  );
  return { lines, width: widestOf(lines), height: lines.length * LABEL_LINE_HEIGHT };
};

const shortenName = (name: string): string =>
  name.length <= MAX_NAME ? name : `${name.slice(0, MAX_NAME - 1)}…`;

/** Returns the label of a message's arrow, which also says if it is a lie or does not arrive. */
export const arrowLabelOf = (flight: Flight, flights: readonly Flight[] = []): string => {
  const fate =
    flight.ended === null ? " (in flight)" : isCutShort(flight) ? ` (${flight.fate})` : "";
  return `${flight.lie ? "lie: " : ""}${contentOf(flight, flights)}${fate}`;
};

/** Prints a message, but leaves long fields to the arrow of the same broadcast that ends first. */
const contentOf = (flight: Flight, flights: readonly Flight[]): string => {
  const { payload, sent, ended, fate } = flight;
  if (fate === "silence") return "silence";

  const tag = shortenName(flight.tag);
  const text = shortMessageText({ tag, payload });
  if (sent === null || (ended !== null && text.length <= MAX_REPEATED)) return text;

  const copies = flights.filter(
    (other) => other.sent === sent && other.tag === flight.tag && sameJson(other.payload, payload),
  );
  const first = Math.min(...copies.map((copy) => copy.ended ?? Infinity));
  if (first >= (ended ?? Infinity)) return text;
  return ended === null ? tag : `${tag} {see step ${first}}`;
};

/** Whether a message was lost or replaced, so that its arrow ends before the receiver. */
export const isCutShort = ({ fate }: Flight): boolean => fate === "lost" || fate === "replaced";

/**
 * Returns the label beside a step's symbol. For a model, it is usually the timer, request or
 * message, with its fields. For a trace of the simulator, it is the kind of event, or the name of the
 * disk call.
 */
export const stepLabelOf = (step: Step): string | undefined => {
  if (step.drift !== undefined) return step.drift > 0 ? "fast clock" : "slow clock";
  if (!isWorldStep(step)) {
    if (step.message === null) return undefined;
    const text = shortMessageText({ ...step.message, tag: shortenName(step.message.tag) });
    return step.outcome === undefined ? text : `${text}: ${step.outcome}`;
  }
  if (step.event === "disk") return /^\w*/.exec(step.message?.tag ?? "")![0];
  return step.event === "timer" || step.event === "immediate" ? "" : step.event;
};

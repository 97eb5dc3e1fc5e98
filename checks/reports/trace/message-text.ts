/** Formats protocol messages. Browser code imports this file too, so it must not use Node. */
import { isRecord } from "../../base/values.ts";
import { print } from "../../model/schema/print.ts";
import { printShort } from "../../model/schema/truncate.ts";
import type { Json } from "../../results/report.ts";

type TaggedMessage = { readonly tag: string; readonly payload: Json };

/** Formats a message as `Vote {term: 2}`, or as its tag alone if it has no fields. */
export const messageText = ({ tag, payload }: TaggedMessage): string =>
  isRecord(payload) && Object.keys(payload).length === 0 ? tag : `${tag} ${print(payload)}`;

/** A diagram shows the fields of a message whole up to this many characters. */
const MAX_DRAWN = 240;

/**
 * Formats a message for a diagram. In a very long message, the long lists and strings are abridged.
 * No field is dropped, since the cause of a violation may be a field that the receiver ignores.
 */
export const shortMessageText = (message: TaggedMessage): string => {
  const whole = messageText(message);
  return whole.length <= message.tag.length + MAX_DRAWN
    ? whole
    : `${message.tag} ${printShort(message.payload, MAX_DRAWN)}`;
};

/**
 * Formats the message that a loyal node would have sent in place of a traitor's lie. The tag is
 * omitted if both messages have the same tag.
 */
export const truthText = (truth: TaggedMessage | null, lie: TaggedMessage | null): string => {
  if (truth === null) return "nothing";
  const text = messageText(truth);
  if (lie !== null && text === messageText(lie)) return "this in another order, or more often";
  return truth.tag === lie?.tag && text !== truth.tag ? text.slice(truth.tag.length + 1) : text;
};

/** The heading above the cycle of a lasso, in terminal and HTML reports. */
export const LOOP_HEADING = "loop, repeats forever:";

/** Introduces the messages that leave the network because they can have no effect any more. */
export const OBSOLETE_REMARK = "dropped as obsolete";

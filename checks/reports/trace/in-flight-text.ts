/** Renders messages in flight, grouping receivers and senders that have the same messages. */
import type { Message, Vanished } from "../../results/trace.ts";
import { MAX_CONSECUTIVE_NAMES, nodeRanges } from "../render/node-ranges.ts";
import { firstFew, unbrokenIfShort } from "../render/terminal.ts";
import { messageText, OBSOLETE_REMARK } from "./message-text.ts";

/** Maximum number of messages to list for one receiver; the others are counted. */
const MAX_LISTED = 6;

/**
 * Formats messages in flight, one text for each group of receivers: `to node1, node2: Hello from
 * node3`.
 * @param nodes the total number of nodes, so that `all others` can replace a long list of senders.
 */
export const inFlightTexts = (
  messages: readonly Message[],
  nodes: number,
  textOf: (message: Message) => string = messageText,
): readonly string[] => {
  const inboxes = Map.groupBy(messages, ({ to }) => to);
  const groups = Map.groupBy([...inboxes], ([, inbox]) => inboxText(inbox, nodes, textOf));
  return [...groups].map(([text, group]) => `to ${nodeRanges(group.map(([to]) => to))}: ${text}`);
};

/**
 * Describes the pending connection events at the end of a trace. Each endpoint of a broken
 * connection gets a sentence: it has yet to learn of the break, or else it has yet to reconnect.
 */
export const noticeTexts = (notices: readonly Message[]): readonly string[] =>
  [...Map.groupBy(notices, ({ from, to }) => JSON.stringify([from, to])).values()].map(
    (pending) => {
      const { from, to } = pending[0]!;
      return pending.some(({ tag }) => tag === "Disconnected")
        ? `${to} has yet to learn that its connection to ${from} broke`
        : `${to} has yet to reconnect to ${from}`;
    },
  );

const REASONS = {
  replaced: "replaced in flight",
  obsolete: OBSOLETE_REMARK,
  reset: "lost, since the receiver is down",
  disconnected: "lost on the broken connection",
} satisfies Record<Vanished["reason"], string>;

/**
 * Describes messages that leave the network undelivered, by reason and receiver: `replaced in
 * flight, to reader: Tell {value: 1} from writer`.
 */
export const vanishedTexts = (
  vanished: readonly Vanished[],
  nodes: number,
  textOf?: (message: Message) => string,
): readonly string[] =>
  [...Map.groupBy(vanished, ({ reason }) => REASONS[reason])].flatMap(([reason, messages]) =>
    inFlightTexts(messages, nodes, textOf).map((text) => `${reason}, ${text}`),
  );

/** Renders the messages in flight to one receiver. */
const inboxText = (
  inbox: readonly Message[],
  nodes: number,
  textOf: (message: Message) => string,
): string => {
  const texts = [...Map.groupBy(inbox, textOf)].flatMap(([text, copies]) => {
    const senders = [...Map.groupBy(copies, ({ from }) => from)];
    const byCount = Map.groupBy(senders, ([, sent]) => String(sent.length));
    return [...byCount].map(([count, group]) => {
      const isAll = group.length > MAX_CONSECUTIVE_NAMES && group.length === nodes - 1;
      const sendersText = isAll ? "all others" : nodeRanges(group.map(([from]) => from));
      return unbrokenIfShort(
        `${text} from ${sendersText}${count === "1" ? "" : ` (${count} times)`}`,
      );
    });
  });
  return firstFew(texts, MAX_LISTED).join("; ");
};

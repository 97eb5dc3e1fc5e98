/**
 * Phrases that describe a trace step, shared by several renderers: sends, state changes and source
 * locations.
 */
import { nonEmptyTexts, sanitize } from "../../base/text.ts";
import { printShort } from "../../model/schema/truncate.ts";
import type { Json, Step } from "../../results/report.ts";
import type { ArrayKinds } from "../../results/trace.ts";
import { nodeRanges } from "../render/node-ranges.ts";
import { firstFew, unbrokenIfShort } from "../render/terminal.ts";
import { type ValueDifference, valueDifferences } from "./differences.ts";
import { messageText } from "./message-text.ts";

/** More receivers than this are shown as ranges. */
const MAX_LISTED = 5;

/** Groups sends by message, so that a broadcast is shown once with all its receivers. */
export const broadcastsOf = (
  sends: Step["sends"],
  textOf = messageText,
): readonly (readonly [message: string, receivers: string])[] =>
  [...Map.groupBy(sends, textOf)].map(([text, group]) => {
    const receivers = group.map(({ to }) => to);
    return [text, receivers.length > MAX_LISTED ? nodeRanges(receivers) : receivers.join(", ")];
  });

export const sendTexts = (sends: Step["sends"], textOf = messageText): readonly string[] =>
  broadcastsOf(sends, textOf).map(([message, to]) => unbrokenIfShort(`sends ${message} to ${to}`));

/**
 * Describes what else a delivery does. In a lossy queue, it drops the messages ahead of it:
 * `after the loss of Entry {n: 1}`. Under the reduction `countsVotes`, which delivers a quorum of
 * identical votes in one step, it includes other senders: `with the votes of node2, node3`.
 */
export const sideEffectsOf = (
  { lost = [], counted = [] }: Step,
  textOf = messageText,
): readonly string[] =>
  [
    ...(lost.length === 0 ? [] : [`after the loss of ${lost.map(textOf).join(", ")}`]),
    ...(counted.length === 0 ? [] : [`with the votes of ${counted.join(", ")}`]),
  ].map(unbrokenIfShort);

/**
 * Describes a step in which a node learns that a connection broke or was restored. The phrase
 * follows the node's name: `reconnects to server1`.
 */
export const noticeText = ({ message, from, late }: Step): string =>
  message?.tag === "Reconnected"
    ? `reconnects to ${from}${late === undefined ? "" : ", on a connection that has broken since"}`
    : `learns that its connection to ${from} broke`;

/** Maximum printed length of one value in a state diff; the final states show more. */
const MAX_VALUE = 240;
/** Maximum number of members to show when a set or a list changes. */
const MAX_MEMBERS = 6;

/**
 * Formats a state diff: `phase: working -> prepared; yes: + p2`; null if nothing changed.
 * @param kinds which arrays in the state are lists or maps, if known.
 * @param maxLength the maximum printed length of one value.
 */
export const changesText = (
  before: Json,
  after: Json,
  kinds?: ArrayKinds,
  maxLength: number = MAX_VALUE,
): string | null => {
  const changes = valueDifferences(before, after, kinds).map((change) =>
    unbrokenIfShort(changeText(change, maxLength)),
  );
  return changes.length === 0 ? null : changes.join("; ");
};

const changeText = (change: ValueDifference, maxLength: number): string => {
  const { path, before, after, added, removed } = change;
  const name = path === "" ? "state" : sanitize(path);
  const valueText = (value: Json | undefined): string =>
    value === undefined ? "nothing" : printShort(value, maxLength);
  const members = [
    ...added.map((member) => unbrokenIfShort(`+ ${printShort(member, maxLength)}`)),
    ...removed.map((member) => unbrokenIfShort(`- ${printShort(member, maxLength)}`)),
  ];
  if (members.length === 0) return `${name}: ${valueText(before)} -> ${valueText(after)}`;
  return `${name}: ${firstFew(members, MAX_MEMBERS).join(", ")}`;
};

/** Returns the distinct source locations of rules. */
export const placesOfRules = (rules: readonly Pick<Step, "source">[]): readonly string[] =>
  nonEmptyTexts([...new Set(rules.map(({ source }) => source))]);

/** Returns the distinct source locations of rules, each with the paper section that it cites. */
export const placesOf = (rules: readonly Pick<Step, "source" | "section">[]): readonly string[] => {
  const places = rules.map(({ source, section }) =>
    nonEmptyTexts([source, section !== null && `(ref. ${section})`]).join(" "),
  );
  return nonEmptyTexts([...new Set(places)]);
};

/** Words the step of a counterexample at which the correct rules would have acted otherwise. */
import { equal } from "../../../models/language/protocol.ts";
import { distinctBy } from "../../base/collections.ts";
import { listed, nonEmptyTexts } from "../../base/text.ts";
import { isRecord } from "../../base/values.ts";
import { print } from "../../model/schema/print.ts";
import { isList } from "../../model/schema/to-json.ts";
import type { FaultyStep } from "../../results/faulty-step-report.ts";
import type { Counterexample, Json, Sent } from "../../results/report.ts";
import { clip } from "../render/terminal.ts";
import { messageText } from "./message-text.ts";

const MAX_VALUE_LENGTH = 60;

/** Such as `faulty step 8: with the correct rules, server1 would have left term = 2, not 1`. */
export const faultyStepText = (faulty: FaultyStep, { steps }: Counterexample): string => {
  const { round, action } = steps[faulty.step - 1]!;
  const place = round === null ? `faulty step ${faulty.step}` : `faulty step in round ${round}`;
  const deed =
    !faulty.isDeclined || (faulty.rule !== null && action !== "restart")
      ? `${faulty.node ?? "the nodes"} would ${deedText(faulty)}`
      : "this step could not have happened";
  return `${place}: with the correct rules, ${deed}`;
};

/** Names the messages that differ, which matter more to other nodes than a field does. */
const deedText = ({ isDeclined, node, fields, missing, surplus }: FaultyStep): string => {
  if (isDeclined) return "not have taken this step";
  if (missing.length > 0)
    return nonEmptyTexts([
      `have sent ${sendsText(missing, surplus)}`,
      surplus.length > 0 && `not ${sendsText(surplus, missing)}`,
    ]).join(", ");
  if (surplus.length > 0) return `not have sent ${sendsText(surplus, [])}`;

  const { node: owner, name, actual, correct } = fields[0]!;
  return `have left ${owner === node ? name : `${owner}.${name}`} ${valuesText(correct, actual)}`;
};

/** Contrasts two values. Clipping could cut off the difference, so of long ones only that is named. */
const valuesText = (correct: Json, actual: Json): string => {
  const textOf = (value: Json): string => clip(print(value), MAX_VALUE_LENGTH);
  if ([correct, actual].every((value) => print(value).length <= MAX_VALUE_LENGTH))
    return `= ${textOf(correct)}, not ${textOf(actual)}`;

  const [missing, surplus] = [itemsOnlyIn(correct, actual), itemsOnlyIn(actual, correct)];
  const itemsText = (items: readonly Json[]): string =>
    textOf(items[0]!) + (items.length > 1 ? ` and ${items.length - 1} more` : "");
  if (missing.length + surplus.length === 0)
    return `= ${textOf(differingPart(correct, actual))}, not ${textOf(differingPart(actual, correct))}`;
  return nonEmptyTexts([
    missing.length > 0 && `with ${itemsText(missing)}`,
    surplus.length > 0 && `without ${itemsText(surplus)}`,
  ]).join(", and ");
};

const itemsOnlyIn = (list: Json, other: Json): readonly Json[] =>
  isList(list) && isList(other)
    ? list.filter((item) => !other.some((otherItem) => equal(otherItem, item)))
    : [];

/** @param others what the other rules send instead. */
const sendsText = (sends: readonly Sent[], others: readonly Sent[]): string =>
  listed(
    distinctBy(sends, ({ tag }) => tag).map((sent) => {
      const other = others.find(({ tag }) => tag === sent.tag);
      // Clipping could cut off the very difference, so a long message keeps only what differs.
      const payload =
        other && [sent, other].some((each) => messageText(each).length > MAX_VALUE_LENGTH)
          ? differingPart(sent.payload, other.payload)
          : sent.payload;
      return clip(messageText({ ...sent, payload }), MAX_VALUE_LENGTH);
    }),
  );

/** Leaves out the fields, at any depth, in which a value equals another. */
const differingPart = (value: Json, other: Json | undefined): Json => {
  if (!isRecord(value) || !isRecord(other)) return value;
  const differing = Object.entries(value).filter(([name, part]) => !equal(part, other[name]));
  return Object.fromEntries(
    differing.map(([name, part]) => [name, differingPart(part, other[name])]),
  );
};

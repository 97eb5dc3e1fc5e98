/** Words the step of a counterexample at which the correct rules would have acted otherwise. */
import { distinctBy } from "../../base/collections.ts";
import { listed, nonEmptyTexts } from "../../base/text.ts";
import { print } from "../../model/schema/print.ts";
import type { FaultyStep } from "../../results/faulty-step-report.ts";
import type { Counterexample, Sent } from "../../results/report.ts";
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
      `have sent ${sendsText(missing)}`,
      surplus.length > 0 && `not ${sendsText(surplus)}`,
    ]).join(", ");
  if (surplus.length > 0) return `not have sent ${sendsText(surplus)}`;

  const { node: owner, name, actual, correct } = fields[0]!;
  const [right, wrong] = [correct, actual].map((value) => clip(print(value), MAX_VALUE_LENGTH));
  return `have left ${owner === node ? name : `${owner}.${name}`} = ${right}, not ${wrong}`;
};

const sendsText = (sends: readonly Sent[]): string =>
  listed(
    distinctBy(sends, ({ tag }) => tag).map((sent) => clip(messageText(sent), MAX_VALUE_LENGTH)),
  );

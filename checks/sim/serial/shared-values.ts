/**
 * Finds a random value, such as a token, that both requests of a pair get although no serial order
 * gives both the same. The comparison of bodies cannot see that, since it masks volatile values.
 */
import { listed } from "../../base/text.ts";
import { bareValue } from "./cells.ts";
import type { OpenDifference } from "./further-comparisons.ts";
import { effectiveStatus, type RaceReply, replyRows } from "./replies.ts";
import type { RaceSender, TrialOutcome } from "./sender.ts";
import type { SerialRuns } from "./serial-orders.ts";
import { withoutTimes } from "./texts.ts";

/** Matches a value of at least four characters. Shorter values are often equal by chance. */
const LONG_VALUE = /\w{4}/;

/** Maps the names of two fields, one of each reply, to the value that both hold. */
const sharedValuesIn = ({ trial, settings }: RaceSender, replies: readonly RaceReply[]) => {
  const [first = [], second = []] = replies.map((reply, at) =>
    replyRows(trial.names[at]!, reply, settings.ignore)
      .flatMap(({ cells }) => cells)
      .filter((cell) => LONG_VALUE.test(withoutTimes(bareValue(cell)))),
  );
  const byValue = Map.groupBy(second, bareValue);
  return new Map(
    first.flatMap((cell) =>
      (byValue.get(bareValue(cell)) ?? []).map(({ column }) => {
        const fields = listed([...new Set([cell.column, column])].toSorted());
        return [fields, bareValue(cell)] as const;
      }),
    ),
  );
};

/**
 * Finds the random values that both replies of a pair hold, and that no serial order shares.
 * @param reseed repeats the run with other random numbers. A value that stays the same is not
 * random, like a signed token that depends only on the user and the current second.
 */
export const findSharedValues = async (
  sender: RaceSender,
  serial: readonly SerialRuns[],
  reseed: () => Promise<TrialOutcome | null>,
): Promise<readonly OpenDifference[]> => {
  const { replies } = sender.outcome!;
  if (sender.settings.bodies === false || replies.some((reply) => effectiveStatus(reply) >= 400))
    return [];

  const shared = sharedValuesIn(sender, replies);
  for (const { order, outcomes } of shared.size > 0 ? serial : []) {
    const inPairOrder = order.map((_, at) => outcomes[0]!.replies[order.indexOf(at)]!);
    for (const fields of sharedValuesIn(sender, inPairOrder).keys()) shared.delete(fields);
  }
  if (shared.size === 0) return [];

  const reseeded = sharedValuesIn(sender, (await reseed())?.replies ?? []);
  return [...shared]
    .filter(([fields, value]) => (reseeded.get(fields) ?? value) !== value)
    .map(([fields]) => ({ kind: "shared-value", difference: fields }));
};

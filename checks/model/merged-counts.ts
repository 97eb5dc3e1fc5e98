/**
 * Refuses code that counts the members of a `mixedCertificate` by hand, as in
 * `[...proof].filter(isForB).length >= weak`. This is a metamorphic test: if three nodes have signed
 * {a, b}, the code must give the same result for a, a, b and for a, b, b.
 *
 * `size` is the number of distinct values, so `proof.size > 1` rightly asks whether the signers
 * disagree. It is refused only where it is compared with a number of signers.
 */
import {
  distinctIn,
  MergedCount,
  type MergedVotes,
  type MergeProbe,
  mergeWatch,
  surplusOf,
} from "../../models/language/merged-votes.ts";
import { alternativesOf } from "../../models/language/one-of.ts";
import { type Context, equal, type Rule } from "../../models/language/protocol.ts";
import { range } from "../base/collections.ts";
import { onTermination } from "../base/host/host.ts";
import { orNull } from "../base/values.ts";

type Call = () => unknown;

/** Like `refuseMergedCounts`, for a rule. */
export const refuseMergedCountsInRule = (
  rule: Rule<object, object, Context>,
  state: object,
  event: object,
  context: Context,
): void => {
  // A rule that sends a message for each member does not count them, so equal sends are one.
  const effectsIn = (given: Context) =>
    alternativesOf(rule(state, event, given)).map(({ label, outcome }) => [
      label,
      outcome.state,
      new Set(outcome.sends),
    ]);
  const withThrees = () => {
    const raised = Object.entries(context.parameters as object).map(([name, value]) => [
      name,
      value === 2 ? 3 : value,
    ]);
    return orNull(() => effectsIn({ ...context, parameters: Object.fromEntries(raised) }));
  };
  refuseMergedCounts(() => effectsIn(context), withThrees);
};

/**
 * Repeats a call that has read merged votes, with the multiplicities that they may have had.
 * @param withThrees is the call with 3 for each parameter that is 2. It tells `size >= quorum` from
 * `size > 1` where the quorum is 2.
 * @throws MergedCount with the stack of the read on which the result depends.
 */
export const refuseMergedCounts = (call: Call, withThrees = call): void => {
  if (mergeWatch.probe !== null) return;

  const reads: { readonly votes: MergedVotes; readonly read: "size" | "members" }[] = [];
  const expected = callProbed(call, undefined, (votes, read) => {
    if (!reads.some((known) => known.votes === votes && known.read === read))
      reads.push({ votes, read });
    return 0;
  });

  for (const { votes, read } of reads)
    if (read === "size") refuseSizeThreshold(call, withThrees, votes);
    else refuseTally(call, expected, votes);
};

const refuseTally = (call: Call, expected: unknown, votes: MergedVotes): void => {
  for (const member of distinctIn(votes))
    for (let copies = 1; copies <= surplusOf(votes); copies++) {
      const differs = (copiesFor: MergeProbe["copiesFor"]): boolean =>
        !equal(callProbed(call, member, copiesFor), expected);
      // The first test spares `size > 1`, and the second `valid.length === size`.
      if (differs((_, read) => (read === "size" ? 0 : copies)) && differs(() => copies))
        throw errorAtCount(call, member, copies);
    }
};

const refuseSizeThreshold = (call: Call, withThrees: Call, votes: MergedVotes): void => {
  const [member, ...others] = distinctIn(votes);
  const size = 1 + others.length;
  const signers = size + surplusOf(votes);
  const changesAt = (count: number, probed = call): boolean =>
    !equal(
      callProbed(probed, member, () => count - size - 1),
      callProbed(probed, member, () => count - size),
    );
  const isThreshold = (count: number): boolean =>
    changesAt(count) && (count > 2 || (!changesAt(2, withThrees) && changesAt(3, withThrees)));

  const threshold = range(signers + 1).find((count) => count > size && isThreshold(count));
  // A result that still changes beyond all signers holds the size itself, and no comparison.
  if (threshold !== undefined && !changesAt(signers + 2))
    throw errorAtCount(call, member, threshold - size);
};

/** Shows the last of the copies to ever more reads, to find the read that changes the result. */
const errorAtCount = (call: Call, member: unknown, copies: number): MergedCount => {
  const expected = callProbed(call, member, () => copies - 1);
  for (let last = 1; ; last++) {
    let error = new MergedCount();
    let reads = 0;
    const result = callProbed(call, member, () => {
      if (++reads === last) error = new MergedCount();
      return reads <= last ? copies : copies - 1;
    });
    if (reads < last || !equal(result, expected)) return error;
  }
};

const callProbed = (call: Call, member: unknown, copiesFor: MergeProbe["copiesFor"]): unknown => {
  mergeWatch.probe = { member, copiesFor, repeated: [] };
  try {
    return call();
  } finally {
    mergeWatch.probe = null;
  }
};

// The watchdog terminates a call without running its `finally`.
onTermination(() => {
  mergeWatch.probe = null;
});

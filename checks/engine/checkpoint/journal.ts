/**
 * A checkpoint logs the memos whose contents outlast a state's expansion: the verification of
 * reductions reads them after the search, and the report counts their calls. All other memos, such
 * as the transition lists, are derived again after a resume, and run no rule for that.
 */
import type { MemoEntry, Journalled } from "../../base/journal.ts";
import type { Tables } from "../states/tables.ts";

/** Hooks those memos, and returns them. Their order is part of the checkpoint format. */
export const journalledIn = (tables: Tables): readonly Journalled[] => {
  const { steps, joint, history, obsolete, adversary, effects, symmetry } = tables;
  const rest =
    symmetry === null ? [clocksOf(tables)] : [symmetry.verification, ...verifiedOf(tables)];
  return [steps, joint, history, obsolete, adversary, effects, ...rest];
};

/** The clocks tell which timers have been due, and so whether a limit may have stopped time. */
const clocksOf = ({ time }: Tables): Journalled =>
  byInputs(
    time,
    (node, local) => [node, local],
    ([node, local]) => time.clock(node!, local!),
  );

/** The other memos whose new inputs count towards the limit on the verification of symmetry. */
const verifiedOf = (tables: Tables): readonly Journalled[] => {
  const { instance, joint, lists } = tables;
  return [
    byInputs(
      joint.guards,
      (number, local) => [number, local],
      ([number, local]) => joint.guards.isShut(number!, local!),
    ),
    clocksOf(tables),
    byInputs(
      lists.votes,
      ({ index }, local, cast, traitors) => [index, local, cast.length, ...cast, ...traitors],
      ([node, local, count, ...rest]) =>
        lists.votes.voteStepsOf(instance.nodes[node!]!, local!, rest.splice(0, count), rest),
    ),
  ];
};

/** Logs the inputs of a memo, and restores them by calls whose symmetry is not verified again. */
const byInputs = <Input extends readonly unknown[]>(
  memo: { onInput: ((...input: Input) => void) | null },
  entryOf: (...input: Input) => MemoEntry,
  call: (entry: MemoEntry) => unknown,
): Journalled => {
  const verify = memo.onInput;
  const logged = (...input: Input): void => {
    journalled.onEntry?.(entryOf(...input));
    verify?.(...input);
  };
  const restore = (entry: MemoEntry): void => {
    memo.onInput = () => {};
    call(entry);
    memo.onInput = logged;
  };
  const journalled: Journalled = { onEntry: null, restore };
  memo.onInput = logged;
  return journalled;
};

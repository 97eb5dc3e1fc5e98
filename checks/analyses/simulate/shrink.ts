/**
 * Shrinks schedules: to fewer faults and lies, then to fewer steps, then to actions that come
 * earlier in the fixed order.
 */
import type { Action } from "../../semantics/actions.ts";
import type { StateJudge } from "../../engine/evaluation/state-judge.ts";
import { sameAction, similarAction, walk, type StopWhen, type PickMove } from "./walk.ts";
import type { Move, WalkedPath, Walker } from "./walker.ts";

/**
 * Smaller paths than the given one, largest reductions first. Each is walked anew, so actions that
 * depend on a removed one are gone, too.
 */
export function* shrinkCandidates(
  walker: Walker,
  judging: StateJudge,
  path: WalkedPath,
  stopWhen: StopWhen,
): Generator<WalkedPath> {
  const { initial } = path;
  const tries = walker.instance.inRounds ? inRounds(path) : byActions(path);
  for (const picks of tries) {
    const shorter = walk(walker, judging, { initial, picks }, stopWhen);
    if (isLess(shorter, path)) yield shorter;
  }
}

const isLess = (a: WalkedPath, b: WalkedPath): boolean => {
  const [fewer, more] = [wrongsOf(a), wrongsOf(b)];
  if (fewer !== more) return fewer < more;
  return a.moves.length < b.moves.length || (a.moves.length === b.moves.length && isBefore(a, b));
};

/** Compares the action numbers of two paths of equal length lexicographically. */
const isBefore = (a: WalkedPath, b: WalkedPath): boolean => {
  const at = a.moves.findIndex(({ number }, place) => number !== b.moves[place]!.number);
  return at >= 0 && a.moves[at]!.number < b.moves[at]!.number;
};

export const wrongsOf = ({ moves }: WalkedPath): number =>
  moves.reduce((sum, { wrongs }) => sum + wrongs, 0);

/**
 * Candidates outside rounds: the path without any fault; without one block of actions, in halving
 * sizes and from the end backwards; and with one action replaced by the first that is enabled.
 * Actions that are not enabled any more are left out at first, and replaced by similar ones in a
 * second pass.
 */
function* byActions({ moves }: WalkedPath): Generator<readonly PickMove[]> {
  if (moves.some(({ wrongs }) => wrongs > 0))
    yield moves.filter(({ wrongs }) => wrongs === 0).map(({ action }) => sameAction(action));
  for (const instead of [sameAction, similarAction])
    for (let size = moves.length; size >= 1; size >>= 1)
      for (let end = moves.length; end > 0; end -= size)
        yield moves
          .toSpliced(Math.max(0, end - size), Math.min(size, end))
          .map(({ action }) => instead(action));
  for (const at of moves.keys())
    yield moves.map(({ action }, other) => (other === at ? first : similarAction(action)));
}

const first: PickMove = (possible) => possible[0] ?? null;

/**
 * Candidates in rounds, where no turn can be left out of the middle: prefixes, from half the length
 * up; then all turns, with as few lies as possible in one of them.
 */
function* inRounds({ moves }: WalkedPath): Generator<readonly PickMove[]> {
  for (let left = moves.length >> 1; left < moves.length; left = (left + moves.length + 1) >> 1)
    yield moves.slice(0, left).map(sameTurn);
  for (const [at, { wrongs }] of moves.entries())
    if (wrongs > 0)
      yield moves.map((move, other) => (other === at ? mostTruthful : sameTurn(move)));
}

/**
 * Picks the same turn again. After a different past its number may mean something else: unless the
 * number of lies is equal too, the turn with the fewest lies is picked.
 */
const sameTurn =
  ({ action, wrongs }: Move): PickMove =>
  (possible) => {
    const same = possible.find((one) => isSameTurn(one.action, action) && one.wrongs === wrongs);
    return same ?? mostTruthful(possible);
  };

const isSameTurn = (a: Action, b: Action): boolean => a.node === b.node && a.subject === b.subject;

const mostTruthful = (possible: readonly Move[]): Move | null =>
  possible.toSorted((a, b) => a.wrongs - b.wrongs)[0] ?? null;

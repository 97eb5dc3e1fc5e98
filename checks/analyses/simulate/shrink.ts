/**
 * Shrinks schedules: first to fewer faults and lies, then to fewer steps, then to actions that come
 * earlier in the canonical order.
 */
import type { Action } from "../../semantics/actions.ts";
import type { StateChecker } from "../../engine/evaluation/state-checker.ts";
import { withMergedElapses } from "./timing.ts";
import { sameAction, similarAction, walk, type StopWhen, type PickMove } from "./walk.ts";
import type { Move, WalkedPath, PathWalker } from "./walker.ts";

/**
 * Yields shrink candidates for a path, largest reductions first. Each is re-executed, which also
 * removes the actions that depend on a removed action.
 */
export function* shrinkCandidates(
  walker: PathWalker,
  stateChecker: StateChecker,
  path: WalkedPath,
  stopWhen: StopWhen,
): Generator<WalkedPath> {
  const { initial } = path;
  const tries = walker.instance.inRounds ? inRounds(path) : byActions(walker, path);
  for (const picks of tries) {
    const shorter = walk(walker, stateChecker, { initial, picks }, stopWhen);
    if (isLess(shorter, path)) yield shorter;
  }
}

const isLess = (a: WalkedPath, b: WalkedPath): boolean => {
  const [fewer, more] = [countFaultsAndLies(a), countFaultsAndLies(b)];
  if (fewer !== more) return fewer < more;
  return a.moves.length < b.moves.length || (a.moves.length === b.moves.length && isBefore(a, b));
};

/** Compares the action numbers of two paths of equal length lexicographically. */
const isBefore = (a: WalkedPath, b: WalkedPath): boolean => {
  const at = a.moves.findIndex(({ number }, place) => number !== b.moves[place]!.number);
  return at >= 0 && a.moves[at]!.number < b.moves[at]!.number;
};

export const countFaultsAndLies = ({ moves }: WalkedPath): number =>
  moves.reduce((sum, { faultsAndLies }) => sum + faultsAndLies, 0);

/**
 * Shrink candidates for asynchronous models: remove all faults; remove one block of actions, with
 * halving block sizes and from the end; merge two elapses; replace one action by the first enabled
 * action. Actions that become disabled are dropped in a first pass, and replaced by similar
 * actions in a second.
 */
function* byActions(walker: PathWalker, { moves }: WalkedPath): Generator<readonly PickMove[]> {
  if (moves.some(({ faultsAndLies }) => faultsAndLies > 0))
    yield moves
      .filter(({ faultsAndLies }) => faultsAndLies === 0)
      .map(({ action }) => sameAction(walker, action));
  for (const instead of [sameAction, similarAction])
    for (let size = moves.length; size >= 1; size >>= 1)
      for (let end = moves.length; end > 0; end -= size)
        yield moves
          .toSpliced(Math.max(0, end - size), Math.min(size, end))
          .map(({ action }) => instead(walker, action));
  for (const merged of withMergedElapses(moves))
    yield merged.map(({ action }) => sameAction(walker, action));
  for (const at of moves.keys())
    yield moves.map(({ action }, other) => (other === at ? first : similarAction(walker, action)));
}

const first: PickMove = (possible) => possible[0] ?? null;

/**
 * Shrink candidates for synchronous models, in which no step can be removed from the middle:
 * prefixes, from half the length up; then the full path with the lies in one step minimised.
 */
function* inRounds({ moves }: WalkedPath): Generator<readonly PickMove[]> {
  for (let left = moves.length >> 1; left < moves.length; left = (left + moves.length + 1) >> 1)
    yield moves.slice(0, left).map(sameTurn);
  for (const [at, { faultsAndLies }] of moves.entries())
    if (faultsAndLies > 0)
      yield moves.map((move, other) => (other === at ? mostTruthful : sameTurn(move)));
}

/**
 * Picks a recorded transition again when a run of a synchronous model is replayed for shrinking.
 * Changes to earlier steps may make its index denote another transition, so if the number of lies
 * differs, picks the one with the fewest lies instead.
 */
const sameTurn =
  ({ action, faultsAndLies }: Move): PickMove =>
  (possible) => {
    const same = possible.find(
      (one) => isSameTurn(one.action, action) && one.faultsAndLies === faultsAndLies,
    );
    return same ?? mostTruthful(possible);
  };

const isSameTurn = (a: Action, b: Action): boolean => a.node === b.node && a.subject === b.subject;

const mostTruthful = (possible: readonly Move[]): Move | null =>
  possible.toSorted((a, b) => a.faultsAndLies - b.faultsAndLies)[0] ?? null;

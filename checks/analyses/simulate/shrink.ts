/**
 * Shrinks the schedules of `scheduleArbitrary`, and runs in synchronous rounds: first to fewer faults
 * and lies, then to fewer steps, then to actions that come earlier in the canonical order. At the
 * deadline, the smallest schedule so far is the result.
 */
import { compareLists } from "../../base/collections.ts";
import { isPastDeadline } from "../../base/replay-deadline.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { type Action, isSameAction } from "../../semantics/actions.ts";
import type { ExplainedViolation } from "./coverage.ts";
import { isLivenessProperty, LivenessChecker } from "./liveness.ts";
import { nearestInTime, withMergedElapses } from "./timing.ts";
import {
  endsRun,
  type WalkedMove,
  type PathWalker,
  type PickMove,
  type StopWhen,
  type WalkedPath,
} from "./walker.ts";

/**
 * Yields shrink candidates for a path, largest reductions first. Each is re-executed, which also
 * removes the actions that depend on a removed action.
 */
export function* shrinkCandidates(walker: PathWalker, path: WalkedPath, stopWhen: StopWhen) {
  for (const picks of walker.instance.inRounds
    ? synchronousCandidates(path)
    : asynchronousCandidates(walker, path)) {
    if (isPastDeadline()) return;
    const shorter = walker.walk(path.initial, picks, stopWhen);
    if (isSimpler(shorter, path)) yield shorter;
  }
}

const isSimpler = (a: WalkedPath, b: WalkedPath): boolean =>
  compareLists(rankOf(a), rankOf(b), (left, right) => left - right) < 0;

const rankOf = (path: WalkedPath): readonly number[] => [
  countFaultsAndLies(path),
  path.moves.length,
  ...path.moves.map(({ number }) => number),
];

export const countFaultsAndLies = ({ moves }: WalkedPath): number =>
  moves.reduce((sum, { faultsAndLies }) => sum + faultsAndLies, 0);

/**
 * Yields simpler variants of a failing run of an asynchronous model, for shrinking. In order, they:
 * - remove all faults and lies;
 * - remove a block of consecutive actions (large and late blocks first), and skip the actions that
 *   this disables;
 * - do the same, but replace each disabled action by a similar action;
 * - merge steps in which time passes;
 * - replace one action by the first enabled action.
 */
function* asynchronousCandidates(
  walker: PathWalker,
  { moves }: WalkedPath,
): Generator<readonly PickMove[]> {
  if (moves.some(({ faultsAndLies }) => faultsAndLies > 0))
    yield moves
      .filter(({ faultsAndLies }) => faultsAndLies === 0)
      .map(({ action }) => sameAction(walker, action));

  for (const picker of [sameAction, similarAction])
    for (let size = moves.length; size >= 1; size >>= 1)
      for (let end = moves.length; end > 0; end -= size)
        yield moves
          .toSpliced(Math.max(0, end - size), Math.min(size, end))
          .map(({ action }) => picker(walker, action));

  for (const merged of withMergedElapses(moves))
    yield merged.map(({ action }) => sameAction(walker, action));
  for (const at of moves.keys())
    yield moves.map(({ action }, other) =>
      other === at ? firstEnabled : similarAction(walker, action),
    );
}

const firstEnabled: PickMove = (possible) => possible[0] ?? null;

/**
 * Yields simpler variants of a failing run in synchronous rounds, where no step can be removed from
 * the middle. First come prefixes: 1/2 of the run, 3/4, and so on. Then, for each step with lies,
 * comes the whole run with as few lies as possible in that step.
 */
function* synchronousCandidates({ moves }: WalkedPath): Generator<readonly PickMove[]> {
  for (let left = moves.length >> 1; left < moves.length; left = (left + moves.length + 1) >> 1)
    yield moves.slice(0, left).map(sameTurn);
  for (const [at, { faultsAndLies }] of moves.entries())
    if (faultsAndLies > 0)
      yield moves.map((move, other) => (other === at ? mostTruthful : sameTurn(move)));
}

/**
 * Returns a callback that picks a recorded step again while a run in synchronous rounds is shrunk.
 * The callback looks for the same action of the same node, with the same number of lies. After
 * changes to earlier steps there may be none; it then picks the transition with the fewest lies.
 */
const sameTurn =
  ({ action, faultsAndLies }: WalkedMove): PickMove =>
  (possible) => {
    const matching = possible.find(
      (move) => isSameTurn(move.action, action) && move.faultsAndLies === faultsAndLies,
    );
    return matching ?? mostTruthful(possible);
  };

const isSameTurn = (a: Action, b: Action): boolean => a.node === b.node && a.subject === b.subject;

const mostTruthful = (possible: readonly WalkedMove[]): WalkedMove | null =>
  possible.toSorted((a, b) => a.faultsAndLies - b.faultsAndLies)[0] ?? null;

/**
 * Shrinks a violating run in synchronous rounds, and builds its counterexample. Removing any one
 * lie or the last step then loses the violation.
 */
export const explainRounds = (
  walker: PathWalker,
  path: WalkedPath,
  property: CheckedProperty,
): ExplainedViolation => {
  const liveness = isLivenessProperty(property) ? new LivenessChecker(walker, property) : null;
  const stopWhen: StopWhen = (moment) =>
    walker.checker
      .settledProperties(moment)
      .some((settled) => (liveness === null ? settled === property : endsRun(settled)));
  const shrink = (longer: WalkedPath): WalkedPath => {
    for (const candidate of shrinkCandidates(walker, longer, stopWhen)) {
      // A replay stops at a safety violation, and so would not show a later one of liveness.
      const shorter = candidate.isStopped
        ? liveness === null && candidate
        : liveness?.violatingPrefix(candidate);
      if (shorter) return shrink(shorter);
    }
    return longer;
  };

  const counterexample =
    liveness === null
      ? walker.counterexampleOf(shrink(path), property)
      : liveness.counterexampleOf(shrink(liveness.violatingPrefix(path)!))!;
  return { property: property.name, counterexample };
};

/**
 * Returns a callback that picks a given action if it is enabled. In a timed model, it picks the
 * variant of the action with the closest duration or message age.
 */
const sameAction =
  ({ instance, tables }: PathWalker, action: Action): PickMove =>
  (possible) => {
    if (instance.time === null)
      return possible.find((move) => isSameAction(move.action, action)) ?? null;
    const enabled = possible.map((move) => move.action);
    return possible[nearestInTime(tables.envelopes, action, enabled)] ?? null;
  };

/**
 * Picks the given action if enabled, or else the first action of the same kind at the same node.
 */
const similarAction =
  (walker: PathWalker, action: Action): PickMove =>
  (possible, columns) =>
    sameAction(walker, action)(possible, columns) ??
    possible.find((move) => isSimilar(move.action, action)) ??
    null;

const isSimilar = (a: Action, b: Action): boolean =>
  a.kind === b.kind &&
  a.node === b.node &&
  a.leaving === b.leaving &&
  a.outcome === b.outcome &&
  a.choice === b.choice;

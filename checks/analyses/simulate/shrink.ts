/**
 * Shrinks schedules: first to fewer faults and lies, then to fewer steps, then to actions that come
 * earlier in the canonical order. At the deadline, the smallest schedule so far is the result.
 */
import { compareLists } from "../../base/collections.ts";
import { ddmin } from "../../base/ddmin.ts";
import { isPastDeadline } from "../../base/replay-deadline.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { type Action, isSameAction } from "../../semantics/actions.ts";
import type { ExplainedViolation } from "./coverage.ts";
import type { LivenessChecker } from "./liveness.ts";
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
 * Shrinks a path that violates a safety property until it is 1-minimal: removing any one action (in
 * synchronous models, any one lie or the last step) loses the violation.
 */
export const explainPath = (
  walker: PathWalker,
  path: WalkedPath,
  property: CheckedProperty,
): ExplainedViolation => {
  const violates: StopWhen = (moment) =>
    walker.checker.settledProperties(moment).includes(property);
  const withFewerTurns = (longer: WalkedPath): WalkedPath => {
    for (const shorter of shrinkCandidates(walker, longer, violates))
      if (shorter.isStopped) return withFewerTurns(shorter);
    return longer;
  };
  const shortest = walker.instance.inRounds
    ? withFewerTurns(path)
    : withFewerActions(walker, path, (picks) => {
        const taken = walker.walk(path.initial, picks, violates);
        return taken.isStopped ? taken : null;
      });
  return { property: property.name, counterexample: walker.counterexampleOf(shortest, property) };
};

/**
 * Shrinks a path that violates a liveness property, and builds its counterexample. Candidates that
 * violate a safety property are rejected.
 */
export const explainLasso = (walker: PathWalker, path: WalkedPath, liveness: LivenessChecker) => {
  const isUnsafe: StopWhen = (moment) => walker.checker.settledProperties(moment).some(endsRun);
  const violatingPart = (taken: WalkedPath & { readonly isStopped: boolean }) =>
    taken.isStopped ? null : liveness.violatingPrefix(taken);
  const withFewerLies = (longer: WalkedPath): WalkedPath => {
    for (const candidate of shrinkCandidates(walker, longer, isUnsafe)) {
      const shorter = violatingPart(candidate);
      if (shorter !== null) return withFewerLies(shorter);
    }
    return longer;
  };
  const found = liveness.violatingPrefix(path)!;
  const shortest = walker.instance.inRounds
    ? withFewerLies(found)
    : withFewerActions(walker, found, (picks) =>
        violatingPart(walker.walk(path.initial, picks, isUnsafe)),
      );
  return { property: liveness.property.name, counterexample: liveness.counterexampleOf(shortest)! };
};

/**
 * Minimises a violating path by delta debugging (ddmin), and by merging steps in which time passes.
 * @param play executes the chosen actions that are enabled, up to the violation; returns null if
 * there is none.
 */
const withFewerActions = (
  walker: PathWalker,
  path: WalkedPath,
  play: (picks: readonly PickMove[]) => WalkedPath | null,
): WalkedPath => {
  const tryActions = (actions: readonly Action[]) =>
    play(actions.map((action) => sameAction(walker, action)));
  const shortest = ddmin(path.actions, (actions) => tryActions(actions)?.actions ?? null);
  const shrunk = tryActions(shortest) ?? path;

  for (const moves of withMergedElapses(shrunk.moves)) {
    if (isPastDeadline()) break;
    const merged = tryActions(moves.map(({ action }) => action));
    if (merged !== null) return withFewerActions(walker, merged, play);
  }
  return shrunk;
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

/** Executes one path through a model, choosing each step with a callback. */
import { isSameAction, type Action } from "../../semantics/actions.ts";
import type { StateChecker, RunState } from "../../engine/evaluation/state-checker.ts";
import { nearestInTime } from "./timing.ts";
import type { Move, WalkedPath, PathWalker } from "./walker.ts";

/**
 * Picks one of the enabled transitions, or returns null to take no step and let the next callback
 * pick.
 */
export type PickMove = (possible: readonly Move[], columns: readonly number[]) => Move | null;

/** Called with every state of a walk, including the initial state. Returning true ends the walk. */
export type StopWhen = (moment: RunState) => boolean;

/**
 * Executes a path until the callbacks that choose its steps run out, no action is enabled, the
 * state is outside the bounds, or `stopWhen` returns true.
 */
export const walk = (
  walker: PathWalker,
  stateChecker: StateChecker,
  { initial, picks }: { readonly initial: number; readonly picks: Iterable<PickMove> },
  stopWhen: StopWhen,
): WalkedPath => {
  const moves: Move[] = [];
  let { columns } = walker.starts[initial]!;
  let possible = walker.moves(columns);
  const moments: RunState[] = [{ before: null, columns, moves: possible }];
  let isOver = stopWhen(moments[0]!);
  for (const pick of picks) {
    if (isOver || possible.length === 0 || stateChecker.isOutside(columns)) break;
    const move = pick(possible, columns);
    if (move === null) continue;
    moves.push(move);
    const before = columns;
    ({ columns } = move);
    possible = walker.moves(columns);
    moments.push({ before, columns, moves: possible });
    isOver = stopWhen(moments.at(-1)!);
  }
  return walker.pathOf(initial, moves, moments);
};

/** Picks a given action if it is enabled, if need be with another duration or age. */
export const sameAction =
  ({ instance, tables }: PathWalker, action: Action): PickMove =>
  (possible) => {
    if (instance.time === null)
      return possible.find((one) => isSameAction(one.action, action)) ?? null;
    const enabled = possible.map((one) => one.action);
    return possible[nearestInTime(tables.envelopes, action, enabled)] ?? null;
  };

/**
 * Picks the given action if enabled, or else the first action of the same kind at the same node.
 */
export const similarAction =
  (walker: PathWalker, action: Action): PickMove =>
  (possible, columns) =>
    sameAction(walker, action)(possible, columns) ??
    possible.find((one) => isSimilar(one.action, action)) ??
    null;

const isSimilar = (a: Action, b: Action): boolean =>
  a.kind === b.kind && a.node === b.node && a.leaving === b.leaving;

/** Generates one random schedule, until the step limit or until no action changes the state. */
import { isSame } from "../../engine/states/quiescence.ts";
import { BiasedPicker, type IsKnown } from "./biased-picker.ts";
import type { StateChecker } from "../../engine/evaluation/state-checker.ts";
import type { Random } from "../../base/random.ts";
import { walk, type StopWhen, type PickMove } from "./walk.ts";
import type { WalkedPath, PathWalker } from "./walker.ts";

export interface Drawing {
  readonly random: Random;
  /** The maximum number of steps in the schedule. */
  readonly steps: number;
  /** Tests whether a state was visited before. By default, every state counts as unvisited. */
  readonly isKnown?: IsKnown;
}

export const drawSchedule = (
  walker: PathWalker,
  stateChecker: StateChecker,
  { random, steps, isKnown = () => false }: Drawing,
  stopWhen: StopWhen,
): WalkedPath => {
  const initial = random.below(walker.starts.length);
  const picker = new BiasedPicker(walker.instance, random, isKnown);
  // Skip stuttering steps, which would only use up the step limit.
  const pick: PickMove = (possible, columns) =>
    picker.pick(possible.filter((move) => !isSame(columns, move.columns)));
  const picks = Array.from({ length: steps }, () => pick);
  return walk(walker, stateChecker, { initial, picks }, (moment) => {
    const { columns, moves } = moment;
    return stopWhen(moment) || moves.every((move) => isSame(columns, move.columns));
  });
};

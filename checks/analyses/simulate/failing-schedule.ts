/** Turns the random schedule in which a model has failed into a shrunk run to its error. */
import type { InvalidModel } from "../../base/errors.ts";
import { movesIn } from "../../engine/states/moves.ts";
import { type Path, pathFrom } from "../../engine/states/path.ts";
import type { Starts } from "../../engine/states/start-table.ts";
import type { Tables } from "../../engine/states/tables.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Problem } from "../../results/report.ts";
import type { Interned } from "../../semantics/network/envelopes.ts";
import type { PlainPath } from "../../semantics/traces/counterexample.ts";
import { problemFieldsOf } from "../../semantics/traces/failure.ts";
import { findLoyalFailure } from "../../semantics/traces/round-failure.ts";
import { failureAlong, failureOfRun, soughtLike } from "../check/failure-along.ts";

/**
 * A schedule, with the tables that its ids refer to. A list of the interpreter's actions ends with
 * the action that fails, or that leads to the state on which a property fails.
 */
export type FailingSchedule =
  | { readonly tables: Tables; readonly path: Path }
  | { readonly interned: Interned; readonly path: PlainPath };

/** Returns the fields of a `Problem` that describe its run; none if the error is not in `run`. */
export const traceScheduleFailure = (
  instance: Instance,
  run: FailingSchedule | null,
  properties: readonly CheckedProperty[],
  error: InvalidModel,
): Partial<Problem> => {
  const sought = soughtLike(error, properties);
  const failure =
    findLoyalFailure(instance, sought) ??
    (run &&
      ("tables" in run
        ? failureAlong(run.tables, run.path, sought, true)
        : failureOfRun(run.interned, run.path, sought, true, [])));
  return failure === null ? {} : problemFieldsOf(failure);
};

/** Builds a path from the index of its initial state, and of each action among those enabled. */
export const pathOfNumbers = (
  tables: Tables,
  starts: Starts,
  initial: number,
  numbers: readonly number[],
): Path => {
  const start = starts.at(initial)!;
  let { columns } = start;
  const moves = numbers.map((number) => {
    const move = movesIn(tables, columns)[number]!;
    ({ columns } = move);
    return move;
  });
  return pathFrom(start, initial, moves);
};

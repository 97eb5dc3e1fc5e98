/**
 * Confirms in the reference interpreter that a path of the engine leads to an error of the model.
 */
import { ddmin } from "../../base/ddmin.ts";
import { InvalidModel, unlessThrows } from "../../base/errors.ts";
import { strategyOf } from "../../engine/states/path-replayer.ts";
import type { Path } from "../../engine/states/path.ts";
import { withoutShadows } from "../../engine/states/shadows.ts";
import type { Tables } from "../../engine/states/tables.ts";
import { type CheckedProperty, readsHistory } from "../../model/properties/checked-property.ts";
import type { Action } from "../../semantics/actions.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import type { Interned } from "../../semantics/network/envelopes.ts";
import {
  type FailingPath,
  failureOfPath,
  findFailingPath,
} from "../../semantics/traces/action-failure.ts";
import type { PlainPath } from "../../semantics/traces/counterexample.ts";
import type { Failure, SoughtError } from "../../semantics/traces/failure.ts";
import { withFewestLies } from "../../semantics/traces/fewest-lies.ts";
import { findFailingTurn } from "../../semantics/traces/round-failure.ts";

/** Seeks the errors that have the same function and text as `error`. */
export const soughtLike = (
  { rule, message }: InvalidModel,
  properties: readonly CheckedProperty[],
): SoughtError => ({
  rule,
  properties,
  matches: (error) => error.rule === rule && error.message === message,
});

/**
 * Returns the failure at the end of a path or one step beyond; null if the interpreter does not
 * meet the error there.
 * @param shrinks whether to remove the steps that the failure does not need. In synchronous rounds,
 * no step can be removed.
 */
export const failureAlong = (
  tables: Tables,
  path: Path,
  sought: SoughtError,
  shrinks = false,
): Failure | null =>
  unlessThrows(InvalidModel, () => {
    const { instance, envelopes } = tables;
    if (instance.inRounds) return findFailingTurn(instance, strategyOf(tables, path), sought);

    return failureOfRun({ instance, envelopes }, withoutShadows(tables, path), sought, shrinks);
  });

/**
 * Like `failureAlong`, for a list of the interpreter's actions.
 * @param lies the only messages of traitors to try beyond the run; by default, all forgeries.
 */
export const failureOfRun = (
  { instance, envelopes }: Interned,
  run: PlainPath,
  sought: SoughtError,
  shrinks: boolean,
  lies?: readonly number[],
): Failure | null =>
  unlessThrows(InvalidModel, () => {
    const keepsHistory = readsHistory(instance, sought.properties);
    const interpreter = new Interpreter(instance, keepsHistory, envelopes);
    const found = findFailingPath(interpreter, run, sought, lies);
    if (found === null || !shrinks) return found && failureOfPath(interpreter, found);

    const shortest = shrink(interpreter, found, sought);
    const { outcomes, traitors } = shortest.path;
    const labelled = withFewestLies(interpreter, {
      outcomes,
      traitors,
      actions: actionsOf(shortest),
    });
    const { length } = shortest.path.actions;
    const path = { ...labelled, actions: labelled.actions.slice(0, length) };
    return failureOfPath(interpreter, {
      ...shortest,
      path,
      action: labelled.actions[length] ?? null,
    });
  });

const actionsOf = ({ path, action }: FailingPath): readonly Action[] =>
  action === null ? path.actions : [...path.actions, action];

const shrink = (interpreter: Interpreter, found: FailingPath, sought: SoughtError): FailingPath => {
  const lies = actionsOf(found).flatMap(({ said, subject }) => (said ? [subject] : []));
  let shortest = found;
  ddmin(actionsOf(found), (actions) => {
    const shorter = findFailingPath(interpreter, { ...found.path, actions }, sought, lies);
    if (shorter === null || actionsOf(shorter).length >= actionsOf(shortest).length) return null;
    shortest = shorter;
    return actionsOf(shorter);
  });
  return shortest;
};

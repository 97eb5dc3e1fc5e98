/**
 * Finds the stored state at which a search has met an error of the model. The search's inner loops
 * do not keep track of that, so the states are tested again, one at a time, on the same memos.
 */
import { attempt, InvalidModel } from "../../base/errors.ts";
import { PropertyChecker } from "../../engine/evaluation/property-checker.ts";
import { StatePredicate } from "../../engine/evaluation/state-predicate.ts";
import type { Search } from "../../engine/search/search.ts";
import { movesIn } from "../../engine/states/moves.ts";
import type { Path } from "../../engine/states/path.ts";
import { mayEndIn } from "../../engine/states/quiescence.ts";
import type { Tables } from "../../engine/states/tables.ts";
import { type CheckedProperty, propertyScope } from "../../model/properties/checked-property.ts";
import { propertyPredicatesOf } from "../../model/temporal/property.ts";
import { isSameAction } from "../../semantics/actions.ts";
import { isOfProperty, type SoughtError } from "../../semantics/traces/failure.ts";

type Vector = readonly number[];
/** Calls some of the functions of the model that a search calls on a state. */
type StateTest = (columns: Vector, isOutside: boolean) => unknown;

/** Returns the error sought if the engine meets it in a state or in a step from it; else null. */
export type FindError = (columns: Vector, isOutside: boolean) => InvalidModel | null;

export const errorFinderOf = (tables: Tables, sought: SoughtError): FindError => {
  const { within } = tables.instance.scenario;
  const constraint = within && new StatePredicate(tables, "within", within);
  const expand: StateTest = (columns, isOutside) => isOutside || movesIn(tables, columns);
  const tests: readonly StateTest[] = [
    ...(isOfProperty(sought.rule) ? [] : [expand]),
    (columns) => constraint?.holds(columns),
    ...sought.properties.flatMap((property) => testsOf(tables, property)),
  ];

  return (columns, isOutside) => {
    for (const test of tests) {
      const result = attempt(() => test(columns, isOutside));
      if (result instanceof InvalidModel && sought.matches(result)) return result;
    }
    return null;
  };
};

const testsOf = (tables: Tables, property: CheckedProperty): readonly StateTest[] => {
  const { observation } = property.definition;
  if (propertyScope(property) === "run")
    return propertyPredicatesOf(property).map(({ name, holds }) => {
      const predicate = new StatePredicate(tables, name, { observation, holds });
      return (columns) => predicate.holds(columns);
    });

  const checker = new PropertyChecker(tables, property);
  const inState: StateTest = (columns, isOutside) =>
    checker.isSettledByState(columns, isOutside, () =>
      mayEndIn(tables, columns, movesIn(tables, columns)),
    );
  const inSteps: StateTest = (columns, isOutside) =>
    isOutside ||
    movesIn(tables, columns).map((move) => checker.isViolatedByStep(columns, move.columns));
  return [checker.isActionProperty ? inSteps : inState];
};

/**
 * Returns the first stored state that may fail. No rule fails on a BFS level that the search has
 * expanded completely, whereas a property may first be evaluated after the search.
 */
export const firstSuspectRow = ({ found }: Search, { rule }: SoughtError): number =>
  isOfProperty(rule) ? 0 : (found.levels.findLast((first) => first <= found.expanded) ?? 0);

/** Returns the last state of a path. Under symmetry, it is a permutation of the stored state. */
export const lastStateOf = ({ tables, found }: Search, path: Path): Vector | null => {
  let columns: Vector | undefined = path.columns;
  for (const action of path.actions.slice(found.starts.at(path.initial)!.past.length)) {
    columns = movesIn(tables, columns).find((move) => isSameAction(move.action, action))?.columns;
    if (columns === undefined) return null;
  }
  return columns;
};

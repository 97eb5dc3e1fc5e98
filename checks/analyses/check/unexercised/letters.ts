/**
 * Tests whether a property can fail among some states, if a run may pass through them in any order.
 * A state is given as a *letter*: the bit mask of the property's predicates that hold in it, in the
 * order of `propertyPredicatesOf`.
 */
import type { Property } from "../../../../models/language/protocol.ts";
import { range } from "../../../base/collections.ts";
import { Random } from "../../../base/random.ts";
import { predicateView } from "../../../engine/liveness/marks.ts";
import type { CheckingSearch } from "../../../engine/search/checking-search.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import { parseLtl } from "../../../model/temporal/formula.ts";
import { violatesLtl } from "../../../model/temporal/truth.ts";

const HOLDS = 1;
const DUE = 2;

/** A temporal formula is tried on this many random lassos, of at most `MAX_LENGTH` states. */
const LASSOS = 2_000;
const MAX_LENGTH = 8;

export const canViolate = (property: Property, states: Iterable<number>): boolean => {
  const letters = [...new Set(states)];
  if (property.kind !== "temporal")
    return letters.some((letter) => !(letter & HOLDS) && (!("due" in property) || letter & DUE));
  if (letters.length === 0) return false;

  const { root } = parseLtl(property.formula);
  const random = new Random(1);
  return range(LASSOS).some(() => {
    const run = range(1 + random.below(MAX_LENGTH)).map(
      () => letters[random.below(letters.length)]!,
    );
    return violatesLtl(root, { letters: run, loop: random.below(run.length) });
  });
};

/** Whether some order of the states that a search has found would violate a liveness property. */
export const canFailAmongFound = (
  { found, tables }: CheckingSearch,
  property: CheckedProperty,
): boolean => {
  const letters = new Set<number>();
  const view = predicateView(tables, property);
  for (let row = 0; row < found.size; row++)
    if (!found.isOutside(row)) letters.add(found.holding(view, row));
  return canViolate(property.definition, letters);
};

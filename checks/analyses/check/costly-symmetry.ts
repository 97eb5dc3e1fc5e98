/**
 * Gives up the symmetry that the option `fastest` has added, if verifying it costs more than it saves.
 * That happens if one node holds nearly the whole state, such as a set of all messages: rules then run
 * as often as without symmetry, and each call is also compared with its permuted copies.
 */
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { type SearchHooks, withTestAtDoubling } from "../../engine/search/hooks.ts";
import { NotReducible } from "../../model/reductions.ts";
import type { CheckQuestion } from "./options.ts";

/** The cost of comparing one rule call with one permuted copy, relative to generating a state. */
const COMPARISON_COST = 8;
/** With fewer verified rule calls than this, the search is too short for a restart to pay. */
const MIN_CALLS = 2 ** 17;

/** Adds a hook that throws `NotReducible` once a search without symmetry would have been faster. */
export const withSymmetryCostCheck = (
  { options }: CheckQuestion,
  search: CheckingSearch,
  hooks: SearchHooks,
): SearchHooks => {
  const { symmetry } = search.tables;
  if (options.hasAddedSymmetry !== true || symmetry === null) return hooks;

  return withTestAtDoubling(hooks, () => {
    const calls = symmetry.verification.work.inputs;
    const cost = COMPARISON_COST * calls * symmetry.generators.length;
    if (calls > MIN_CALLS && cost > symmetry.order * search.generated)
      throw new NotReducible("symmetric", "verifying it costs more than it saves");
  });
};

/** Finds the limits that no run uses up, which often means that the model gets stuck early. */
import { range } from "../../../base/collections.ts";
import type { CheckingSearch } from "../../../engine/search/checking-search.ts";
import type { Unexercised } from "../../../results/report.ts";
import { requiredBudgets } from "../evidence/obligations.ts";

/**
 * Leaves out a limit that no run uses at all, since that makes the verdict vacuous.
 * @param search a complete search that has skipped no step.
 */
export const unreachedLimits = ({ tables, found }: CheckingSearch): readonly Unexercised[] => {
  // A run that a cap or a state constraint has ended might have gone on to the limit.
  if (found.outside.length > 0) return [];

  const { instance, environment } = tables;
  return requiredBudgets(instance)
    .filter(({ isLimit, amount }) => isLimit === true && amount < Infinity)
    .flatMap(({ unusedName: name, amount, pool }) => {
      const most = range(environment.size).reduce(
        (used, id) => Math.max(used, amount - environment.value(id).left[pool]!),
        0,
      );
      return most > 0 && most < amount ? [{ kind: "unreached-limit", name, most }] : [];
    });
};

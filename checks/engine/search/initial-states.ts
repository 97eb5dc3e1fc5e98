/**
 * Enumerates the initial states of a search. There can be millions, so the search's limits can stop
 * the enumeration too.
 */
import { firstVisits, sortStarts, type Start, startsOf } from "../states/starts.ts";
import type { Tables } from "../states/tables.ts";
import type { SearchBudget } from "./budget.ts";
import type { SearchRunOptions } from "./settings.ts";

/**
 * Returns the distinct initial states in their fixed order; under symmetry, one of each orbit.
 * @param maxStates the enumeration ends once it has more states, or any limit of `budget` is reached.
 * Null lets it ignore all limits.
 * @throws InvalidModel if the model's `initially` rejects every state.
 */
export const findInitialStates = async (
  tables: Tables,
  budget: SearchBudget,
  options: SearchRunOptions,
  maxStates: number | null,
): Promise<readonly Start[]> => {
  const starts: Start[] = [];
  const isNew = firstVisits();

  budget.pacer.begin();
  try {
    for (const start of startsOf(tables)) {
      if (isNew(tables.symmetry?.canonical(start.columns) ?? start.columns)) starts.push(start);
      if (starts.length > (maxStates ?? Infinity)) break;
      if (!budget.pacer.shouldYield) continue;

      await budget.startNextSlice(options);
      if (maxStates !== null && budget.pollLimits()) break;
    }
  } catch (error) {
    budget.recordAbort(error);
  }

  return sortStarts(tables, starts);
};

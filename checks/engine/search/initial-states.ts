/**
 * Enumerates the initial states of a search. There can be millions, so the search's limits can stop
 * the enumeration too.
 */
import { sortStarts, type Start, startsOf } from "../states/starts.ts";
import type { Tables } from "../states/tables.ts";
import type { SearchBudget } from "./budget.ts";
import type { SearchRunOptions } from "./settings.ts";

/**
 * Returns the distinct initial states in their fixed order; under symmetry, one of each orbit.
 * @param shouldStop is called with the number of states so far, and ends the enumeration early.
 * @throws InvalidModel if the model's `initially` rejects every state.
 */
export const findInitialStates = async (
  tables: Tables,
  budget: SearchBudget,
  options: SearchRunOptions,
  shouldStop: (count: number) => boolean,
): Promise<readonly Start[]> => {
  const starts = new Map<string, Start>();

  budget.pacer.begin();
  try {
    for (const start of startsOf(tables)) {
      const key = (tables.symmetry?.canonical(start.columns) ?? start.columns).join();
      if (!starts.has(key)) starts.set(key, start);
      if (shouldStop(starts.size)) break;
      if (budget.pacer.shouldYield) await budget.startNextSlice(options);
    }
  } catch (error) {
    budget.recordAbort(error);
  }

  return sortStarts(starts.values());
};

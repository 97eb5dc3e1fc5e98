/**
 * Enumerates the initial states of a search. There can be millions, so the search's limits can stop
 * the enumeration too.
 */
import { type Starts, StartTable } from "../states/start-table.ts";
import { startsOf } from "../states/starts.ts";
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
): Promise<Starts> => {
  const starts = new StartTable(tables);

  budget.pacer.begin();
  try {
    for (const start of startsOf(tables)) {
      starts.add(start, tables.symmetry?.canonical(start.columns));
      if (starts.length > (maxStates ?? Infinity)) break;
      if (!budget.pacer.shouldYield) continue;

      await budget.startNextSlice(options);
      if (maxStates !== null && budget.pollLimits()) break;
    }
  } catch (error) {
    budget.recordAbort(error);
  }

  return starts.sorted();
};

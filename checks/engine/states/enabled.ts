/** Whether an action from a memoised transition list is enabled in a given global state. */
import { subjectOf } from "../../semantics/actions.ts";
import type { ReadEntry } from "../store/entries.ts";
import type { Tables } from "./tables.ts";
import { jointEffectIn } from "./path.ts";

export const isEnabled = (
  tables: Tables,
  columns: readonly number[],
  { action, gate, isJoint }: ReadEntry,
): boolean => {
  if (gate !== null && !tables.environment.isOpen(columns[tables.cells.length]!, gate))
    return false;
  return !isJoint || jointEffectIn(tables, columns, subjectOf(action)) !== null;
};

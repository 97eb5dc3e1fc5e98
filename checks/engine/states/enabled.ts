/** Whether an action that a cell's list contains is enabled in a global state. */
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

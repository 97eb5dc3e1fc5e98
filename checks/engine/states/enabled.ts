/** Whether an action from a memoised transition list is enabled in a given global state. */
import { subjectOf } from "../../semantics/actions.ts";
import type { ReadEntry } from "../store/entries.ts";
import type { Tables } from "./tables.ts";
import { isGlobalStepEnabled } from "./global-steps.ts";
import { jointEffectIn } from "./path.ts";

export const isEnabled = (
  tables: Tables,
  columns: readonly number[],
  { action, gate, isJoint, isGlobal }: ReadEntry,
): boolean => {
  if (gate !== null && !tables.environment.isOpen(columns[tables.cells.length]!, gate))
    return false;
  if (isGlobal) return isGlobalStepEnabled(tables, columns, action);
  return !isJoint || jointEffectIn(tables, columns, subjectOf(action)) !== null;
};

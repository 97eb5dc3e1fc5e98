/** URL fragments for the grid cells that have a detail view. */
import type { CellView } from "../../checks/reports/page/document.ts";

/** Returns the URL fragment of a grid cell, such as `nodes-3-traitors-1`. */
export const idOf = ({ place }: Pick<CellView, "place">): string => place.replaceAll(/[, ]+/g, "-");

/** The URL fragment of the grid. */
export const GRID = "grid";

/** Whether a grid cell has a detail view: a counterexample or a case analysis. */
export const hasDetails = ({ counterexample, cases }: CellView): boolean =>
  counterexample !== null || cases !== null;

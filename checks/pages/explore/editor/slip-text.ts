/** How the margin and the list of slips show what a slip does. */
import type { MutantView } from "../../../reports/explore/document.ts";

export const symbolOfSlip = ({ run, isNeeded }: MutantView): string =>
  run ? "●" : isNeeded ? "◐" : "○";

export const sentenceOfSlip = ({ change, finding }: MutantView): string =>
  `If ${change}, ${finding}`;

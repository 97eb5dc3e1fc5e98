/** Infers a resilience bound such as n > 3m from the verdicts of a grid of nodes by traitors. */
import type { Cell } from "../../results/bounds-report.ts";

/**
 * States the bound n > km, for n nodes and m traitors, if exactly one integer k separates the
 * configurations that hold from those with a violation; otherwise null. Those without a verdict are
 * ignored.
 */
export const resilienceText = (cells: readonly Cell[], axes: readonly string[]): string | null => {
  if (!axes.includes("nodes") || !axes.includes("traitors")) return null;
  // A vacuous verdict is neither a pass nor a violation, so it lies on neither side of a resilience
  // bound such as n > 3m.
  if (cells.some(({ verdict }) => verdict === "vacuous")) return null;
  // With n nodes and m traitors, n > km exactly if k < ceil(n / m), which is infinite for m = 0.
  const ratios = (verdict: Cell["verdict"]): readonly number[] =>
    cells
      .filter((cell) => cell.verdict === verdict)
      .map(({ nodes, traitors }) => Math.ceil(nodes / traitors));
  const min = Math.max(...ratios("violated"));
  const max = Math.min(...ratios("holds-within-bounds")) - 1;
  if (min !== max || !Number.isFinite(min)) return null;
  return `n > ${min}m: the checked cells hold exactly where nodes > ${min} × traitors`;
};

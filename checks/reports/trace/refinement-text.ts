/** Renders a violated refinement for a terminal: both runs side by side, and the alternatives. */
import type { Counterexample } from "../../results/trace.ts";
import type { RefinementView } from "../render/page-document.ts";
import { aligned, folded, paint } from "../render/terminal.ts";
import { refinementView } from "./refinement-view.ts";

/** The most rows that are shown; the earliest steps of a longer trace are left out. */
const MAX_ROWS = 60;
/** The width of the indent, of the column of step numbers, and of the gaps. */
const MARGIN = 10;

/** Returns no lines unless the trace violates a refinement. */
export const refinementText = (
  { why, steps }: Pick<Counterexample, "why" | "steps">,
  width: number,
): readonly string[] => {
  if (why?.refinement === undefined) return [];
  const view = refinementView(why.refinement, steps);
  const rows = view.rows.slice(-MAX_ROWS);
  const longest = Math.max(...rows.map(({ concrete }) => concrete.length));
  const left = Math.min(Math.max(longest, 12), Math.floor((width - MARGIN) / 2));
  const omitted = view.rows.length - rows.length;
  const lines = aligned([
    ["step", "this model", "the specification"].map((head) => paint("faint", head)),
    ...(omitted > 0 ? [["…", `${omitted} more`, ""]] : []),
    ...rows.flatMap((row) => linesOf(row, left, width - MARGIN - left)),
  ]);
  return [
    "",
    ...folded(`side by side with ${view.specification}:`, 4, width),
    ...lines.map((line) => `  ${line}`),
    "",
    view.heading,
    ...view.instead.flatMap((text) => folded(text, 4, width - 2).map((line) => `  ${line}`)),
  ];
};

const linesOf = (
  { step, concrete, action, changes, isUnmatched }: RefinementView["rows"][number],
  leftWidth: number,
  rightWidth: number,
): readonly (readonly string[])[] => {
  const left = folded(concrete, 2, leftWidth);
  const indent = action === "" ? "" : "  ";
  const named = action === "" ? [] : folded(action, 4, rightWidth);
  const right = [
    ...named.map((line) => (isUnmatched ? paint("bad", line) : line)),
    ...changes.flatMap((text) => folded(text, 2, rightWidth - 2).map((line) => indent + line)),
  ];
  return Array.from({ length: Math.max(left.length, right.length) }, (_, at) => [
    at === 0 && step > 0 ? `${step}` : "",
    left[at] ?? "",
    right[at] ?? "",
  ]);
};

/** Lays out a swimlane diagram: which nodes have a lane, the gap between lanes, and the heading. */
import { clip } from "../../render/terminal.ts";

/** Layout of a swimlane diagram. Nodes that take no part have no lane. */
export interface Lanes {
  readonly nodes: readonly string[];
  /** Columns from one lane to the next. */
  readonly gap: number;
  /** Width of the left margin, which holds the step number and its `~` mark. */
  readonly start: number;
  /** Width available for the description of a step. */
  readonly textWidth: number;
  /** Whether step descriptions go below the lanes, because they do not fit beside them. */
  readonly isBelow: boolean;
}

/** Minimum width of a step description; any narrower, and it wraps at almost every word. */
const MIN_TEXT_WIDTH = 32;
const PREFERRED_TEXT_WIDTH = 50;
const GAPS = [6, 5, 4, 3, 2] as const;
const USUAL_GAP = 4;
/** Indentation of a step description that is printed below the lanes. */
const BELOW = 6;

/** @param margin further columns between the step number and the lanes. */
export const lanesFor = (
  nodes: readonly string[],
  steps: number,
  width: number,
  margin = 0,
): Lanes => {
  const start = 2 + String(steps).length + 1 + margin;
  const textWidthAt = (gap: number): number => width - start - lanesWidth(nodes, gap);
  const longest = Math.max(0, ...nodes.map(({ length }) => length));
  const wide = GAPS.findLast((gap) => gap >= USUAL_GAP && gap > longest);
  const beside = [...(wide === undefined ? [] : [wide]), ...GAPS.filter((gap) => gap <= USUAL_GAP)];
  const gap =
    beside.find((one) => textWidthAt(one) >= PREFERRED_TEXT_WIDTH) ??
    beside.findLast((one) => textWidthAt(one) >= MIN_TEXT_WIDTH);
  if (gap !== undefined) return { nodes, gap, start, textWidth: textWidthAt(gap), isBelow: false };
  const below = beside.find((one) => textWidthAt(one) >= 0);
  return below === undefined
    ? { nodes: [], gap: USUAL_GAP, start, textWidth: width - start, isBelow: false }
    : { nodes, gap: below, start, textWidth: width - BELOW, isBelow: true };
};

/**
 * Returns the width of all lanes of a swimlane diagram, with one character on either side for marks
 * beside a lane.
 */
export const lanesWidth = (nodes: readonly string[], gap: number): number =>
  nodes.length === 0 ? 0 : 1 + nodes.length * gap + 1;

export const columnOf = (at: number, gap: number): number => 1 + at * gap;

/** Maximum number of long node names to print above a swimlane diagram, staggered one per line. */
const MAX_STAGGERED = 7;

/**
 * Renders node names above their lanes. With many nodes, shared name prefixes are printed once,
 * with the node numbers below.
 */
export const headingOf = (
  { nodes, gap, start }: Lanes,
  traitors: readonly string[],
  width: number,
): readonly string[] => {
  const label = (node: string): string => (traitors.includes(node) ? `${node} (traitor)` : node);
  if (nodes.length === 0) return [];
  const isShort = nodes.every((node) => label(node).length < gap);
  const prefixes = nodes.map(prefixOf);
  const numbers = nodes.map((node, at) => node.slice((prefixes[at] ?? "").length));
  const groups = new Set(prefixes);
  const rows = isShort
    ? [nodes]
    : nodes.length <= MAX_STAGGERED || groups.size > MAX_STAGGERED
      ? nodes.map((node, at) => [...nodes.slice(0, at).map(() => "│"), label(node)])
      : [...staggeredPrefixes(prefixes), ...verticalNumbers(numbers)];
  return rows.map((row) => {
    const placed = row.map((text, at) => (at < row.length - 1 ? text.padEnd(gap) : text));
    return clip(`${" ".repeat(start + 1)}${placed.join("")}`.trimEnd(), width);
  });
};

/**
 * Prints shared prefixes of node names above a swimlane diagram, one per line, each over the first
 * node that has it.
 */
const staggeredPrefixes = (prefixes: readonly string[]): readonly (readonly string[])[] =>
  prefixes.flatMap((prefix, at) =>
    prefix === prefixes[at - 1] ? [] : [[...prefixes.slice(0, at).map(() => "│"), prefix]],
  );

/** Writes node numbers vertically, so that those of adjacent lanes never run together. */
const verticalNumbers = (numbers: readonly string[]): readonly (readonly string[])[] => {
  const longest = Math.max(1, ...numbers.map(({ length }) => length));
  return Array.from({ length: longest }, (_, row) =>
    numbers.map((number) => (number === "" ? "│" : (number.padStart(longest)[row] ?? " "))),
  );
};

const prefixOf = (node: string): string => node.replace(/\d+$/, "");

/** Maximum number of consecutively numbered names to list; more are shown as `first ... last`. */
export const MAX_NAMED = 3;

/** Lists names, and abbreviates long runs: `lieutenant5 ... lieutenant19`. */
export const nodeRanges = (nodes: readonly string[]): string => {
  const runs: string[][] = [];
  for (const node of nodes) {
    const run = runs.at(-1);
    if (run !== undefined && follows(run.at(-1)!, node)) run.push(node);
    else runs.push([node]);
  }
  return runs
    .flatMap((run) => (run.length > MAX_NAMED ? [`${run[0]} ... ${run.at(-1)}`] : run))
    .join(", ");
};

const follows = (node: string, next: string): boolean =>
  prefixOf(node) === prefixOf(next) &&
  Number(next.slice(prefixOf(next).length)) === Number(node.slice(prefixOf(node).length)) + 1;

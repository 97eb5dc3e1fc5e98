/** Lays out the lanes of a swimlane diagram, one vertical line per node, and their heading. */
import { nodeNamePrefix } from "../../render/node-ranges.ts";
import { clip } from "../../render/terminal.ts";

/** Layout of a swimlane diagram. Nodes that take no part have no lane. */
export interface Lanes {
  readonly nodes: readonly string[];
  /** The distance between adjacent lanes, in terminal columns. */
  readonly gap: number;
  /** The width of the left margin, which holds the number and the time of a step. */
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
const TEXT_BELOW_INDENT = 6;

/**
 * Fits the lanes of a diagram into `width` columns. As space gets short, the lanes first move
 * closer together, then the step descriptions move below them, and finally the lanes are dropped.
 * @param margin extra columns between the step number and the lanes, for the time of a step.
 */
export const lanesFor = (
  nodes: readonly string[],
  steps: number,
  width: number,
  margin = 0,
): Lanes => {
  const start = 2 + String(steps).length + 1 + margin;
  const textWidthAt = (gap: number): number => width - start - lanesWidth(nodes, gap);
  const longest = Math.max(0, ...nodes.map(({ length }) => length));
  const gapForNames = GAPS.findLast((gap) => gap >= USUAL_GAP && gap > longest);
  const candidates = [
    ...(gapForNames === undefined ? [] : [gapForNames]),
    ...GAPS.filter((gap) => gap <= USUAL_GAP),
  ];

  const gap =
    candidates.find((candidate) => textWidthAt(candidate) >= PREFERRED_TEXT_WIDTH) ??
    candidates.findLast((candidate) => textWidthAt(candidate) >= MIN_TEXT_WIDTH);
  if (gap !== undefined) return { nodes, gap, start, textWidth: textWidthAt(gap), isBelow: false };

  const gapWithTextBelow = candidates.find((candidate) => textWidthAt(candidate) >= 0);
  return gapWithTextBelow === undefined
    ? { nodes: [], gap: USUAL_GAP, start, textWidth: width - start, isBelow: false }
    : { nodes, gap: gapWithTextBelow, start, textWidth: width - TEXT_BELOW_INDENT, isBelow: true };
};

/**
 * Returns the width of all lanes of a swimlane diagram, with one character on either side for marks
 * beside a lane.
 */
export const lanesWidth = (nodes: readonly string[], gap: number): number =>
  nodes.length === 0 ? 0 : 1 + nodes.length * gap + 1;

export const columnOf = (index: number, gap: number): number => 1 + index * gap;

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
  const prefixes = nodes.map(nodeNamePrefix);
  const numbers = nodes.map((node, index) => node.slice((prefixes[index] ?? "").length));
  const groups = new Set(prefixes);
  const rows = isShort
    ? [nodes]
    : nodes.length <= MAX_STAGGERED || groups.size > MAX_STAGGERED
      ? nodes.map((node, index) => [...nodes.slice(0, index).map(() => "│"), label(node)])
      : [
          ...staggeredPrefixes(prefixes),
          ...verticalNumbers(numbers),
          ...traitorMarks(nodes, traitors),
        ];

  return rows.map((row) => {
    const placed = row.map((text, index) => (index < row.length - 1 ? text.padEnd(gap) : text));
    return clip(`${" ".repeat(start + 1)}${placed.join("")}`.trimEnd(), width);
  });
};

/**
 * Builds the heading rows for lanes that are too narrow for node names. For client1, client2 and
 * server1, the first row has `client` over lane 1, and the second row has `server` over lane 3.
 */
const staggeredPrefixes = (prefixes: readonly string[]): readonly (readonly string[])[] =>
  prefixes.flatMap((prefix, index) =>
    prefix === prefixes[index - 1] ? [] : [[...prefixes.slice(0, index).map(() => "│"), prefix]],
  );

/** Builds a row that marks the lanes of traitors, and says so at its end; none without such lanes. */
const traitorMarks = (
  nodes: readonly string[],
  traitors: readonly string[],
): readonly (readonly string[])[] =>
  nodes.some((node) => traitors.includes(node))
    ? [[...nodes.map((node) => (traitors.includes(node) ? "T" : "│")), " T marks a traitor"]]
    : [];

/** Writes node numbers vertically, so that those of adjacent lanes never run together. */
const verticalNumbers = (numbers: readonly string[]): readonly (readonly string[])[] => {
  const longest = Math.max(1, ...numbers.map(({ length }) => length));
  return Array.from({ length: longest }, (_, row) =>
    numbers.map((number) => (number === "" ? "│" : (number.padStart(longest)[row] ?? " "))),
  );
};

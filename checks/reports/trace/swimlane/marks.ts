/** Draws one step as a row of a swimlane diagram. */
import { match } from "ts-pattern";
import { type FaultAction, faultStep, isFaultAction, strikes } from "../../../results/faults.ts";
import type { Read, Step } from "../../../results/report.ts";
import { isWorldStep } from "../../../results/narrowing.ts";
import { paint } from "../../render/terminal.ts";
import { columnOf, lanesWidth, type Lanes } from "./lanes.ts";

/** A row of a swimlane diagram, with one glyph for each terminal column. */
type Picture = string[];

const MARKS = {
  lane: "│",
  calling: "┃",
  down: "·",
  paused: "╎",
  acts: "●",
  sent: "○",
  lie: "!",
  resume: "▷",
  slow: "«",
  joint: "■",
  side: "█",
} as const;

const markOf = (fault: FaultAction): string => faultStep(fault).mark;

/** The nodes whose lanes are no plain lines, by their marks. The first that applies is drawn. */
export type Standing = Readonly<Record<(typeof STANDINGS)[number], ReadonlySet<string>>>;
const STANDINGS = ["down", "paused", "calling"] as const;

/** Draws a swimlane row without a step. */
export const drawLanes = (lanes: Lanes, standing: Standing): string =>
  emptyPicture(lanes, standing).join("");

/** Draws the initial network partition as a swimlane row. */
export const drawInitialPartition = (lanes: Lanes, side: readonly string[]): string => {
  const picture = emptyPicture(lanes);
  drawPartition(picture, lanes, side, markOf("partition"));
  return picture.join("");
};

/** Draws a dashed line across all lanes. */
export const drawCut = (lanes: Lanes): string => {
  const picture = emptyPicture(lanes);
  drawAcross(picture, lanes, "╌", "╌");
  return picture.join("");
};

/** Draws messages that one node sends at once. Nodes are given by the index of their lanes. */
export const drawSends = (
  lanes: Lanes,
  from: number,
  sends: readonly { readonly to: number; readonly isLost: boolean }[],
): string => {
  const picture = emptyPicture(lanes);
  const sender = columnOf(from, lanes.gap);
  for (const { to, isLost } of sends)
    drawArrow(picture, sender, columnOf(to, lanes.gap), isLost ? "drop" : "reaches");
  return picture.join("");
};

/**
 * Draws a step as a swimlane row.
 * @param standing that of the nodes before the step.
 */
export const drawStep = (step: Step, lanes: Lanes, standing: Standing): string => {
  const { node, from, side, partners } = step;
  const picture = emptyPicture(lanes, standing);
  const column = (name: string | null): number | null => {
    const at = name === null ? -1 : lanes.nodes.indexOf(name);
    return at === -1 ? null : columnOf(at, lanes.gap);
  };
  const [here, sender] = [column(node), column(from)];
  const carry = (head: ArrowHead): void => drawArrow(picture, sender, here, head);
  const drawFault = (fault: FaultAction): void => {
    // A world shows a pause as a false suspicion.
    const mark = markOf(isWorldStep(step) && step.event === "pause" ? "pause" : fault);
    if (strikes(fault, "message")) carry(fault);
    else if (strikes(fault, "sides")) drawPartition(picture, lanes, side, mark);
    else if (strikes(fault, "connection"))
      drawBreak(picture, here, column(partners[0]?.node ?? null), mark);
    else if (strikes(fault, "clock") && step.duration !== undefined) {
      drawTime(picture, lanes);
      put(picture, here, MARKS.slow);
    } else put(picture, here, mark);
  };
  match(step.action)
    .when(isFaultAction, drawFault)
    .with("deliver", () => {
      if (!step.notice) carry("reaches");
      if (step.lie && sender !== here) put(picture, sender, paint("bad", MARKS.lie));
      put(picture, here, MARKS.acts);
    })
    .with("discard", () => carry("ignored"))
    .with("timer", "request", () => put(picture, here, MARKS.acts))
    .with("joint", () =>
      drawJointStep(picture, [node, ...partners.map((partner) => partner.node)].map(column)),
    )
    .with("heal", () => drawAcross(picture, lanes, "─", "┼"))
    .with("elapse", () => drawTime(picture, lanes))
    .with("stabilise", () => drawAcross(picture, lanes, "━", "┿"))
    .with("resume", () => put(picture, here, MARKS.resume))
    .with("turn", () => {
      drawReads(picture, step.reads, here, column);
      put(picture, here, MARKS.acts);
    })
    .exhaustive();
  if (step.unsent !== null && here !== null) drawCrash(picture, here);
  return picture.join("");
};

const emptyPicture = ({ nodes, gap }: Lanes, standing?: Standing): Picture => {
  const picture: Picture = Array.from({ length: lanesWidth(nodes, gap) }, () => " ");
  for (const [at, node] of nodes.entries()) {
    const kind = STANDINGS.find((one) => standing?.[one].has(node)) ?? "lane";
    put(picture, columnOf(at, gap), MARKS[kind]);
  }
  return picture;
};

const put = (picture: Picture, column: number | null, glyph: string): void => {
  if (column !== null) picture[column] = glyph;
};

/** The fate of a message, which selects the arrowhead drawn next to the receiver's lane. */
type ArrowHead = "reaches" | "ignored" | FaultAction<"message">;

const headOf = (head: ArrowHead, isRightward: boolean): string =>
  match(head)
    .with("reaches", () => (isRightward ? "▶" : "◀"))
    .with("ignored", () => (isRightward ? "▷" : "◁"))
    .otherwise(markOf);

/**
 * Draws the arrow of a message. Only its head is drawn if it has no sender, or goes from a node to
 * itself.
 */
const drawArrow = (
  picture: Picture,
  from: number | null,
  to: number | null,
  head: ArrowHead,
): void => {
  if (to === null) return;
  const isRightward = from === null || from <= to;
  if (from !== null && from !== to) {
    drawLine(picture, from, to, "─", "┼");
    put(picture, from, MARKS.sent);
  }
  put(picture, isRightward ? to - 1 : to + 1, headOf(head, isRightward));
};

/**
 * Draws the arrows of all messages that a node receives in a synchronous round. Marks can overlap,
 * so the more important ones are drawn last: accepted over ignored, and lies over honest messages.
 */
const drawReads = (
  picture: Picture,
  reads: readonly Read[],
  here: number | null,
  column: (node: string) => number | null,
): void => {
  const isIgnored = ({ rule, message }: Read): boolean => rule === null && message !== null;
  for (const read of reads)
    if (isIgnored(read)) drawArrow(picture, column(read.from), here, "ignored");
  for (const read of reads)
    if (!isIgnored(read)) drawArrow(picture, column(read.from), here, "reaches");
  for (const { lie, from } of reads) if (lie) put(picture, column(from), paint("bad", MARKS.lie));
};

const LINES: ReadonlySet<string> = new Set([MARKS.lane, MARKS.paused, MARKS.calling]);

/** Draws a horizontal line between two columns, crossing lanes but keeping existing marks. */
const drawLine = (picture: Picture, a: number, b: number, line: string, crossing: string): void => {
  for (let at = Math.min(a, b) + 1; at < Math.max(a, b); at++) {
    if (LINES.has(picture[at]!)) picture[at] = crossing;
    else if (picture[at] === " " || picture[at] === MARKS.down) picture[at] = line;
  }
};

const drawJointStep = (picture: Picture, columns: readonly (number | null)[]): void => {
  const known = columns.filter((column) => column !== null);
  // If none of the step's nodes has a lane in the diagram, `Math.min` and `Math.max` are infinite,
  // and `drawLine` would loop forever.
  if (known.length === 0) return;
  drawLine(picture, Math.min(...known), Math.max(...known), "═", "╪");
  for (const column of known) put(picture, column, MARKS.joint);
};

const drawBreak = (
  picture: Picture,
  one: number | null,
  other: number | null,
  mark: string,
): void => {
  if (one === null || other === null) return;
  drawLine(picture, one, other, "╌", "┼");
  for (const end of [one, other]) put(picture, end, mark);
};

/** Draws the passing of time: dots between the lanes, which keep their own marks. */
const drawTime = (picture: Picture, { nodes, gap }: Lanes): void => {
  for (let at = 0; at <= columnOf(nodes.length - 1, gap) + 1; at++)
    if (picture[at] === " ") picture[at] = "┈";
};

/** Draws a horizontal line across a swimlane diagram, with the same mark at each node. */
const drawAcross = (picture: Picture, { nodes, gap }: Lanes, line: string, mark: string): void => {
  drawLine(picture, columnOf(0, gap), columnOf(nodes.length - 1, gap), line, line);
  for (const at of nodes.keys()) put(picture, columnOf(at, gap), mark);
};

const drawPartition = (
  picture: Picture,
  lanes: Lanes,
  side: readonly string[],
  others: string,
): void => {
  drawAcross(picture, lanes, "╌", others);
  for (const [at, node] of lanes.nodes.entries())
    if (side.includes(node)) put(picture, columnOf(at, lanes.gap), MARKS.side);
};

/**
 * Draws a crash beside the mark of the step that it interrupts. One side is free, since such a step
 * never has arrows from both sides.
 */
const drawCrash = (picture: Picture, column: number): void =>
  put(picture, picture[column + 1] === " " ? column + 1 : column - 1, markOf("crash"));

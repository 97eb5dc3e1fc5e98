/** Draws one step as a row of a swimlane diagram. */
import { match } from "ts-pattern";
import { type FaultAction, faultStep, isFaultAction, isFaultOn } from "../../../results/faults.ts";
import { isWorldStep } from "../../../results/narrowing.ts";
import type { Read, Step } from "../../../results/report.ts";
import { paint } from "../../render/terminal.ts";
import { columnOf, type Lanes, lanesWidth } from "./lanes.ts";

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

/**
 * The nodes that are down, paused, or waiting for the response to a call. Each status has its own
 * line style in a swimlane diagram. A node with several statuses is drawn with the first.
 */
export type NodeStatuses = Readonly<Record<(typeof STATUSES)[number], ReadonlySet<string>>>;
const STATUSES = ["down", "paused", "calling"] as const;

/** Draws a swimlane row that has only the nodes' vertical lines, with no event on them. */
export const drawLanes = (lanes: Lanes, statuses: NodeStatuses): string =>
  new Picture(lanes, statuses).text();

/** Draws the initial network partition as a swimlane row. */
export const drawInitialPartition = (lanes: Lanes, side: readonly string[]): string =>
  new Picture(lanes).partition(side, markOf("partition")).text();

/** Renames each lane to its index, since truncated node names may not be unique. */
const numbered = (lanes: Lanes): Lanes => ({ ...lanes, nodes: Object.keys(lanes.nodes) });

/** Draws a dashed line across all lanes. */
export const drawDashedLine = (lanes: Lanes): string =>
  new Picture(numbered(lanes)).across("╌", "╌").text();

/** Draws messages that one node sends at once. Nodes are given by the index of their lanes. */
export const drawSends = (
  lanes: Lanes,
  from: number,
  sends: readonly { readonly to: number; readonly isLost: boolean }[],
): string => {
  const picture = new Picture(numbered(lanes));
  for (const { to, isLost } of sends)
    picture.arrow(`${from}`, `${to}`, isLost ? "drop" : "reaches");
  return picture.text();
};

/**
 * Draws a step as a swimlane row.
 * @param statuses which nodes are down, paused or in a call, for the style of their lanes.
 * @param voters the senders of the votes that the step counts besides its own message.
 */
export const drawStep = (
  step: Step,
  lanes: Lanes,
  statuses: NodeStatuses,
  voters: readonly string[],
): string => {
  const { node, from, side } = step;
  const partners = step.partners.map((partner) => partner.node);
  const picture = new Picture(lanes, statuses);
  const drawFault = (fault: FaultAction): void => {
    // In a simulator trace, a pause has the `action` "suspect", which would get the wrong mark.
    // Only the step's `event` shows that it is a pause.
    const mark = markOf(isWorldStep(step) && step.event === "pause" ? "pause" : fault);
    if (isFaultOn(fault, "message")) picture.arrow(from, node, fault);
    else if (isFaultOn(fault, "sides")) picture.partition(side, mark);
    else if (isFaultOn(fault, "connection")) picture.join([node, ...partners], "╌", "┼", mark);
    else if (isFaultOn(fault, "clock") && step.duration !== undefined)
      picture.time().mark(node, MARKS.slow);
    else picture.mark(node, mark);
  };

  match(step.action)
    .when(isFaultAction, drawFault)
    .with("deliver", () => {
      for (const voter of voters) picture.arrow(voter, node, "reaches");
      if (!step.notice && !step.storeFault?.brokenWatch) picture.arrow(from, node, "reaches");
      if (step.lie) picture.mark(from, paint("bad", MARKS.lie));
      picture.mark(node, MARKS.acts);
    })
    .with("discard", () => {
      picture.arrow(from, node, "ignored");
      if (step.lie) picture.mark(from, paint("bad", MARKS.lie));
    })
    .with("timer", "request", () => picture.mark(node, MARKS.acts))
    .with("joint", () => picture.join([node, ...partners], "═", "╪", MARKS.joint))
    .with("heal", () => picture.across("─", "┼"))
    .with("elapse", () => picture.time())
    .with("stabilise", () => picture.across("━", "┿"))
    .with("resume", () => picture.mark(node, MARKS.resume))
    .with("turn", () => drawTurn(picture, step))
    .exhaustive();

  if (step.unsent !== null) picture.markBeside(node, markOf("crash"));
  return picture.text();
};

/**
 * Draws the arrows of all messages that a node receives in a synchronous round. Marks can overlap,
 * so the more important ones are drawn last: accepted over ignored, and lies over honest messages.
 */
const drawTurn = (picture: Picture, { node, reads }: Step): void => {
  const isIgnored = ({ rule, message }: Read): boolean => rule === null && message !== null;
  for (const read of reads) if (isIgnored(read)) picture.arrow(read.from, node, "ignored");
  for (const read of reads) if (!isIgnored(read)) picture.arrow(read.from, node, "reaches");
  for (const { lie, from } of reads) if (lie) picture.mark(from, paint("bad", MARKS.lie));
  picture.mark(node, MARKS.acts);
};

/** The fate of a message, which selects the arrowhead drawn next to the receiver's lane. */
type ArrowHead = "reaches" | "ignored" | FaultAction<"message">;

const headOf = (head: ArrowHead, isRightward: boolean): string =>
  match(head)
    .with("reaches", () => (isRightward ? "▶" : "◀"))
    .with("ignored", () => (isRightward ? "▷" : "◁"))
    .otherwise(markOf);

const LINES: ReadonlySet<string> = new Set([MARKS.lane, MARKS.paused, MARKS.calling]);

/** A row of a swimlane diagram. Nothing is drawn at a node that has no lane. */
class Picture {
  /** The character in each terminal column of the row. */
  readonly #glyphs: string[];
  readonly #columns: ReadonlyMap<string | null, number>;

  constructor({ nodes, gap }: Lanes, statuses?: NodeStatuses) {
    this.#glyphs = Array.from({ length: lanesWidth(nodes, gap) }, () => " ");
    this.#columns = new Map(nodes.map((node, index) => [node, columnOf(index, gap)]));
    for (const node of nodes)
      this.mark(node, MARKS[STATUSES.find((status) => statuses?.[status].has(node)) ?? "lane"]);
  }

  text(): string {
    return this.#glyphs.join("");
  }

  mark(node: string | null, glyph: string): void {
    const index = this.#columns.get(node);
    if (index !== undefined) this.#glyphs[index] = glyph;
  }

  /**
   * Draws a glyph to the right of a node's lane, or to the left if the right is taken. This marks a
   * crash within a step; if votes arrive from both sides, the glyph replaces the left arrowhead.
   */
  markBeside(node: string | null, glyph: string): void {
    const index = this.#columns.get(node);
    if (index !== undefined)
      this.#glyphs[this.#glyphs[index + 1] === " " ? index + 1 : index - 1] = glyph;
  }

  /** Draws a message. Only the arrowhead is drawn if the sender has no lane or is the receiver. */
  arrow(from: string | null, to: string | null, head: ArrowHead): void {
    const end = this.#columns.get(to);
    if (end === undefined) return;
    const start = this.#columns.get(from) ?? end;
    this.join([from, to], "─", "┼");
    if (start !== end) this.mark(from, MARKS.sent);
    this.#glyphs[start <= end ? end - 1 : end + 1] = headOf(head, start <= end);
  }

  /** Draws a line through the nodes' lanes, which crosses other lanes but keeps existing marks. */
  join(nodes: readonly (string | null)[], line: string, crossing: string, mark?: string): void {
    const columns = nodes.flatMap((node) => this.#columns.get(node) ?? []);
    const end = Math.max(...columns);
    for (let index = Math.min(...columns) + 1; index < end; index++) {
      const glyph = this.#glyphs[index]!;
      if (LINES.has(glyph)) this.#glyphs[index] = crossing;
      else if (glyph === " " || glyph === MARKS.down) this.#glyphs[index] = line;
    }
    if (mark !== undefined) for (const node of nodes) this.mark(node, mark);
  }

  across(line: string, mark: string): this {
    this.join([...this.#columns.keys()], line, line, mark);
    return this;
  }

  partition(side: readonly string[], others: string): this {
    this.across("╌", others);
    for (const node of side) this.mark(node, MARKS.side);
    return this;
  }

  /** Draws the passing of time: dots between the lanes, which keep their own marks. */
  time(): this {
    const end = Math.max(...this.#columns.values()) + 1;
    for (let index = 0; index <= end; index++)
      if (this.#glyphs[index] === " ") this.#glyphs[index] = "┈";
    return this;
  }
}

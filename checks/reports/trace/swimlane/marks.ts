/** Draws one step as a row of a swimlane diagram. */
import { match } from "ts-pattern";
import { type FaultAction, faultStep, isFaultAction, strikes } from "../../../results/faults.ts";
import type { Read, Step } from "../../../results/report.ts";
import { isWorldStep } from "../../../results/narrowing.ts";
import { paint } from "../../render/terminal.ts";
import { columnOf, lanesWidth, type Lanes } from "./lanes.ts";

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
  new Picture(lanes, standing).text();

/** Draws the initial network partition as a swimlane row. */
export const drawInitialPartition = (lanes: Lanes, side: readonly string[]): string =>
  new Picture(lanes).partition(side, markOf("partition")).text();

/** Names the lanes by their indexes, since names that were shortened may be equal. */
const numbered = (lanes: Lanes): Lanes => ({ ...lanes, nodes: Object.keys(lanes.nodes) });

/** Draws a dashed line across all lanes. */
export const drawCut = (lanes: Lanes): string =>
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
 * @param standing that of the nodes before the step.
 */
export const drawStep = (step: Step, lanes: Lanes, standing: Standing): string => {
  const { node, from, side } = step;
  const partners = step.partners.map((partner) => partner.node);
  const picture = new Picture(lanes, standing);
  const drawFault = (fault: FaultAction): void => {
    // A world shows a pause as a false suspicion.
    const mark = markOf(isWorldStep(step) && step.event === "pause" ? "pause" : fault);
    if (strikes(fault, "message")) picture.arrow(from, node, fault);
    else if (strikes(fault, "sides")) picture.partition(side, mark);
    else if (strikes(fault, "connection")) picture.join([node, ...partners], "╌", "┼", mark);
    else if (strikes(fault, "clock") && step.duration !== undefined)
      picture.time().mark(node, MARKS.slow);
    else picture.mark(node, mark);
  };
  match(step.action)
    .when(isFaultAction, drawFault)
    .with("deliver", () => {
      if (!step.notice) picture.arrow(from, node, "reaches");
      if (step.lie) picture.mark(from, paint("bad", MARKS.lie));
      picture.mark(node, MARKS.acts);
    })
    .with("discard", () => picture.arrow(from, node, "ignored"))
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
  /** One for each terminal column. */
  readonly #glyphs: string[];
  readonly #columns: ReadonlyMap<string | null, number>;

  constructor({ nodes, gap }: Lanes, standing?: Standing) {
    this.#glyphs = Array.from({ length: lanesWidth(nodes, gap) }, () => " ");
    this.#columns = new Map(nodes.map((node, at) => [node, columnOf(at, gap)]));
    for (const node of nodes)
      this.mark(node, MARKS[STANDINGS.find((one) => standing?.[one].has(node)) ?? "lane"]);
  }

  text(): string {
    return this.#glyphs.join("");
  }

  mark(node: string | null, glyph: string): void {
    const at = this.#columns.get(node);
    if (at !== undefined) this.#glyphs[at] = glyph;
  }

  /** One side is free, since a step that a crash interrupts never has arrows from both sides. */
  markBeside(node: string | null, glyph: string): void {
    const at = this.#columns.get(node);
    if (at !== undefined) this.#glyphs[this.#glyphs[at + 1] === " " ? at + 1 : at - 1] = glyph;
  }

  /** Only the head is drawn if the message has no sender, or goes from a node to itself. */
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
    for (let at = Math.min(...columns) + 1; at < end; at++) {
      const glyph = this.#glyphs[at]!;
      if (LINES.has(glyph)) this.#glyphs[at] = crossing;
      else if (glyph === " " || glyph === MARKS.down) this.#glyphs[at] = line;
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
    for (let at = 0; at <= end; at++) if (this.#glyphs[at] === " ") this.#glyphs[at] = "┈";
    return this;
  }
}

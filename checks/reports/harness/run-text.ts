/** Renders a run against a real system as text: its report, its progress, and JUnit's XML. */
import type { RunProgress } from "../../harness/run/run-workload.ts";
import { timeAxisText } from "../histories/time-axis-text.ts";
import { junitText } from "../render/junit.ts";
import { rowLines, summaryText } from "../render/summary-text.ts";
import { hanging, paint, plain, rowStarts, widthMax } from "../render/terminal.ts";
import { columnOf, type Lanes, lanesWidth } from "../trace/swimlane/lanes.ts";
import { drawCut, drawSends } from "../trace/swimlane/marks.ts";
import { anomalyText } from "../transactions/transactions-text.ts";
import { validateText } from "../validate/validate-text.ts";
import { type DiagramLimits, diagramOf, type MessageDiagram } from "./message-diagram.ts";
import { clockText, conflictOf, type RunConflict } from "./run-conflict.ts";
import { type AnyRun, countsText, excerpt, runSummary, stderrLines } from "./run-summary.ts";

const INDENT = "  ";
const LAYOUT = { labelWidth: 10, breaksWords: true };

/** The bounds, the metrics and the verdict of a run; after a violation also the conflict. */
export const runText = (run: AnyRun): string => {
  const { rows: remarks = [], ...summary } = runSummary(run.report);
  const { validation } = run.report;
  const stderr = stderrLines(run.report);
  const conflict = conflictOf(run);
  const diagram = diagramOf(run, conflict?.calls ?? [], TERMINAL_LIMITS);
  const sections = [
    stderr.length === 0 ? [] : ["its standard error ends with:", ...stderr.flatMap(quotedLines)],
    ...(conflict === null ? [] : conflictParts(conflict)),
    rowLines(remarks, LAYOUT),
    ...(diagram === null ? [] : [[hanging("", `${diagram.caption}:`)], diagramLines(diagram)]),
    validation === undefined ? [] : [validateText(validation).trimEnd()],
  ];
  return summaryText(summary, { ...LAYOUT, sections });
};

/** Keeps the indentation of a line, which a stack trace needs. */
const quotedLines = (line: string): readonly string[] =>
  (line.match(new RegExp(`.{1,${widthMax - 4}}`, "gu")) ?? [""]).map((part) =>
    `${INDENT}│ ${part}`.trimEnd(),
  );

const conflictParts = ({ reason, table, faults }: RunConflict): readonly (readonly string[])[] => {
  const starts = rowStarts(table.map((row) => row.slice(0, -1)));
  return [
    ...("axis" in reason
      ? [[hanging("", reason.sentence)], timeAxisText(reason.axis, widthMax, INDENT)]
      : [anomalyText(reason)]),
    table.map((row, at) => hanging(INDENT + starts[at]!, row.at(-1)!)),
    faults.map((text, at) => hanging(INDENT + (at === 0 ? "faults  " : "        "), text)),
  ];
};

// Draws the messages behind a conflict as a swimlane diagram.

const USUAL_GAP = 4;
/** Lanes take at most this share of the width. */
const LANES_WIDTH = Math.floor(widthMax * 0.42);

const TERMINAL_LIMITS: DiagramLimits = {
  lanes: Math.floor((LANES_WIDTH - 2) / USUAL_GAP),
  rows: 24,
  text: widthMax,
  isCompact: true,
};

const diagramLines = ({ lanes: nodes, rows }: MessageDiagram): readonly string[] => {
  const start = 2 + clockText(rows.at(-1)!.time).length + 3;
  const roomy = Math.max(USUAL_GAP, ...nodes.slice(0, -1).map(({ length }) => length + 1));
  const gap = lanesWidth(nodes, roomy) <= LANES_WIDTH ? roomy : USUAL_GAP;
  const textWidth = widthMax - start - lanesWidth(nodes, gap);
  const lanes: Lanes = { nodes, gap, start, textWidth, isBelow: false };
  const lines = rows.map((row) => {
    const time = `${clockText(row.time)} s `.padStart(start);
    if ("fault" in row)
      return time + paint("doubtful", drawCut(lanes) + excerpt(row.fault, textWidth - 1));
    const { from, arrows, call, text } = row;
    const sends = arrows.map(({ to, receivedAt }) => ({ to, isLost: receivedAt === null }));
    const label = excerpt(call === null ? text : `[${call}] ${text}`, textWidth - 1);
    return time + drawSends(lanes, from, sends) + (call === null ? label : paint("strong", label));
  });
  return [...headingOf(lanes), ...lines];
};

/** Puts each name above its lane, in the lowest line that has room for it. */
const headingOf = ({ nodes, gap, start }: Lanes): readonly string[] => {
  const lines: string[] = [];
  for (const [at, name] of nodes.entries()) {
    const column = start + columnOf(at, gap);
    const line = [...lines, ""].findIndex(({ length }) => length < column);
    lines[line] = (lines[line] ?? "").padEnd(column) + name;
  }
  return lines.toReversed();
};

// The progress line of a run.

const PHASES = {
  calls: null,
  recovery: "waiting for the nodes to converge",
  "final reads": "final reads",
  check: "checking the history",
} as const;

/** Such as `12 s, 1,170 ok, 23 unknown; fault: partition`. */
export const runProgressText = (progress: RunProgress): string => {
  const { phase, seconds, fault } = progress;
  const now = fault === null ? PHASES[phase] : `fault: ${excerpt(fault, 40)}`;
  return `${Math.floor(seconds)} s, ${countsText(progress)}${now === null ? "" : `; ${now}`}`;
};

// Renders a run as JUnit's XML: one test case, which passes only if nothing was found.

export const runJunit = (run: AnyRun): string => {
  const { verdict: type, workload, bounds } = run.report;
  const { title, conclusion, headline, sentences } = runSummary(run.report);
  const text = plain(runText(run));
  const message = [headline, ...sentences].join("; ");
  const result = conclusion === "passed" ? { output: text } : { reason: { message, type, text } };
  const cases = [{ name: title, seconds: bounds.seconds, conclusion, ...result }];
  return junitText("strategos test", [{ name: excerpt(workload, 200), cases }]);
};

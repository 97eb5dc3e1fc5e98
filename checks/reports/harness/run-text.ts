/** Renders a run against a real system for a terminal. */
import { timeAxisText } from "../histories/time-axis-text.ts";
import { aligned, folded, paint, widthMax } from "../render/terminal.ts";
import { anomalyText } from "../transactions/transactions-text.ts";
import { validateText } from "../validate/validate-text.ts";
import { paragraphs } from "../world/world-text.ts";
import { diagramLines, TERMINAL_LIMITS } from "./message-diagram-text.ts";
import { diagramOf } from "./message-diagram.ts";
import { conflictOf, type RunConflict } from "./run-conflict.ts";
import { summaryOf, type AnyRun, type Row } from "./run-summary.ts";

const INDENT = "  ";
const LABEL_WIDTH = 10;

/** The bounds, the figures and the verdict of a run; after a violation also the conflict. */
export const runText = (run: AnyRun): string => {
  const { title, bounds, tone, headline, sentences, stderr, figures, remarks } = summaryOf(
    run.report,
  );
  const { validation } = run.report;
  const conflict = conflictOf(run);
  const diagram = diagramOf(run, conflict?.calls ?? [], TERMINAL_LIMITS);
  const parts = [
    [
      paint("strong", hanging("", title).join("\n")),
      ...[["bounds", bounds.join("; ")] as const, ...figures].flatMap(rowLines),
    ],
    [
      paint(tone, hanging("", headline).join("\n")),
      ...sentences.flatMap((text) => hanging(INDENT, text)),
    ],
    stderr.length === 0 ? [] : ["its standard error ends with:", ...stderr.flatMap(quotedLines)],
    ...(conflict === null ? [] : conflictParts(conflict)),
    remarks.flatMap(rowLines),
    ...(diagram === null ? [] : [hanging("", `${diagram.caption}:`), diagramLines(diagram)]),
    validation === undefined ? [] : [validateText(validation).trimEnd()],
  ];
  return `${paragraphs(parts)}\n`;
};

/** Wraps a text in the columns that remain after `start`. */
const hanging = (start: string, text: string): readonly string[] =>
  folded(text, 0, Math.max(20, widthMax - start.length)).map(
    (line, at) => (at === 0 ? start : " ".repeat(start.length)) + line,
  );

const rowLines = ([label, text]: Row): readonly string[] =>
  hanging(label.padEnd(LABEL_WIDTH), text);

/** Keeps the indentation of a line, which a stack trace needs. */
const quotedLines = (line: string): readonly string[] =>
  (line.match(new RegExp(`.{1,${widthMax - 4}}`, "gu")) ?? [""]).map((part) =>
    `${INDENT}│ ${part}`.trimEnd(),
  );

const conflictParts = ({ reason, table, faults }: RunConflict): readonly (readonly string[])[] => {
  const starts = aligned(table.map((row) => [...row.slice(0, -1), "."]));
  return [
    ...("axis" in reason
      ? [
          hanging("", reason.sentence),
          timeAxisText(reason.axis, widthMax - INDENT.length).map((line) =>
            `${INDENT}${line}`.trimEnd(),
          ),
        ]
      : [anomalyText(reason)]),
    table.flatMap((row, at) => hanging(INDENT + starts[at]!.slice(0, -1), row.at(-1)!)),
    faults.flatMap((text, at) => hanging(INDENT + (at === 0 ? "faults  " : "        "), text)),
  ];
};

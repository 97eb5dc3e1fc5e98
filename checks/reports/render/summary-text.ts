/** Renders the summary of a report for a terminal, with its control characters escaped. */
import { sanitize } from "../../base/text.ts";
import { filledRows, type Row, type Summary, TONES, type VerdictSummary } from "./summary.ts";
import { wrapAfterPrefix, paint, paragraphs, wrapText } from "./terminal.ts";

type Lines = readonly string[];

/**
 * Text that the terminal output of a report adds to its `Summary`. The caller must escape control
 * characters in `details` and `sections`.
 */
interface TerminalParts extends RowOptions {
  /** Extra lines to print directly below the verdict and its explanation. */
  readonly details?: Lines;
  /** Paragraphs to print at the end of the report, such as a trace. */
  readonly sections?: readonly Lines[];
}

interface RowOptions {
  /** The width of the column of labels. Default: the length of the longest label plus two. */
  readonly labelWidth?: number | undefined;
  /**
   * Whether to break a word that is longer than a line. Off by default, since a file path that is
   * broken across lines cannot be copied.
   */
  readonly breaksWords?: boolean;
}

export const summaryText = (summary: Summary, parts: TerminalParts = {}): string =>
  `${paragraphs([
    headLines(summary, parts),
    verdictLines(summary, parts),
    rowLines(summary.rows ?? [], parts),
    ...(parts.sections ?? []),
  ])}\n`;

/** Renders the top of a report: its title, its bounds, and further settings such as the seed. */
export const headLines = (
  summary: Pick<Summary, "title" | "subtitle" | "bounds" | "setting">,
  options: RowOptions = {},
): Lines => {
  const { title, subtitle = "", bounds, setting = [] } = summary;
  const name = options.breaksWords ? wrapAfterPrefix("", sanitize(title)) : sanitize(title);
  return [
    paint("strong", name) + sanitize(subtitle),
    ...rowLines([...filledRows([["bounds", bounds.join("; ")]]), ...setting], options),
  ];
};

export const verdictLines = (
  { conclusion, headline, sentences, notes = [] }: VerdictSummary & Pick<Summary, "notes">,
  { details = [], breaksWords = false }: TerminalParts = {},
): Lines => [
  paint(
    TONES[conclusion],
    breaksWords ? wrapAfterPrefix("", sanitize(headline)) : wrapText("", sanitize(headline), 2),
  ),
  ...sentences.map((text) => (breaksWords ? wrapAfterPrefix : wrapText)("  ", sanitize(text))),
  ...details,
  ...notes.map(([label, text]) => wrapText(`  ${label}: `, sanitize(text), 4)),
];

/** Renders labelled texts in two columns. */
export const rowLines = (rows: readonly Row[], options: RowOptions = {}): Lines => {
  const { labelWidth = Math.max(...rows.map(([{ length }]) => length + 2)), breaksWords } = options;
  return rows.map(([label, text]) =>
    (breaksWords ? wrapAfterPrefix : wrapText)(label.padEnd(labelWidth), sanitize(text)),
  );
};

/** Lists the commands that reproduce a result. They are not wrapped, so that they can be copied. */
export const reproductionLines = (commands: Lines): Lines =>
  commands.length === 0
    ? []
    : ["to see it again:", ...commands.map((line) => `  ${sanitize(line)}`)];

/** Renders the summary of a report for a terminal, with its control characters escaped. */
import { sanitize } from "../../base/text.ts";
import { type Row, type Summary, TONES, type VerdictSummary } from "./summary.ts";
import { hanging, paint, paragraphs, wrapped } from "./terminal.ts";

type Lines = readonly string[];

/** What only a terminal shows of a report. The caller escapes `details` and `sections`. */
interface TerminalParts extends RowOptions {
  /** Further lines below the sentences of the verdict. */
  readonly details?: Lines;
  /** Paragraphs below the rows, such as a trace. */
  readonly sections?: readonly Lines[];
}

interface RowOptions {
  /** The column in which the texts of rows begin. Default: two after the longest label. */
  readonly labelWidth?: number | undefined;
  /** Whether to break a word that is longer than a line. A path could then not be copied. */
  readonly breaksWords?: boolean;
}

export const summaryText = (summary: Summary, parts: TerminalParts = {}): string =>
  `${paragraphs([
    headLines(summary, parts),
    verdictLines(summary, parts),
    rowLines(summary.rows ?? [], parts),
    ...(parts.sections ?? []),
  ])}\n`;

export const headLines = (
  summary: Pick<Summary, "title" | "subtitle" | "bounds" | "setting">,
  options: RowOptions = {},
): Lines => {
  const { title, subtitle = "", bounds, setting = [] } = summary;
  const name = options.breaksWords ? hanging("", sanitize(title)) : sanitize(title);
  return [
    paint("strong", name) + sanitize(subtitle),
    ...rowLines([["bounds", bounds.join("; ")], ...setting], options),
  ];
};

export const verdictLines = (
  { conclusion, headline, sentences, notes = [] }: VerdictSummary & Pick<Summary, "notes">,
  { details = [], breaksWords = false }: TerminalParts = {},
): Lines => [
  paint(
    TONES[conclusion],
    breaksWords ? hanging("", sanitize(headline)) : wrapped("", sanitize(headline), 2),
  ),
  ...sentences.map((text) => (breaksWords ? hanging : wrapped)("  ", sanitize(text))),
  ...details,
  ...notes.map(([label, text]) => wrapped(`  ${label}: `, sanitize(text), 4)),
];

export const rowLines = (rows: readonly Row[], options: RowOptions = {}): Lines => {
  const { labelWidth = Math.max(...rows.map(([{ length }]) => length + 2)), breaksWords } = options;
  return rows.map(([label, text]) =>
    (breaksWords ? hanging : wrapped)(label.padEnd(labelWidth), sanitize(text)),
  );
};

/** Lists the command lines that reproduce a result. They are never wrapped, to be copied. */
export const againLines = (commands: Lines): Lines =>
  commands.length === 0
    ? []
    : ["to see it again:", ...commands.map((line) => `  ${sanitize(line)}`)];

/** Renders the head and the rows of a report for a terminal, with control characters escaped. */
import { sanitize } from "../../base/text.ts";
import { filledRows, type Row, type Summary, TONES, type VerdictSummary } from "./summary.ts";
import { wrapAfterPrefix, paint, wrapText } from "./terminal.ts";

type Lines = readonly string[];

interface RowOptions {
  /** The width of the column of labels. Default: the length of the longest label plus two. */
  readonly labelWidth?: number | undefined;
  /**
   * Whether to break a word that is longer than a line. Off by default, since a file path that is
   * broken across lines cannot be copied.
   */
  readonly breaksWords?: boolean;
}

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

/** Renders a verdict as its page words it, for an excerpt that has no ending. */
export const verdictLines = ({ conclusion, headline, sentences }: VerdictSummary): Lines => [
  paint(TONES[conclusion], wrapText("", sanitize(headline), 2)),
  ...sentences.map((text) => wrapText("  ", sanitize(text))),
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

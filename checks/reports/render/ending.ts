/**
 * The last lines of every report, where a terminal leaves its reader:
 *
 *     PASS, 1 warning  handover > two: no violation in any reachable state
 *       covered      2 workers, 3 Moves; messages in any order
 *       not covered  lost or repeated messages, crashes
 *       warning      one-server seems unable to fail
 *       next         correct one-server
 *
 * The first word comes from the conclusion, as the exit status does, so the two cannot disagree.
 */
import { counted } from "../../base/text.ts";
import type { Conclusion } from "../../results/conclusion.ts";
import { sanitizeDeep } from "./sanitize-report.ts";
import { type Row, TONES } from "./summary.ts";
import { paint, wrapText } from "./terminal.ts";

export interface NextStep {
  /** What to do, in the imperative. */
  readonly text: string;
  /** A command or source code to copy. These lines are never wrapped. */
  readonly lines?: readonly string[];
}

export interface Ending {
  /** What was examined, such as `handover > two` or `run.jsonl`. */
  readonly subject: string;
  /** The result in one sentence, which follows the subject and a colon. */
  readonly result: string;
  /**
   * Qualifies a pass. A `sample` has tried only some runs. A `survey`, such as the grid of `bounds`,
   * answers a question, and succeeds even if the answer is a violation.
   */
  readonly kind?: "sample" | "survey";
  /** The cause of the result, such as the fields that violate an invariant; a line for each. */
  readonly details?: readonly string[];
  /** The three lists of phrases below are each printed as one row. */
  readonly covered?: readonly string[];
  readonly notCovered?: readonly string[];
  readonly assumed?: readonly string[];
  readonly warnings?: readonly string[];
  /** Absent only if nothing is left to do. */
  readonly next?: NextStep | undefined;
}

const WORDS: Readonly<Record<Conclusion, string>> = {
  passed: "PASS",
  failed: "FAIL",
  vacuous: "INCOMPLETE",
  incomplete: "INCOMPLETE",
  invalid: "ERROR",
};

const QUALIFIED_PASSES = { sample: "PASS (a sample)", survey: "DONE" };

/** Appends the ending to the body of a report, after a blank line. The body may be empty. */
export const withEnding = (body: string, conclusion: Conclusion, raw: Ending): string => {
  const ending = sanitizeDeep(raw);
  const { subject, result, details = [], next } = ending;
  const rows = rowsOf(ending);
  const width = Math.max(0, ...rows.map(([label]) => label.length));

  return [
    ...(body.trim() === "" ? [] : [body.trimEnd(), ""]),
    wrapText(`${statusOf(conclusion, ending)}  `, `${subject}: ${result}`, 4),
    ...details.map((detail) => wrapText("  ", detail, 4)),
    ...rows.map(([label, text]) => wrapText(`  ${paint("faint", label.padEnd(width))}  `, text)),
    ...(next?.lines ?? []).map((line) => " ".repeat(width + 4) + line),
    "",
  ].join("\n");
};

const statusOf = (conclusion: Conclusion, { kind, warnings = [] }: Ending): string => {
  const isPass = conclusion === "passed";
  const word = isPass && kind !== undefined ? QUALIFIED_PASSES[kind] : WORDS[conclusion];
  if (warnings.length === 0) return paint(TONES[conclusion], word);
  return paint(
    isPass ? "doubtful" : TONES[conclusion],
    `${word}, ${counted(warnings.length, "warning")}`,
  );
};

const rowsOf = ({ covered, notCovered, assumed, warnings = [], next }: Ending): readonly Row[] => [
  ...listRow("covered", covered),
  ...listRow("not covered", notCovered),
  ...listRow("assumed", assumed),
  ...warnings.map((warning): Row => ["warning", warning]),
  ...listRow("next", next && [next.text]),
];

const listRow = (label: string, phrases: readonly string[] = []): readonly Row[] =>
  phrases.length === 0 ? [] : [[label, phrases.join("; ")]];

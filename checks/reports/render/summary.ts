/**
 * Declares the parts that most reports share: title, bounds, verdict and statistics. HTML pages lay
 * out all of them. A text report states its verdict in its ending instead (`ending.ts`).
 */
import { type AnyVerdict, type Conclusion, conclusionOf } from "../../results/conclusion.ts";

/** One line of a two-column list in a report. An empty label continues the previous row. */
export type Row = readonly [label: string, text: string];

/** A verdict as users read it: a headline, and the sentences that explain the headline. */
export interface VerdictSummary {
  /**
   * Selects the colour of the headline. It does not take the model's expectation into account: an
   * expected violation is `failed` here, although the command exits with status 0.
   */
  readonly conclusion: Conclusion;
  readonly headline: string;
  readonly sentences: readonly string[];
}

export interface Summary extends VerdictSummary {
  readonly title: string;
  /** Text that follows the bold title on the same line: `, scenario nobody-crashes`. */
  readonly subtitle?: string;
  /** The limits within which the verdict is valid, each as a phrase such as `at most 1 crash`. */
  readonly bounds: readonly string[];
  /** Further settings to print between the bounds and the verdict, such as the random seed. */
  readonly setting?: readonly Row[];
  /** Statistics to print after the verdict, such as the number of states explored. */
  readonly rows?: readonly Row[];
}

/** A headline, and the sentences that explain it. */
export type Wording = readonly [headline: string, ...sentences: string[]];

/**
 * Combines the wording of a verdict with its conclusion (passed, failed and so on).
 * @param caveat text to append to the headline, such as `, assuming that ...`.
 */
export const verdictSummary = (
  verdict: AnyVerdict,
  [headline, ...sentences]: Wording,
  caveat = "",
): VerdictSummary => ({
  conclusion: conclusionOf(verdict),
  headline: headline + caveat,
  sentences,
});

/** Drops the rows without text, so that callers can write `[label, condition && text]`. */
export const filledRows = (
  rows: readonly (readonly [label: string, text: string | null | undefined | false])[],
): readonly Row[] => rows.flatMap(([label, text]) => (text ? [[label, text] as const] : []));

export type Tone = "good" | "bad" | "doubtful";

/** The colour of each conclusion, on a terminal and on a page. */
export const TONES: Readonly<Record<Conclusion, Tone>> = {
  passed: "good",
  failed: "bad",
  invalid: "bad",
  vacuous: "doubtful",
  incomplete: "doubtful",
};

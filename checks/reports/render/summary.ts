/** The summary of a report: what every report says, in the same parts, on a terminal or a page. */
import { type AnyVerdict, type Conclusion, conclusionOf } from "../../results/conclusion.ts";

/** A text beside its label. A row without a label continues the one above. */
export type Row = readonly [label: string, text: string];

/** A verdict in words. */
export interface VerdictSummary {
  /** That of the verdict itself, whatever the model expects. It decides the colour. */
  readonly conclusion: Conclusion;
  readonly headline: string;
  readonly sentences: readonly string[];
}

export interface Summary extends VerdictSummary {
  readonly title: string;
  /** Continues the title, without emphasis: `, scenario nobody-crashes`. */
  readonly subtitle?: string;
  /** One clause each. */
  readonly bounds: readonly string[];
  /** What else stands above the verdict, such as the seed of a search. */
  readonly setting?: readonly Row[];
  /** Caveats and warnings. */
  readonly notes?: readonly Row[];
  /** What was counted and checked. */
  readonly rows?: readonly Row[];
}

/** A headline, and the sentences that explain it. */
export type Wording = readonly [headline: string, ...sentences: string[]];

/** @param caveat continues the headline: `, assuming that ...`. */
export const verdictSummary = (
  verdict: AnyVerdict,
  [headline, ...sentences]: Wording,
  caveat = "",
): VerdictSummary => ({
  conclusion: conclusionOf(verdict),
  headline: headline + caveat,
  sentences,
});

/** Leaves out the rows that have no text. */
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

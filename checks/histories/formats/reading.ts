/** What is known about a history while it is read, in one pass or in several. */
import type { Json } from "../../results/trace.ts";
import type { Interpretation } from "./event.ts";
import type { Spellings } from "./spellings.ts";

/**
 * What the calls are read as: those of the built-in objects, any calls of an object of the user's
 * own, or only transactions.
 */
export type Purpose = "built-in" | "own" | "transactions";

/** The assumptions that passes share. A pass that corrects one throws `Reread`. */
export interface HistoryLayout {
  /** `unknown` until `index` or `time` contradicts the order of lines. `spans`: a line per call. */
  order: "unknown" | "lines" | "index" | "time" | "spans";
  /** Whether values are `[KEY VALUE]`; null while nothing has shown it. */
  hasKeys: boolean | null;
  readonly spellings: Spellings;
}

/** One pass over a history. */
export interface Pass {
  readonly purpose: Purpose;
  readonly layout: HistoryLayout;
  /** The format's interpretation of ambiguous responses. */
  readonly usually: Interpretation;
  readonly keyOf: (value: Json) => string;
  /** Counts something that is not checked. */
  readonly ignore: (noun: string) => void;
  /** Only the first line of each warning is reported. */
  readonly warn: (line: number, warning: string) => void;
}

/** The public types of `bounds`. Scripts rely on the fields of the JSON document. */
import type { Prediction } from "./check-all-report.ts";
import type { Json, Method } from "./report.ts";

/** The result for one number of nodes and one of traitors. */
export interface Cell {
  readonly nodes: number;
  readonly traitors: number;
  readonly parameters: Readonly<Record<string, Json>>;
  /** `n/a`: nothing to ask. Fewer than two nodes are loyal, or the parameters are not allowed. */
  readonly verdict: "holds-within-bounds" | "violated" | "budget-exceeded" | "vacuous" | "n/a";
  /**
   * Set if an interrupt came before the check had ended: its verdict is unknown, or its
   * counterexample may not be minimal.
   */
  readonly interrupted?: true;
  /** The assumptions of the verdict, as in the report of a check. */
  readonly assumptions?: readonly string[];
  /** The verdict that theory predicts; null if the model has no prediction. */
  readonly expected: Prediction | null;
  /** Null if nothing was computed. */
  readonly method: Method | null;
  readonly states: number;
  readonly seconds: number;
  /** The number of lies in the counterexample; null without one, like `length`. */
  readonly lies: number | null;
  readonly length: number | null;
  readonly property: string | null;
  /**
   * The number of strategies of the traitors; null without traitors, or if there is no finite
   * number.
   */
  readonly strategies: number | null;
  /**
   * The model's figures for these parameters, by name. Absent if it has none, or if the parameters
   * are not allowed.
   */
  readonly figures?: Readonly<Record<string, number>>;
}

export interface BoundsReport {
  readonly version: 1;
  readonly model: string;
  readonly bug: string | null;
  /** The parameters that the cells vary; the last has the columns. Absent: nodes and traitors. */
  readonly axes?: readonly string[];
  /** Sorted by the values of the axes. */
  readonly cells: readonly Cell[];
}

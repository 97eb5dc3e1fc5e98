/** The outcome of the check behind one Vitest matcher. */
import type { Model } from "../../models/language/protocol.ts";
import type { CheckOptions, CheckReport } from "../results/report.ts";

export interface MatcherOutcome {
  readonly model: Model;
  /** The options passed to `check`. */
  readonly options: CheckOptions;
  readonly report: CheckReport;
  /**
   * The expectation, phrased to follow "expected MODEL to": `violate agreement within 12 actions`.
   */
  readonly expectation: string;
  /** Whether the expectation is met; null if that is unknown or the result is vacuous. */
  readonly isSatisfied: boolean | null;
  /** The actual result, phrased for the failure message. Unused if the result is unknown. */
  readonly found: string;
}

/** The unit in which the length of a trace is counted. */
export const unitOf = (model: Model): string =>
  model.vocabulary.synchronous === true ? "message" : "action";

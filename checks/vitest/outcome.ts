/** The outcome of the check behind one Vitest matcher. */
import type { TestContext } from "vitest";
import type { Model } from "../../models/language/protocol.ts";
import type { CheckOptions, CheckReport } from "../results/report.ts";

/** The part of Vitest's `this` that matchers use. */
export interface Matching {
  readonly isNot: boolean;
  /** The running test; absent outside of tests, and before Vitest 4. */
  readonly task?:
    | { readonly context: Pick<TestContext, "onTestFailed" | "onTestFinished"> }
    | undefined;
}

export interface Result {
  readonly pass: boolean;
  readonly message: () => string;
}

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

/** What all matchers share: how a verdict decides a test, and the layout of a failure. */
import type { TestContext } from "vitest";
import { sanitize } from "../base/text.ts";
import { paragraphs } from "../reports/render/terminal.ts";
import { type AnyVerdict, conclusionOf } from "../results/conclusion.ts";

/** The part of Vitest's `this` that matchers use. */
export interface Matching {
  readonly isNot: boolean;
  /** The running test; absent outside of tests, and before Vitest 4. */
  readonly task?:
    | { readonly context: Pick<TestContext, "onTestFailed" | "onTestFinished"> }
    | undefined;
}

export interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
}

/** Whether a verdict is a pass; null if it is inconclusive. */
export const isPass = (verdict: AnyVerdict): boolean | null => {
  const conclusion = conclusionOf(verdict);
  return conclusion === "passed" || conclusion === "failed" ? conclusion === "passed" : null;
};

export interface Assertion {
  readonly subject: string;
  /** Phrased to follow "expected SUBJECT to": `violate agreement within 12 actions`. */
  readonly expectation: string;
  /** Whether the expectation is met; null if the check is inconclusive. */
  readonly isSatisfied: boolean | null;
  /** The actual result, in a few words. */
  readonly found: string;
}

/**
 * An inconclusive check fails the test, whether or not the matcher is negated with `.not`.
 * @param details the paragraphs of the failure message below its headline.
 */
export const matcherResult = (
  { isNot }: Matching,
  { subject, expectation, isSatisfied, found }: Assertion,
  details: () => readonly (readonly string[])[],
): MatcherResult => {
  const headline = `expected ${subject} ${isNot ? "not " : ""}to ${expectation}: ${found}`;
  return {
    pass: isSatisfied ?? isNot,
    message: () => paragraphs([[sanitize(headline)], ...details()]),
  };
};

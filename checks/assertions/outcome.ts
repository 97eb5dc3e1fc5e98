/** What all assertions and matchers share: how a verdict decides a test, and how it fails. */
import { sanitize } from "../base/text.ts";
import { paragraphs } from "../reports/render/terminal.ts";
import { type AnyVerdict, conclusionOf } from "../results/conclusion.ts";

/** The function that a test has called. */
export interface Matching {
  /** Such as `assertHolds` or `toHold`. */
  readonly name: string;
  /** Whether it is a matcher, which follows `expect(subject)` instead of taking the subject. */
  readonly isMatcher: boolean;
  readonly isNot: boolean;
  /** Registers a listener for the failure of the test, if its runner has such a hook. */
  readonly onTestFailed?: (listener: () => Promise<void>) => void;
}

/** The arguments that follow the subject of `assertViolates` and `toViolate`. */
export type PropertyWords<Options> =
  | [options?: Options]
  | [property: string | undefined, options?: Options];

export const propertyAndOptions = <Options extends object>([
  first,
  second,
]: PropertyWords<Options>): [string | undefined, Options | undefined] =>
  // Anything else, such as a regular expression, is refused as the name of a property.
  Object.prototype.toString.call(first) === "[object Object]"
    ? [undefined, first as Options]
    : [first as string | undefined, second];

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

/** Runs a matcher without a test runner. */
export const assertThat = async (
  name: string,
  run: (matching: Matching) => Promise<MatcherResult>,
): Promise<void> => {
  const { pass, message } = await run({ name, isMatcher: false, isNot: false });
  if (!pass) throw new Error(message());
};

/**
 * Turns the verdict of a check into a test's result and failure message. Both the Vitest matchers,
 * such as `toHold`, and the assertions for any runner, such as `assertHolds`, build on this file.
 */
import { UsageError } from "../base/errors.ts";
import { sanitize } from "../base/text.ts";
import { paragraphs } from "../reports/render/terminal.ts";
import { type AnyVerdict, conclusionOf } from "../results/conclusion.ts";
import { requireAwait } from "./require-await.ts";

/** Describes which assertion or matcher a test has called, and how. */
export interface AssertionContext {
  /** The name of the called function, such as `assertHolds` or `toHold`, for messages. */
  readonly name: string;
  /** True for a call like `expect(model).toHold()`, and false for `assertHolds(model)`. */
  readonly isMatcher: boolean;
  /** Whether the matcher is negated with `.not`. */
  readonly isNot: boolean;
  /** Registers a listener for the failure of the test, if its runner has such a hook. */
  readonly onTestFailed?: (listener: () => Promise<void>) => void;
}

/** The arguments of `toViolate`, which `assertViolates` takes after the model or world. */
export type PropertyArguments<Options> =
  | [options?: Options]
  | [property: string | undefined, options?: Options];

export const propertyAndOptions = <Options extends object>([
  first,
  second,
]: PropertyArguments<Options>): [string | undefined, Options | undefined] => {
  // Only a plain object counts as the options. Any other value, such as a regular expression, is
  // taken as the property's name, so that it is rejected later and not silently ignored.
  if (Object.prototype.toString.call(first) !== "[object Object]")
    return [first as string | undefined, second];
  if (second !== undefined) throw new UsageError("give the property first, and then the options");
  return [undefined, first as Options];
};

/**
 * An assertion that names a property checks only that one.
 * @throws UsageError if the option `properties` asks for any other.
 */
export const assertSelectsOnly = (
  { name }: AssertionContext,
  property: string | undefined,
  { properties }: { readonly properties?: readonly string[] | undefined },
): void => {
  if (
    property === undefined ||
    [properties ?? []].flat().every((selected) => selected === property)
  )
    return;
  throw new UsageError(`properties: ${name} checks only "${property}", so leave this option out`);
};

export interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
}

/** Whether a verdict is a pass; null if it is inconclusive. */
export const isPass = (verdict: AnyVerdict): boolean | null => {
  const conclusion = conclusionOf(verdict);
  return conclusion === "passed" || conclusion === "failed" ? conclusion === "passed" : null;
};

/** The parts of a failure's headline: "expected SUBJECT to EXPECTATION: FOUND". */
export interface Assertion {
  readonly subject: string;
  /** Phrased to follow "expected SUBJECT to": `violate agreement within 12 steps`. */
  readonly expectation: string;
  /** Whether the expectation is met; null if the check is inconclusive. */
  readonly isSatisfied: boolean | null;
  /** The actual result, in a few words. */
  readonly found: string;
}

/**
 * Builds the result that Vitest expects of a matcher. An inconclusive check fails the test, whether
 * or not the matcher is negated with `.not`.
 * @param details the paragraphs of the failure message below its headline.
 */
export const matcherResult = (
  { isNot }: AssertionContext,
  { subject, expectation, isSatisfied, found }: Assertion,
  details: () => readonly (readonly string[])[],
): MatcherResult => {
  const headline = `expected ${subject} ${isNot ? "not " : ""}to ${expectation}: ${found}`;
  return {
    pass: isSatisfied ?? isNot,
    message: () => paragraphs([[sanitize(headline)], ...details()]),
  };
};

/** Runs a matcher's logic as a plain assertion, which rejects with the failure message. */
export const assertThat = async (
  name: string,
  run: (context: AssertionContext) => Promise<MatcherResult>,
): Promise<void> => {
  const { pass, message } = await requireAwait(name, run({ name, isMatcher: false, isNot: false }));
  if (!pass) throw new Error(message());
};

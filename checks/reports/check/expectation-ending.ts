/** Tells the reader of an ending how the result compares with the one that was stated for it. */
import { type AnyVerdict, conclusionOf } from "../../results/conclusion.ts";
import { type Ending, extendEnding, type NextStep } from "../render/ending.ts";

export interface StatedExpectation {
  /** The words that follow "as expected", such as " of scenario small". May be empty. */
  readonly of: string;
  /** How the result differs from the expected one; empty if it does not. */
  readonly differences: readonly string[];
  /** The declared bug that random runs have not found, if that is the difference. */
  readonly missedBug?: string | null;
  /** What to do about the differences, if that is not the usual next step for this verdict. */
  readonly remedy?: NextStep | undefined;
}

export const withExpectation = (
  ending: Ending,
  verdict: AnyVerdict,
  expected: StatedExpectation | undefined,
): Ending => {
  if (expected === undefined) return ending;

  const { of, differences, missedBug = null, remedy } = expected;
  const isPass = conclusionOf(verdict) === "passed";
  if (differences.length === 0) {
    const details = [`This is as expected${of}, so the exit status is 0.`];
    return isPass
      ? { ...ending, result: `${ending.result}, as expected` }
      : extendEnding(ending, { kind: "expected", details });
  }

  const { result, details = [] } = ending;
  const next = remedy ?? ending.next;
  if (missedBug !== null) {
    const miss = `did not find the bug ${missedBug}`;
    return isPass
      ? { ...ending, result: `the sample ${miss}`, details: [result, ...details], next }
      : { ...ending, details: [...details, `The sample ${miss}.`], next };
  }

  const mismatch = `not as expected${of}`;
  // "FAIL: no violation" would puzzle, so an unexpected pass begins with the mismatch.
  return {
    ...ending,
    result: isPass ? mismatch : result,
    details: [
      ...(isPass ? [result, ...details] : [...details, `This is ${mismatch}:`]),
      ...differences,
    ],
    next,
  };
};

/**
 * Fractions of counts in a predicate, as in `yes > (2 * nodes.length) / 3`. The solver computes with
 * exact fractions and JavaScript with floating point, so an operation is supported only if rounding
 * cannot change a comparison. `0.7 * n` is not, since JavaScript's `0.7 * 90` is less than 63.
 *
 * Invariant: JavaScript's value of `top / bottom` is exact if that is an integer, or if `bottom` is a
 * power of 2. Otherwise it errs by less than `1 / bottom`, so it lies between the same two integers.
 */
import { type Linear, plus, type Term, times, variablesOf } from "../../../base/linear.ts";
import { gcd } from "../../../base/values.ts";
import { type Execution, PARTIAL_SUM, termOf } from "./execution.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { numberOf, OpaqueQuotient } from "./opaque.ts";

/** No list of nodes is longer, since no array is. */
const MAX_LENGTH = 2 ** 32;
/** A constant such as 0.667 is read as a fraction with at most this denominator. */
const MAX_DENOMINATOR = 1_000;

class Fraction extends OpaqueQuotient {
  readonly top: Linear;
  /** A positive integer. The fraction is not reduced, since that would hide its rounding. */
  readonly bottom: number;
  /** A bound on the rounding error, in units of `1 / bottom`. */
  readonly error: number;

  constructor(top: Term, bottom: number, errorOfOperands = 0) {
    super();
    this.top = plus(top);
    this.bottom = bottom;
    this.error = errorOfOperands + 2 * Number.EPSILON * magnitudeOf(top);
    if (this.error > 1 / 4 || bottom > MAX_LENGTH) refuseRounding();
  }
}

/** One count divided by another, as in `yes / nodes.length`. It can only be compared with a constant. */
class Share extends OpaqueQuotient {
  readonly part: Term;
  readonly whole: Term;

  constructor(part: Term, whole: Term) {
    super();
    this.part = part;
    this.whole = whole;
  }
}

const refuseRounding = (): never =>
  giveUp(
    "its result may depend on how floating point rounds; compare whole numbers, as in 10 * count >= 7 * total",
  );

const magnitudeOf = (term: Term): number =>
  Object.entries(plus(term)).reduce(
    (sum, [name, factor]) => sum + Math.abs(factor) * (name === "" ? 1 : MAX_LENGTH),
    0,
  );

const isPowerOfTwo = (value: number): boolean => (value & (value - 1)) === 0;

const fractionOf = (value: unknown): Fraction | undefined => {
  if (value instanceof Fraction) return value;
  const term = termOf(value);
  if (term !== null) return new Fraction(term, 1);
  if (typeof value !== "number") return undefined;

  for (let bottom = 2; bottom <= MAX_DENOMINATOR; bottom++) {
    const top = Math.round(value * bottom);
    if (top / bottom === value) return new Fraction(top, bottom);
  }
  return undefined;
};

const constantOf = ({ top }: Fraction): number => top[""] ?? 0;

/** With coprime denominators, a sum is an integer only if both operands are, which are then exact. */
const sumOf = (left: Fraction, right: Fraction, sign: 1 | -1): Fraction => {
  const bottom = left.bottom * right.bottom;
  if (gcd(left.bottom, right.bottom) > 1 && !isPowerOfTwo(bottom)) refuseRounding();
  return new Fraction(
    plus(times(right.bottom, left.top), times(sign * left.bottom, right.top)),
    bottom,
    left.error * right.bottom + right.error * left.bottom,
  );
};

const productOf = ({ top, bottom, error }: Fraction, factor: Fraction): Fraction => {
  const numerator = Math.abs(constantOf(factor));
  const hasExactOperand = isPowerOfTwo(bottom) || gcd(numerator, bottom) === 1;
  if (!hasExactOperand || !keepsIntegers(numerator, factor.bottom)) refuseRounding();
  return new Fraction(times(constantOf(factor), top), bottom * factor.bottom, error * numerator);
};

/**
 * Whether a product with JavaScript's value of `top / bottom` is exact if it should be an integer.
 * That is so if the value's relative error is at most 2^-54, as for 2/3, since rounding undoes it.
 */
const keepsIntegers = (top: number, bottom: number): boolean => {
  const error = BigInt((top / bottom) * 2 ** 64) * BigInt(bottom) - (BigInt(top) << 64n);
  return (error < 0n ? -error : error) <= BigInt(top) << 10n;
};

/** Applies `+`, `-`, `*` or `/`. Returns undefined if the result is no supported fraction. */
export const computeFraction = (
  execution: Execution,
  operator: string,
  left: unknown,
  right: unknown,
): OpaqueQuotient | undefined => {
  const first = fractionOf(left);
  const second = fractionOf(right);
  if (first === undefined || second === undefined) return undefined;

  if (operator === "+") return sumOf(first, second, 1);
  if (operator === "-") return sumOf(first, second, -1);
  if (operator === "*" && typeof left === "number") return productOf(second, first);
  if (operator === "*" && typeof right === "number") return productOf(first, second);
  if (operator !== "/" || second.bottom > 1 || !execution.isAtLeast(second.top, 1))
    return undefined;
  if (typeof right === "number") return new Fraction(first.top, first.bottom * right, first.error);
  return first.bottom === 1 ? new Share(first.top, second.top) : undefined;
};

/** Returns an integer term with the sign of `left - right`, or undefined for other operands. */
export const differenceOfFractions = (left: unknown, right: unknown): Linear | undefined => {
  if (right instanceof Share && typeof left === "number") {
    const reversed = differenceOfFractions(right, left);
    return reversed && times(-1, reversed);
  }

  const second = fractionOf(right);
  if (second === undefined) return undefined;
  // Equal quotients of integers round to the same value, and others differ by more than they err.
  if (left instanceof Share && typeof right === "number") {
    const part = new Fraction(times(second.bottom, left.part), 1);
    return sumOf(part, new Fraction(times(constantOf(second), left.whole), 1), -1).top;
  }
  const first = fractionOf(left);
  return first && sumOf(first, second, -1).top;
};

export const ROUNDING_NATIVES: ReadonlySet<unknown> = new Set([
  Math.floor,
  Math.ceil,
  Math.trunc,
  Math.round,
]);

/** Applies one of `ROUNDING_NATIVES`. Returns undefined if the value is no supported fraction. */
export const roundFraction = (execution: Execution, rounding: unknown, value: unknown): unknown => {
  const { floorOf } = execution.oracle;
  const given = floorOf && fractionOf(value);
  if (given === undefined) return undefined;

  const { top, bottom } = rounding === Math.round ? sumOf(given, new Fraction(1, 2), 1) : given;
  const roundsUp =
    rounding === Math.ceil || (rounding === Math.trunc && !execution.isAtLeast(top, 0));
  const dividend = plus(top, roundsUp ? bottom - 1 : 0);

  // Only the remainders of the coefficients go into the new variable, so it is never negative.
  const whole = plus(
    ...Object.entries(dividend).map(([name, factor]) => ({ [name]: Math.floor(factor / bottom) })),
  );
  const rest = plus(dividend, times(-bottom, whole));
  if (variablesOf(rest).some((name) => name.startsWith(PARTIAL_SUM))) return undefined;
  return numberOf(plus(whole, variablesOf(rest).length > 0 ? floorOf!(rest, bottom) : 0));
};

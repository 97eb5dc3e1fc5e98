/**
 * JavaScript's operators for the symbolic interpreter. Symbolic numbers support comparisons and
 * linear arithmetic, in a predicate also with fractions. Any other arithmetic on them aborts
 * the execution.
 */
import { minus, plus, type Term, times } from "../../../base/linear.ts";
import { computeConstant } from "../../../model/functions/syntax/natives.ts";
import { type Execution, termOf } from "./execution.ts";
import { computeFraction, differenceOfFractions } from "./fractions.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import {
  isObject,
  isOpaqueRound,
  numberOf,
  Opaque,
  OpaqueList,
  OpaqueNode,
  OpaqueNumber,
  OpaqueQuotient,
  OpaqueSet,
  requirePlain,
} from "./opaque.ts";

/**
 * The limit on the coefficients of a symbolic number. Beyond it, JavaScript's floating-point
 * arithmetic could differ from the solver's exact integers.
 */
const MAX_FACTOR = 2 ** 31;

export const applyBinary = (
  execution: Execution,
  operator: string,
  left: unknown,
  right: unknown,
): unknown => {
  if (left instanceof OpaqueQuotient || right instanceof OpaqueQuotient) {
    const result = applyToFractions(execution, operator, left, right);
    if (result !== undefined) return result;
  }

  if (operator === "===") return execution.isSame(left, right);
  if (operator === "!==") return !execution.isSame(left, right);
  if (operator === "!=") return applyBinary(execution, "==", left, right) === false;
  if (operator === "in") return requirePlain(left as string, "looks up") in containerOf(right);
  if (operator === "instanceof") return isInstance(left, right);

  if (operator === "==") {
    const types = [typeOf(left), typeOf(right)];
    if (types[0] === types[1] || (left ?? null) === null || (right ?? null) === null)
      return execution.isSame(left ?? null, right ?? null);
  }
  if (left instanceof OpaqueNumber || right instanceof OpaqueNumber) {
    const result =
      applyToTerms(execution, operator, left, right) ??
      applyToFractions(execution, operator, left, right);
    if (result !== undefined) return result;
  }

  if (isObject(left) || isObject(right)) requirePlain([left, right], `applies ${operator} to`);
  return (
    computeConstant(operator, left as number, right as number) ??
    giveUp(`it uses the operator ${operator}`)
  );
};

/**
 * Applies a comparison or an arithmetic operator where an operand is a symbolic number. Returns
 * undefined if the operation is outside linear integer arithmetic.
 */
const applyToTerms = (execution: Execution, operator: string, left: unknown, right: unknown) => {
  const isOrder = ["<", "<=", ">", ">="].includes(operator);
  const isInfinite = (value: unknown): boolean => value === Infinity || value === -Infinity;
  if (isOrder && isInfinite(left)) return computeConstant(operator, left as number, 0);
  if (isOrder && isInfinite(right)) return computeConstant(operator, 0, right as number);

  const first = termOf(left);
  const second = termOf(right);
  if (first === null || second === null) return undefined;
  if (operator === ">=") return execution.isAtLeast(first, second);
  if (operator === "<=") return execution.isAtLeast(second, first);
  if (operator === "<") return !execution.isAtLeast(first, second);
  if (operator === ">") return !execution.isAtLeast(second, first);

  if (operator === "%" && isOpaqueRound(left) && typeof second === "number")
    return execution.oracle.rounds?.remainder(left, second);
  if (operator === "+") return exactNumberOf(plus(first, second));
  if (operator === "-") return exactNumberOf(minus(first, second));
  if (operator === "*" && typeof first === "number") return exactNumberOf(times(first, second));
  if (operator === "*" && typeof second === "number") return exactNumberOf(times(second, first));
  return undefined;
};

const COMPARISONS = new Set(["<", "<=", ">", ">=", "==", "===", "!=", "!=="]);

const applyToFractions = (
  execution: Execution,
  operator: string,
  left: unknown,
  right: unknown,
): unknown => {
  if (execution.oracle.floorOf === undefined) return undefined;
  if (!COMPARISONS.has(operator)) return computeFraction(execution, operator, left, right);
  const difference = differenceOfFractions(left, right);
  return difference && applyBinary(execution, operator, numberOf(difference), 0);
};

const exactNumberOf = (term: Term) =>
  Object.values(plus(term)).every((factor) => Math.abs(factor) < MAX_FACTOR)
    ? numberOf(term)
    : undefined;

export const applyUnary = (execution: Execution, operator: string, value: unknown): unknown => {
  if (operator === "!") return !execution.isTruthy(value);
  if (operator === "typeof") return typeOf(value);
  if (operator === "void") return undefined;
  if (operator === "-") return applyBinary(execution, "*", -1, value);
  if (operator === "+") return applyBinary(execution, "*", 1, value);
  if (operator === "~") return applyBinary(execution, "^", -1, value);
  return giveUp(`it uses the operator ${operator}`);
};

export const typeOf = (value: unknown): string => {
  if (value instanceof OpaqueNode) return "string";
  if (value instanceof OpaqueSet) return "object";
  return value instanceof Opaque && !(value instanceof OpaqueList) ? "number" : typeof value;
};

/**
 * Returns the right operand of `in` as an object. Aborts the execution if the operand is symbolic.
 */
const containerOf = (value: unknown): object =>
  value instanceof Opaque ? value.refuse("reads the keys of") : (Object(value) as object);

const isInstance = (value: unknown, kind: unknown): boolean => {
  if (kind !== Set && kind !== Map && kind !== Array)
    return giveUp("it uses instanceof with a class other than Array, Set or Map");
  if (value instanceof OpaqueSet) return kind === Set;
  if (value instanceof OpaqueList) return kind === (value.isSet ? Set : Array);
  return isObject(value) && value instanceof (kind as typeof Object);
};

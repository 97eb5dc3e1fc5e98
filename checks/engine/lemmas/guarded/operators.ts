/** JavaScript's operators, and its pure functions, on guarded values. */
import { computeConstant } from "../../../model/functions/syntax/natives.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { ALWAYS, NEVER } from "./bdd.ts";
import { expand, fieldNamesIn, whereSame } from "./equality.ts";
import { fieldNameOf } from "./records.ts";
import type { GuardedRun } from "./run.ts";
import {
  arrayOf,
  type GuardedCase,
  guardedCases,
  type Definite,
  type Guarded,
  GuardedFunction,
  GuardedList,
  GuardedRecord,
  isScalarValue,
  lift,
  NOT_THERE,
  isNullish,
} from "./values.ts";

const isPrimitive = (value: Definite): boolean => isScalarValue(value) && typeof value !== "symbol";

/** Guarded values compare with `===`, which NaN would break, and take -0 for 0. */
const isUnfollowable = (operator: string, result: unknown): boolean =>
  result === undefined ||
  Number.isNaN(result) ||
  ((operator === "/" || operator === "**") && !Number.isFinite(result));

/** Applies a function to each pair of cases. Where it returns `NOT_THERE`, it is not supported. */
export const combine = (
  run: GuardedRun,
  left: Guarded,
  right: Guarded,
  compute: (one: Definite, other: Definite) => Guarded,
  what: string,
): Guarded =>
  run.merge(
    guardedCases(left).flatMap(([g, one]) =>
      guardedCases(right).flatMap(([h, other]): GuardedCase<Guarded>[] => {
        const guard = run.bdd.and(g, h);
        if (guard === NEVER) return [];
        const result = compute(one, other);
        if (result !== NOT_THERE) return [[guard, result]];
        return run.isPossible(guard) ? giveUp(`it applies ${what} to an unexpected value`) : [];
      }),
    ),
  );

export const binaryOperation = (
  run: GuardedRun,
  operator: string,
  left: Guarded,
  right: Guarded,
): Guarded => {
  if (operator === "===") return run.boolean(whereSame(run, left, right));
  if (operator === "!==") return run.boolean(run.bdd.not(whereSame(run, left, right)));
  if (operator === "!=") return unaryOperation(run, "!", binaryOperation(run, "==", left, right));

  const compute = (one: Definite, other: Definite): Guarded => {
    if (operator === "in") return hasField(run, other, one);
    if (operator === "instanceof") return isInstance(one, other);
    if (operator === "==" && (isNullish(one) || isNullish(other)))
      return isNullish(one) && isNullish(other);
    if (!isPrimitive(one) || !isPrimitive(other)) return NOT_THERE;
    const result = computeConstant(operator, one as number, other as number);
    return isUnfollowable(operator, result) ? NOT_THERE : (result as Definite);
  };
  return combine(run, left, right, compute, operator);
};

const hasField = (run: GuardedRun, target: Definite, key: Definite): Guarded => {
  if (key === Symbol.iterator && target instanceof GuardedList) return true;
  if (!(target instanceof GuardedRecord) || !isPrimitive(key)) return NOT_THERE;
  const name = fieldNameOf(key);
  if (!fieldNamesIn(target).includes(name) && (name in target.fields || name in Object.prototype))
    return NOT_THERE;
  return run.boolean(run.where(target.fieldOf(name), (field) => field !== NOT_THERE));
};

const KIND_OF_CLASS = new Map<unknown, GuardedList["kind"]>([
  [Array, "array"],
  [Set, "set"],
  [Map, "map"],
]);

const isInstance = (value: Definite, constructor: Definite): Guarded =>
  KIND_OF_CLASS.has(constructor)
    ? value instanceof GuardedList && value.kind === KIND_OF_CLASS.get(constructor)
    : NOT_THERE;

export const unaryOperation = (run: GuardedRun, operator: string, operand: Guarded): Guarded => {
  if (operator === "!") return run.boolean(run.bdd.not(run.where(operand)));
  if (operator === "void") return undefined;
  if (operator === "-") return binaryOperation(run, "*", operand, -1);
  if (operator === "+") return binaryOperation(run, "-", operand, 0);
  if (operator === "~") return binaryOperation(run, "^", operand, -1);
  if (operator !== "typeof") return giveUp(`it uses ${operator}`);
  return run.each(operand, (definite) =>
    definite instanceof GuardedFunction ? "function" : typeof definite,
  );
};

/** Calls a real function without side effects on each real value of its arguments. */
export const callOnReals = (
  run: GuardedRun,
  callee: (...reals: never[]) => unknown,
  given: readonly Guarded[],
): Guarded =>
  run.merge(
    expand(run, arrayOf(given), true).flatMap(([guard, reals]): GuardedCase<Guarded>[] => {
      if (guard !== ALWAYS && !run.isPossible(guard)) return [];
      let result: unknown;
      try {
        result = callee(...(reals as never[]));
      } catch (error) {
        return [[guard, run.fail(`throw ${String(error)}`, guard)]];
      }
      return [[guard, lift(result)]];
    }),
  );

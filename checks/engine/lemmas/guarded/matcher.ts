/** `match` of `ts-pattern` on guarded values, for patterns that are literals or records of them. */
import { match } from "ts-pattern";
import { isOfTsPattern } from "../../../model/functions/syntax/natives.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { ALWAYS, type Bdd, NEVER } from "./bdd.ts";
import { fieldNamesIn, whereAllPositions, wherePairs } from "./equality.ts";
import type { GuardedCalls } from "./methods.ts";
import type { GuardedRun } from "./run.ts";
import {
  type GuardedCase,
  guardedCases,
  type Definite,
  type Guarded,
  GuardedFunction,
  GuardedList,
  GuardedRecord,
  isScalarValue,
  NOT_THERE,
} from "./values.ts";

/** A model may have its own copy of the library, which is minified. */
export const isMatchFunction = (callee: Function): boolean =>
  callee === match ||
  (/^function\s*[\w$]*\([\w$]+\)\s*\{\s*return new /.test(
    Function.prototype.toString.call(callee),
  ) &&
    isOfTsPattern(callee));

const whereMatches = (run: GuardedRun, value: Guarded, pattern: Guarded): Bdd => {
  const { bdd } = run;
  const test = (one: Definite, wanted: Definite): Bdd => {
    if (one === 0 && wanted === 0 && run.hasMergedNegativeZero)
      giveUp("it matches a number that may be -0, which the pattern 0 does not match");
    if (isScalarValue(wanted)) return Object.is(one, wanted) ? ALWAYS : NEVER;
    if (isScalarValue(one)) return NEVER;
    if (wanted instanceof GuardedRecord && one instanceof GuardedRecord)
      return bdd.all(
        fieldNamesIn(wanted).map((name) =>
          whereMatches(run, one.fieldOf(name), wanted.fieldOf(name)),
        ),
      );
    if (
      !(wanted instanceof GuardedList && one instanceof GuardedList) ||
      wanted.kind !== "array" ||
      one.kind !== "array"
    )
      return giveUp("it matches a pattern that is no literal, record or tuple");
    return whereAllPositions(run, one, wanted, whereMatches);
  };
  requireLiteral(pattern);
  return wherePairs(run, value, pattern, test);
};

/** The patterns of `P` have a symbol as their key, which `fieldNamesIn` refuses. */
const requireLiteral = (pattern: Guarded): void => {
  for (const [, one] of guardedCases(pattern))
    if (one instanceof GuardedRecord)
      for (const name of fieldNamesIn(one)) requireLiteral(one.fieldOf(name));
    else if (one instanceof GuardedList)
      for (const [, { value }] of one.entries) requireLiteral(value);
    else if (!isScalarValue(one) || one === undefined || one === NOT_THERE)
      giveUp("it matches a pattern that is no literal");
};

/** @param arms the results of the clauses that have matched, under disjoint guards. */
export const guardedMatch = (
  calls: GuardedCalls,
  value: Guarded,
  arms: readonly GuardedCase<Guarded>[] = [],
): Guarded => {
  const { run } = calls;
  const { bdd } = run;
  const open = bdd.not(bdd.any(arms.map(([guard]) => guard)));
  const withArm = (matches: Bdd, test: Guarded, handler: Guarded): Guarded => {
    const candidate = bdd.and(open, matches);
    const passes =
      test === undefined ? true : run.under(candidate, () => calls.call(test, [value]));
    const guard = bdd.and(candidate, run.where(passes));
    return guardedMatch(calls, value, [
      ...arms,
      [guard, run.under(guard, () => calls.call(handler, [value, value]))],
    ]);
  };
  const finish = (otherwise: Guarded): Guarded => {
    const rest = () =>
      otherwise === undefined ? run.fail("match no pattern") : calls.call(otherwise, [value]);
    return run.merge([...arms, [open, run.under(open, rest)]]);
  };

  const methods: Readonly<Record<string, GuardedFunction["call"]>> = {
    with: (given) => {
      const [, second] = given;
      const hasTest =
        given.length === 3 && (second instanceof GuardedFunction || typeof second === "function");
      const patterns = given.slice(0, hasTest ? 1 : -1);
      const matches = bdd.any(patterns.map((pattern) => whereMatches(run, value, pattern)));
      return withArm(matches, hasTest ? second : undefined, given.at(-1));
    },
    when: ([test, handler]) => withArm(ALWAYS, test, handler),
    returnType: () => guardedMatch(calls, value, arms),
    otherwise: ([handler]) => finish(handler),
    exhaustive: ([handler]) => finish(handler),
    run: () => finish(undefined),
  };
  return new GuardedRecord(
    Object.fromEntries(
      Object.entries(methods).map(([name, call]) => [name, new GuardedFunction(call)]),
    ),
  );
};

/**
 * Cross-checks the helpers that take only a few numbers or texts, such as `quorumOf(epoch)`, on all their
 * arguments. A misread helper may cut a whole branch off from the interpreter, and no trial aims at that.
 */
import { combinations } from "../../../base/combinatorics.ts";
import { attempt, InvalidModel } from "../../../base/errors.ts";
import { isCompound } from "../../../base/values.ts";
import { callModel } from "../../../model/apply.ts";
import { describeValue } from "../../../model/schema/print.ts";
import { charge, RULE_COST } from "../../memos/work-meter.ts";
import { NEVER } from "../guarded/bdd.ts";
import { guardedCases } from "../guarded/values.ts";
import type { SymbolicStep } from "../symbolic/steps.ts";
import { Disagreement } from "./disagreement.ts";

/** A call with more combinations of arguments is left to the trials of its rule. */
const MAX_COMBINATIONS = 256;

/**
 * Repeats a step's calls of helpers on all their possible arguments, and compares the results with
 * the interpreter's.
 * @throws Disagreement
 */
export const crossCheckHelpers = ({ name, call }: SymbolicStep): void => {
  const { run } = call.evaluator;
  const { bdd, thrown } = run;
  for (const { callee, given, result, outer, path } of run.values.helperCalls) {
    const cases = given.map(guardedCases);
    if (cases.reduce((count, { length }) => count * length, 1) > MAX_COMBINATIONS) continue;

    for (const chosen of combinations(cases)) {
      charge(RULE_COST);
      const guard = bdd.all([...chosen.map(([is]) => is), path, outer]);
      if (bdd.unless(guard, thrown) === NEVER) continue;

      const values = chosen.map(([, value]) => value);
      const real = attempt(() => callModel((): unknown => callee(...values), { rule: name }));
      const isFailure = real instanceof InvalidModel;
      if (!isFailure && (isCompound(real) || typeof real === "function")) continue;
      const predicted = run.where(result, (value) => value === real);
      if (bdd.intersects(guard, predicted)) continue;

      const text = `${callee.name || "a helper"}(${values.map(describeValue).join(", ")})`;
      const outcome = isFailure ? "fails" : `is ${describeValue(real)}`;
      throw new Disagreement({ name, input: null }, `in Node, ${text} ${outcome}`, callee);
    }
  }
};

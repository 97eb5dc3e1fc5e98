/** Runs a function once in the interpreter of lemmas, and compares that with Node on every input of a schema. */
import { strict as assert } from "node:assert";
import { ALWAYS, Diagrams, NEVER } from "../../../../checks/engine/lemmas/guarded/bdd.ts";
import { GuardedEvaluator } from "../../../../checks/engine/lemmas/guarded/evaluator.ts";
import { chosenOutcomeOf } from "../../../../checks/engine/lemmas/guarded/language.ts";
import { GuardedRun } from "../../../../checks/engine/lemmas/guarded/run.ts";
import { lift } from "../../../../checks/engine/lemmas/guarded/values.ts";
import {
  type Digit,
  DigitAllocator,
  FIRST_LEVELS,
} from "../../../../checks/engine/lemmas/symbolic/digits.ts";
import { plainEncoding } from "../../../../checks/engine/lemmas/symbolic/encoding.ts";
import { Prediction } from "../../../../checks/engine/lemmas/trials/prediction.ts";
import { asModelCode } from "../../../../checks/model/apply.ts";
import { canonicalCopy } from "../../../../checks/model/freeze.ts";
import { Sources } from "../../../../checks/model/functions/syntax/sources.ts";
import { withCounts } from "../../../../checks/model/merged-counts.ts";
import { codecOf } from "../../../../checks/model/schema/codec.ts";
import { domainOf } from "../../../../checks/model/schema/domain.ts";
import { print } from "../../../../checks/model/schema/print.ts";
import { shapeOfFields } from "../../../../checks/model/schema/read.ts";
import { toJson } from "../../../../checks/model/schema/to-json.ts";
import { isChoice } from "../../../../models/language/one-of.ts";
import type { Schema as S } from "../../../../models/language/protocol.ts";
import type { Any } from "../../../laws/table-models.ts";

/** The values of `NodeId`. */
export const IDS: readonly Any[] = ["node1", "node2"];

export type Program = (input: Any) => unknown;

/** Whether the interpreter knows each result, or only that it is one of several, as for a set's first member. */
export type Precision = "exact" | "one of several";

const THROWS = Symbol("throws");

const realResultOf = (program: Program, input: unknown): Any => {
  try {
    return asModelCode("program", () => withCounts(program, "kept")(input));
  } catch {
    return THROWS;
  }
};

/**
 * Throws unless the interpreter predicts what Node returns, and whether it throws, for all inputs.
 * @throws UnsupportedOperation if the interpreter gives up.
 */
export const compareOnAllInputs = (fields: S.Struct.Fields, program: Program): Precision => {
  const shape = shapeOfFields(fields, {});
  const codec = codecOf(shape, IDS);
  const bdd = new Diagrams(() => {}, 2 ** 20);
  const run = new GuardedRun(bdd, FIRST_LEVELS.choice);
  const digits = new DigitAllocator(bdd, FIRST_LEVELS.kept, FIRST_LEVELS.output);
  const encoding = plainEncoding({ run, ids: IDS }, digits, shape);
  const evaluator = new GuardedEvaluator(run, new Sources(), true);
  const result = chosenOutcomeOf(run, evaluator.call(program, [encoding.value]));
  const { thrown } = run;

  let precision: Precision = "exact";
  let returns = 0;
  for (const value of domainOf(shape, IDS)) {
    const input = canonicalCopy(codec, value);
    const ones = new Set<number>();
    const put = ({ level, width }: Digit, index: number, guard: number): void => {
      for (let bit = 0; bit < width; bit++)
        if (guard !== NEVER && (index >> bit) & 1) ones.add(level + bit);
    };
    encoding.write(lift(input), ALWAYS, { run, ids: IDS, put });
    const prediction = new Prediction(bdd, ones);

    const real = realResultOf(program, input);
    const throws = prediction.where(thrown);
    const outcomes = isChoice(real) ? real.oneOf.map(({ outcome }) => outcome) : [real];
    const choices =
      real === THROWS
        ? [throws]
        : outcomes.map((outcome) => bdd.unless(prediction.whereIs(result, outcome), throws));
    if (choices.includes(NEVER))
      assert.fail(
        `for ${print(toJson(input))}, Node ${real === THROWS ? "throws" : `gives ${print(toJson(real))}`}`,
      );
    if (choices.some((guard) => guard !== ALWAYS)) precision = "one of several";
    if (real !== THROWS) returns++;
  }
  assert.ok(returns > 0, "it throws for every input");
  return precision;
};

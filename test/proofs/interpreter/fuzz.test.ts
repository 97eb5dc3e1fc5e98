/**
 * Fuzzes the interpreter of JavaScript against Node. It may refuse any function, but a result must be
 * that of Node, both for a plain round and for an opaque one.
 */
import { runInThisContext } from "node:vm";
import { isDeepStrictEqual } from "node:util";
import { expect, it } from "vitest";
import { range } from "../../../checks/base/collections.ts";
import { catchError } from "../../../checks/base/errors.ts";
import { type Term, valueOfTerm } from "../../../checks/base/linear.ts";
import { Random } from "../../../checks/base/random.ts";
import { Sources } from "../../../checks/model/functions/syntax/sources.ts";
import { executeSymbolically } from "../../../checks/proofs/prove/symbolic/evaluator.ts";
import type { Oracle } from "../../../checks/proofs/prove/symbolic/execution.ts";
import {
  giveUp,
  UnsupportedOperation,
} from "../../../checks/model/functions/syntax/unsupported.ts";
import {
  mapLeaves,
  numberOf,
  OpaqueNumber,
  ROUND_MARK,
} from "../../../checks/proofs/prove/symbolic/opaque.ts";
import { runs, SEED } from "../../support/tiers.ts";
import { PRELUDE, randomFunction } from "./programs.ts";

const FUNCTIONS = runs({ usual: 400, nightly: 10_000 });
const ROUNDS = [0, 2, 5];
const OPAQUE_ROUND = numberOf(`${ROUND_MARK}given`);

type Generated = (round: number) => unknown;

/** Answers each question about the opaque round as a given round would. */
const oracleAt = (round: number): Oracle => {
  const valueOf = (term: Term): number => valueOfTerm(term, () => round);
  return {
    ask: (term) => valueOf(term) >= 0,
    callBuiltIn: () => giveUp("it calls the language"),
    rounds: {
      isInLoop: false,
      remainder: ({ term }, divisor) => valueOf(term) % divisor,
      loop: (start, stride, iterate) => {
        for (let counter = valueOf(start); ; counter += stride) {
          const end = iterate(counter);
          if (end !== null) return end;
        }
      },
    },
  };
};

/** Puts the round into opaque numbers. They have no negative zero, and nor does a model's state. */
const settled = (result: unknown, round: number): unknown =>
  mapLeaves(result, (leaf) => {
    if (leaf instanceof OpaqueNumber) return valueOfTerm(leaf.term, () => round);
    return leaf === 0 ? 0 : leaf;
  });

const resultInNode = (generated: Generated, round: number): unknown => {
  try {
    return settled(generated(round), round);
  } catch (error) {
    return error;
  }
};

it("the interpreter returns what Node does, or refuses", () => {
  const sources = new Sources();
  const differences: string[] = [];
  const returned = { plain: 0, opaque: 0 };
  const texts = range(FUNCTIONS).map((run) => randomFunction(new Random(SEED, run)));
  const functions = runInThisContext(
    `(() => { "use strict"; ${PRELUDE} return [${texts.join()}]; })()`,
  ) as readonly Generated[];

  for (const [run, generated] of functions.entries()) {
    const round = ROUNDS[run % ROUNDS.length]!;
    const expected = resultInNode(generated, round);
    for (const kind of ["plain", "opaque"] as const) {
      const given = kind === "plain" ? round : OPAQUE_ROUND;
      const result = catchError(UnsupportedOperation, () =>
        executeSymbolically(sources, oracleAt(round), generated, [given]),
      );
      if (result instanceof UnsupportedOperation) continue;
      returned[kind]++;
      if (!isDeepStrictEqual(settled(result, round), expected))
        differences.push(`with the ${kind} round ${round}: ${texts[run]}`);
    }
  }

  expect(differences.toSorted((one, other) => one.length - other.length).slice(0, 3)).toEqual([]);
  // An interpreter that refused everything would have no differences either.
  expect(Math.min(returned.plain, returned.opaque)).toBeGreaterThan(FUNCTIONS / 2);
});

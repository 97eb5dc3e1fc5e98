import { expect, it } from "vitest";
import { and, ge } from "../../../checks/proofs/solver/formula.ts";
import { scriptOf } from "../../../checks/proofs/solver/smtlib.ts";
import { askCvc5 } from "./cvc5.ts";

it.each([
  ["unsat", scriptOf(and(ge("n", 4), ge(3, "n")))],
  ["sat", scriptOf(ge("n", 4))],
  ["(error", "(set-logic QF_LIA) (assert missing)"],
])("cvc5 answers %s, whatever status the script claims", (answer, assertions) => {
  const script = `(set-info :status unsat)\n${assertions}\n(check-sat)\n`;
  expect(askCvc5(script).split(" ")[0]).toBe(answer);
});

/** Builds a mostly propositional formula: flags, their definitions, and cardinality constraints. */
import { cached, range } from "../../../../base/collections.ts";
import type { Term } from "../../../../base/linear.ts";
import {
  and,
  eq,
  FALSE,
  flagName,
  type Formula,
  ge,
  not,
  or,
  TRUE,
} from "../../../solver/formula.ts";

export class Circuit {
  readonly #constraints: Formula[] = [];
  #variables = 0;

  get formula(): Formula {
    return and(this.#constraints);
  }

  newFlag(): Formula {
    return ge(flagName(this.#variables++), 1);
  }

  newNumber(prefix: string): string {
    return `${prefix}_${this.#variables++}`;
  }

  require(condition: Formula): void {
    this.#constraints.push(condition);
  }

  requireIf(premise: Formula, condition: Formula): void {
    this.require(or(this.not(premise), condition));
  }

  /** Negates a formula, and keeps its shared parts shared. */
  readonly not: (formula: Formula) => Formula = cached((formula: Formula) => {
    if (!("op" in formula)) return not(formula);
    return (formula.op === "and" ? or : and)(formula.of.map((part) => this.not(part)));
  });

  iff(one: Formula, other: Formula): Formula {
    return and(or(this.not(one), other), or(one, this.not(other)));
  }

  /** Returns a flag that is equivalent to a formula. */
  define(formula: Formula): Formula {
    if (!("op" in formula) || formula.of.length === 0) return formula;
    const flag = this.newFlag();
    this.require(this.iff(flag, formula));
    return flag;
  }

  /** Builds a sequential counter: the condition that at least `count` of the formulas hold. */
  atLeast(count: number, formulas: readonly Formula[]): Formula {
    if (count <= 1) return count === 1 ? or(formulas) : TRUE;
    if (count > formulas.length) return FALSE;
    return formulas.reduce(
      (reached, next) =>
        reached.map((already, at) => or(already, and(next, reached[at - 1] ?? TRUE))),
      range(count).map(() => FALSE),
    )[count - 1]!;
  }

  requireAtMostOne(formulas: readonly Formula[]): void {
    let earlier: Formula[] = [];
    for (const formula of formulas) {
      if (earlier.length > 4) earlier = [this.define(or(earlier))];
      for (const other of earlier) this.requireIf(formula, this.not(other));
      earlier.push(formula);
    }
  }

  /** Returns a term that is `amount` if the condition holds, and 0 otherwise. */
  amountIf(condition: Formula, amount: Term): Term {
    if (condition === FALSE) return 0;
    return condition === TRUE ? amount : this.#amounts(condition)(amount);
  }

  readonly #amounts = cached((condition: Formula) =>
    cached((amount: Term): Term => {
      const name = amount === 1 ? flagName(this.#variables++) : this.newNumber("amount");
      this.requireIf(condition, eq(name, amount));
      this.require(or(condition, ge(0, name)));
      return name;
    }),
  );
}

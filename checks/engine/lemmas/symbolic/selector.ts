/** Evaluates guards for one local state, whose kept bits are known. */
import { type Bdd, type Diagrams, NEVER } from "../guarded/bdd.ts";
import type { GuardedCase } from "../guarded/values.ts";
import { FIRST_LEVELS } from "./digits.ts";

/** Returns what remains of a guard once the kept bits are fixed. */
export const restrictToState = (bdd: Diagrams, guard: Bdd, bits: Uint8Array): Bdd => {
  let rest = guard;
  for (let level = bdd.level(rest); level < FIRST_LEVELS.output; level = bdd.level(rest))
    rest = bdd.child(rest, bits[level]!);
  return rest;
};

/**
 * Many cases in one diagram, whose output bits number them. So a single walk finds the cases that are
 * possible in a local state.
 */
export class Selector<T> {
  readonly root: Bdd;
  readonly #bdd: Diagrams;
  readonly #values: readonly T[];
  readonly #width: number;
  readonly #known = new Map<Bdd, readonly GuardedCase<T>[]>();

  constructor(bdd: Diagrams, cases: readonly GuardedCase<T>[]) {
    this.#bdd = bdd;
    this.#values = cases.map(([, value]) => value);
    this.#width = Math.ceil(Math.log2(Math.max(1, cases.length)));

    const join = (bit: number, code: number): Bdd => {
      if (code >= cases.length) return NEVER;
      if (bit === this.#width) return cases[code]![0];
      return bdd.ite(
        bdd.variable(FIRST_LEVELS.output + bit),
        join(bit + 1, code + 2 ** bit),
        join(bit + 1, code),
      );
    };
    this.root = join(0, 0);
  }

  /** Lists the cases that are possible in a local state, with what remains of their guards. */
  casesIn(bits: Uint8Array): readonly GuardedCase<T>[] {
    const root = restrictToState(this.#bdd, this.root, bits);
    return (
      this.#known.get(root) ?? this.#known.getOrInsertComputed(root, () => this.#split(root, 0, 0))
    );
  }

  #split(guard: Bdd, bit: number, code: number): readonly GuardedCase<T>[] {
    if (guard === NEVER) return [];
    if (bit === this.#width) return [[guard, this.#values[code]!]];
    const bdd = this.#bdd;
    const isTested = bdd.level(guard) === FIRST_LEVELS.output + bit;
    return [0, 1].flatMap((value) =>
      this.#split(isTested ? bdd.child(guard, value) : guard, bit + 1, code + value * 2 ** bit),
    );
  }
}

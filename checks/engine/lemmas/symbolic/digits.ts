/**
 * The variables of the decision diagrams. A *digit* is a number with few values, in binary.
 *
 * The kept part of a node's state comes first in the order of variables. To evaluate a guard for one
 * local state is therefore to follow a path from its root, and what remains is a condition on the
 * event and on the forgotten votes.
 */
import { range } from "../../../base/collections.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import type { Bdd, Diagrams } from "../guarded/bdd.ts";

/** The first level of each group of variables. Outputs number the cases of a `Selector`. */
export const FIRST_LEVELS = {
  kept: 0,
  output: 2 ** 12,
  choice: 2 ** 12 + 32,
  event: 2 ** 13,
  forgotten: 2 ** 20,
};

const MAX_DIGIT_SIZE = 2 ** 10;

export interface Digit {
  /** The level of its lowest bit. */
  readonly level: number;
  readonly width: number;
  /** For each value, the guard that the digit has it. The last value also takes the unused codes. */
  readonly guards: readonly Bdd[];
}

export const isKeptDigit = ({ level }: Digit): boolean => level < FIRST_LEVELS.output;

/** The guard that the bits from `level` on spell a number. */
export const whereCode = (bdd: Diagrams, level: number, width: number, code: number): Bdd =>
  bdd.all(
    range(width).map((at) =>
      (code >> at) & 1 ? bdd.variable(level + at) : bdd.not(bdd.variable(level + at)),
    ),
  );

/** Hands out the levels of one group of variables. */
export class DigitAllocator {
  readonly digits: Digit[] = [];
  /** The first level that is still free. */
  next: number;
  readonly #bdd: Diagrams;
  readonly #end: number;

  constructor(bdd: Diagrams, first: number, end: number) {
    this.#bdd = bdd;
    this.next = first;
    this.#end = end;
  }

  allocate(size: number): Digit {
    const bdd = this.#bdd;
    const level = this.next;
    const width = Math.ceil(Math.log2(size));
    this.next += width;
    if (!(size >= 1 && size <= MAX_DIGIT_SIZE) || this.next > this.#end)
      giveUp("it has too many values");

    const others = range(size - 1).map((code) => whereCode(bdd, level, width, code));
    const digit = { level, width, guards: [...others, bdd.not(bdd.any(others))] };
    if (width > 0) this.digits.push(digit);
    return digit;
  }
}

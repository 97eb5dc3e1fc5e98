/**
 * Monitors an LTL formula along a random run. Each state is reduced to a letter: the bit mask of
 * the formula's predicates that hold in it. The monitor reports whether the run so far is a bad
 * prefix, and which of its suffixes would violate the formula if they were repeated forever. The
 * caller decides whether such a suffix really is a fair cycle.
 */
import type { Temporal } from "../../../models/language/protocol.ts";
import { EXEMPT, type Ltl, parseLtl, premisesOf } from "../../model/temporal/formula.ts";
import { violatesLtl } from "../../model/temporal/truth.ts";

/**
 * A cycle that violates a formula is only detected if the truth values of the formula's predicates
 * change at most this many times along the cycle.
 */
const MAX_CHANGES = 8;

/**
 * A range of positions in a run, in steps from its start. It includes `first` and excludes `end`.
 */
interface StepRange {
  readonly first: number;
  readonly end: number;
}

/**
 * The status of an LTL formula on a finite run. It is immutable, so that runs with a common prefix
 * can share it. The formula is evaluated again only when one of its predicates changes.
 */
export class FormulaMonitor {
  /** Whether the run violates the formula whatever follows. */
  readonly isViolated: boolean;
  /**
   * The steps of the run at which a cycle that violates the formula could begin. For example, a
   * range includes 3 if repeating everything after step 3 forever would be a violation. If staying
   * in the current state forever would be a violation, the first range has `end: Infinity`.
   */
  readonly violatingLoops: StepRange[] = [];
  readonly #formula: Ltl;
  /** The bit masks of the predicates that held along the run, without consecutive duplicates. */
  readonly #letters: readonly number[];
  /**
   * The steps at which the formula's predicates took on new truth values: the values `#letters[i]`
   * hold from step `#since[i]` on.
   */
  readonly #since: readonly number[];
  #isCounted = false;

  static of({ formula }: Temporal): FormulaMonitor {
    return new FormulaMonitor(parseLtl(formula).root, [], []);
  }

  private constructor(formula: Ltl, letters: readonly number[], since: readonly number[]) {
    this.#formula = formula;
    this.#letters = letters;
    this.#since = since;

    this.isViolated = letters.length > 0 && violatesLtl(formula, { letters });
    const last = letters.length - 1;
    for (let loop = last; loop >= Math.max(0, last - MAX_CHANGES); loop--)
      if (letters[loop] === letters[last] && violatesLtl(formula, { letters, loop }))
        this.violatingLoops.push({ first: since[loop]!, end: since[loop + 1] ?? Infinity });
  }

  /** Names each premise of the formula's implications, given the name of its property. */
  triggers(property: string): readonly string[] {
    return premisesOf(this.#formula).map((_, at) => `${property} premise ${at}`);
  }

  /** Adds to `triggered` the premises that the run satisfies if it stutters, or repeats its end. */
  countTriggers(property: string, triggered: Set<string>): void {
    const letters = this.#letters;
    if (this.#isCounted || letters.length === 0 || (letters[0]! & EXEMPT) !== 0) return;
    this.#isCounted = true;

    const loops = [letters.length - 1, Math.max(0, letters.length - MAX_CHANGES)];
    const premises = premisesOf(this.#formula);
    for (const [at, key] of this.triggers(property).entries())
      if (
        !triggered.has(key) &&
        loops.some((loop) => !violatesLtl(premises[at]!, { letters, loop }))
      )
        triggered.add(key);
  }

  get isViolatedByStuttering(): boolean {
    return this.violatingLoops[0]?.end === Infinity;
  }

  /**
   * Returns the monitor for the run extended by one state.
   * @param letter the bit mask of the formula's predicates that hold in the new state.
   * @param length the number of steps up to the new state.
   */
  after(letter: number, length: number): FormulaMonitor {
    return letter === this.#letters.at(-1)
      ? this
      : new FormulaMonitor(this.#formula, [...this.#letters, letter], [...this.#since, length]);
  }
}

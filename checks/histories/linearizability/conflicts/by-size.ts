/**
 * Looks for a conflict of a given size. After Ignatiev et al., "Smallest MUS Extraction with
 * Minimal Hitting Set Dualization" (2015): if some operations can be ordered, then each conflict
 * has one of those left out, which are called a correction set.
 */
import { inOrder, type Operation } from "../history.ts";
import type { Budget } from "./budget.ts";
import { hittingSets } from "./hitting.ts";
import type { Subsets } from "./subsets.ts";

/** The steps to find an order, and more for each operation. Refuting one takes far more. */
const STEPS = 256;
const STEPS_EACH = 4;

export class ConflictsBySize {
  /** Whether every candidate so far could be judged. */
  isExact = true;
  readonly #subsets: Subsets;
  readonly #known: ReadonlySet<Operation>;
  readonly #budget: Budget;
  readonly #corrections: (readonly Operation[])[] = [];

  /** @param known a conflict: often all the rest can be ordered. */
  constructor(subsets: Subsets, known: ReadonlySet<Operation>, budget: Budget) {
    this.#subsets = subsets;
    this.#known = known;
    this.#budget = budget;
  }

  /** A conflict of at most so many operations, its sources included; null if none was found. */
  async find(most: number): Promise<readonly Operation[] | null> {
    const candidates = hittingSets({
      sets: this.#corrections,
      withEach: (operation) => this.#subsets.sourcesOf(operation),
      most,
      budget: this.#budget,
    });
    for (const some of candidates) {
      const isConflict = await this.#subsets.isConflict(some, this.#budget);
      if (isConflict === true) return inOrder(some);
      if (isConflict === null) this.isExact = false;
      else if (some.size < most) await this.#addCorrections([...some], most);
    }
    return null;
  }

  /** Adds a correction set for each operation that may follow. Disjoint ones exclude the most. */
  async #addCorrections(ordered: readonly Operation[], most: number): Promise<void> {
    const kept = [...ordered];
    for (let size = ordered.length + 1; size <= most; size++) {
      const correction = await this.#correctionOf(kept, most);
      this.#corrections.push(correction);
      for (const operation of correction) kept.push(operation);
      if (size === most || correction.length === 0 || !(await this.#isSoonOrdered(kept))) return;
    }
  }

  /** Adds to some operations what can be ordered with them. Returns what is left out. */
  async #correctionOf(ordered: readonly Operation[], most: number): Promise<readonly Operation[]> {
    let kept = ordered;
    const restOf = async (
      part: readonly Operation[],
      isTried = false,
    ): Promise<readonly Operation[]> => {
      if (part.length === 0 || this.#budget.isSpent) return part;
      if (!isTried && (await this.#isSoonOrdered([...kept, ...part]))) {
        kept = [...kept, ...part];
        return [];
      }
      const half = part.length >> 1;
      if (half === 0) return part;
      const first = await restOf(part.slice(0, half));
      return [...first, ...(await restOf(part.slice(half), first.length === 0))];
    };
    const taken = new Set(ordered);
    const others = this.#subsets.all.filter((one) => !taken.has(one));
    // An answer with too many sources is in no conflict of this size, and not worth a search.
    const fitting = new Set(
      others.filter((one) => !this.#budget.isSpent && this.#subsets.countSources(one) <= most),
    );
    return [
      ...(await restOf([...fitting].filter((one) => !this.#known.has(one)))),
      ...(await restOf([...fitting].filter((one) => this.#known.has(one)))),
      ...others.filter((one) => !fitting.has(one)),
    ];
  }

  /** A wrong "no" only makes a correction set larger than it has to be. */
  async #isSoonOrdered(some: readonly Operation[]): Promise<boolean> {
    if (some.filter((one) => this.#known.has(one)).length === this.#known.size) return false;
    const steps = STEPS + STEPS_EACH * some.length;
    return (await this.#subsets.isConflict(some, this.#budget, { steps })) === false;
  }
}

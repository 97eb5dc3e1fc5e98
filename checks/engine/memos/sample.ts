/**
 * Chooses which calls of the model's functions are run a second time, since memoisation is sound
 * only for deterministic functions. `Repeats` chooses the calls to repeat at once. `EvenSample`
 * keeps calls to repeat after the search, which exposes a function that reads mutable state, such
 * as a module variable, that has changed in the meantime.
 */
import { mayWriteOutside } from "../../model/functions/syntax/outer-writes.ts";

/** The number of calls per memo that are rerun after the search, to detect nondeterminism. */
const SAMPLE_SIZE = 1 << 10;

/**
 * An evenly spaced sample of a long sequence, in its order. When it is full, every other item is
 * dropped and the stride doubles.
 */
export class EvenSample<T> {
  kept: T[] = [];
  #seen = 0;
  #stride = 1;

  /** Advances to the next item, and returns whether to sample it; if so, pass it to `keep`. */
  advance(): boolean {
    if (this.#seen % this.#stride === 0 && this.kept.length === SAMPLE_SIZE) {
      this.kept = this.kept.filter((_, at) => at % 2 === 0);
      this.#stride *= 2;
    }
    return this.#seen++ % this.#stride === 0;
  }

  keep(item: T): void {
    this.kept.push(item);
  }
}

/**
 * To detect nondeterminism, frequently called rules are run twice: for this many calls at first,
 * and then for every 16th call.
 */
const ALWAYS_REPEATED_CALLS = 2 ** 15;
const REPEAT_INTERVAL = 2 ** 4;

/**
 * Decides which calls of protocol code are immediately rerun to detect nondeterminism, and counts
 * them for the report.
 */
export class Repeats {
  /** The number of calls of the model's functions, not counting repetitions. */
  runs = 0;
  repeated = 0;
  /**
   * Counts the calls of the most frequent functions of a model. The count selects a sample of these
   * calls, which is run twice to detect nondeterminism.
   */
  numerous = 0;

  /**
   * Counts a call of the model's code, and returns whether to rerun it to detect nondeterminism.
   * @param numerous the called code, if such calls can dominate the search time, as multi-node steps,
   * history updates, and rules in synchronous rounds or with thousands of steps do. Those are sampled,
   * unless the code may write outside itself. Null for all other calls, which are rerun.
   * @param calls the number of calls that are rerun together or not at all.
   */
  decideRepeat(numerous: object | null, calls = 1): boolean {
    const isRepeated =
      numerous === null ||
      this.numerous++ * calls < ALWAYS_REPEATED_CALLS ||
      this.numerous % REPEAT_INTERVAL === 0 ||
      mayWriteOutside(numerous);
    this.runs += calls;
    if (isRepeated) this.repeated += calls;
    return isRepeated;
  }
}

/** Runs of protocol code that are repeated at the end of a search, for each memo. */
export const SAMPLE_SIZE: number = 1 << 10;

/**
 * An evenly spaced sample of a long sequence, in its order. When it is full, every other item is
 * dropped and the stride doubles.
 */
export class Sample<T> {
  readonly #capacity: number;
  #kept: T[] = [];
  #seen = 0;
  #stride = 1;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  /** Advances the sequence, and returns whether the item is to be kept: then call `keep`. */
  takesNext(): boolean {
    if (this.#seen % this.#stride === 0 && this.#kept.length === this.#capacity) {
      this.#kept = this.#kept.filter((_, at) => at % 2 === 0);
      this.#stride *= 2;
    }
    return this.#seen++ % this.#stride === 0;
  }

  keep(item: T): void {
    this.#kept.push(item);
  }

  get kept(): readonly T[] {
    return this.#kept;
  }
}

/** The first numerous calls are all repeated, and then each 16th. */
const ALL_REPEATED = 2 ** 15;
const REPEATED_EACH = 2 ** 4;

/**
 * Decides which calls of protocol code are repeated at once, to notice code that is not
 * deterministic, and counts them for the report.
 */
export class Repeats {
  runs = 0;
  repeated = 0;
  #numerous = 0;

  /**
   * @param isNumerous whether such calls can take most of the time of a search, as joint steps,
   * recorders and rules in rounds do. All others are repeated: that costs a few percent.
   */
  takesNext(isNumerous: boolean): boolean {
    const takes =
      !isNumerous || this.#numerous++ < ALL_REPEATED || this.#numerous % REPEATED_EACH === 0;
    this.runs++;
    if (takes) this.repeated++;
    return takes;
  }
}

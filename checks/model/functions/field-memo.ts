/**
 * Memoizes a pure function of two records, keyed only by the fields that it reads. A function that
 * reads two small fields is called a few times, however many states differ elsewhere.
 */
import { FieldClasses, FieldReads, type Records, trackingReads } from "./field-reads.ts";
import { PairMap } from "../../base/memory/pair-map.ts";

export class FieldMemo<T> {
  readonly #call: (left: number, right: number) => T;
  readonly #reads = [new FieldReads(), new FieldReads()] as const;
  readonly #left: FieldClasses;
  readonly #right: FieldClasses;
  readonly #indices = new PairMap();
  readonly #results: T[] = [];

  constructor(left: Records, right: Records, call: (left: object, right: object) => T) {
    const [leftReads, rightReads] = this.#reads;
    this.#left = new FieldClasses(left, leftReads);
    this.#right = new FieldClasses(right, rightReads);
    this.#call = (leftId, rightId) =>
      trackingReads(this.#reads, (watch) =>
        call(watch(left.value(leftId), leftReads), watch(right.value(rightId), rightReads)),
      );
  }

  /**
   * A counter that grows when the memoised function reads a field for the first time. Records are
   * grouped by the fields read so far, so the group numbers that `leftClass` has returned earlier
   * are then invalid.
   */
  get version(): number {
    return this.#reads[0].version + this.#reads[1].version;
  }

  result(left: number, right: number): T {
    const known = this.#indices.get(this.#left.classOf(left), this.#right.classOf(right));
    return known >= 0 ? this.#results[known]! : this.#compute(left, right);
  }

  /**
   * Returns the equivalence class of a record that is the memoised function's first argument.
   * Records are in one class if they agree on all fields that the function has read so far.
   */
  leftClass = (id: number): number => this.#left.classOf(id);
  rightClass = (id: number): number => this.#right.classOf(id);

  #compute(left: number, right: number): T {
    const result = this.#call(left, right);
    const index = this.#results.push(result) - 1;
    this.#indices.set(this.#left.classOf(left), this.#right.classOf(right), index);
    return result;
  }
}

/**
 * Caches the pairs of records for which a pure function returns null, as a rule does when it is not
 * enabled. The cache is a decision tree over the fields that the function reads: equal values so
 * far imply the same next read. So if a rule rejects after reading only `node.phase`, that one call
 * covers every node in that phase.
 */
import { type FieldNumbers, type Records, watchFields } from "./field-reads.ts";
import { PairMap } from "../../base/memory/pair-map.ts";

/** A function's read of a field of its left or right argument. */
interface Read {
  readonly isLeft: boolean;
  readonly numbers: FieldNumbers;
}

const WHOLE: FieldNumbers = (id) => id;

export class RejectionCache {
  readonly #left: Records;
  readonly #right: Records;
  /** The field that each node of the decision tree tests; null at a leaf. Node 0 is the root. */
  readonly #reads: (Read | null)[];
  /**
   * The edges of the decision tree, in which each node tests one field of the cached function's
   * arguments: (tree node, id of the field's value) -> child node.
   */
  readonly #children = new PairMap();

  /**
   * Creates a cache of the argument pairs, such as (state, event), for which a function returns
   * null. Several functions can share the cache, such as the rules for different event types.
   * @param kindOf given the id of the second argument, returns a number that identifies the
   * function.
   */
  constructor(left: Records, right: Records, kindOf: FieldNumbers) {
    this.#left = left;
    this.#right = right;
    this.#reads = [{ isLeft: false, numbers: kindOf }];
  }

  /** Whether the cached function is known to return null for the records with these ids. */
  has(left: number, right: number): boolean {
    for (let node = 0; node >= 0;) {
      const read = this.#reads[node] as Read | null;
      if (read === null) return true;
      node = this.#children.get(node, read.numbers(read.isLeft ? left : right));
    }
    return false;
  }

  /**
   * Calls the function on two records, and caches the result if it is null. Returns undefined if
   * the function throws, as `structuredClone` does on the proxies that track reads.
   */
  call<T>(left: number, right: number, call: (left: object, right: object) => T): T | undefined {
    const path = [this.#reads[0]!];
    let result: T;
    try {
      result = call(
        trackReads(this.#left, left, true, path),
        trackReads(this.#right, right, false, path),
      );
    } catch {
      return undefined;
    }
    if (result === null) this.#add(left, right, path);
    return result;
  }

  #add(left: number, right: number, path: readonly Read[]): void {
    const reads = this.#reads;
    for (let depth = 0, node = 0; depth < path.length; depth++) {
      const { isLeft, numbers } = path[depth]!;
      // A pure function that has read the same values so far must read the same field next. This
      // call differs from an earlier call, so the function is impure: do not cache its result.
      if (reads[node]?.numbers !== numbers) return;
      node = this.#children.intern(node, numbers(isLeft ? left : right), reads.length);
      if (node === reads.length) reads.push(path[depth + 1] ?? null);
    }
  }
}

/** Wraps a record in a Proxy that appends the first read of each field to `path`. */
const trackReads = (records: Records, id: number, isLeft: boolean, path: Read[]): object => {
  const seen: (string | null)[] = [];
  const note = (name: string | null): void => {
    if (seen.includes(name) || seen.includes(null)) return;
    seen.push(name);
    path.push({ isLeft, numbers: name === null ? WHOLE : records.field(name) });
  };
  return watchFields(records.value(id), { note, noteWhole: () => note(null) });
};

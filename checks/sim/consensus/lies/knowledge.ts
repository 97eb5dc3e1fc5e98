/** What the Byzantine nodes of a run have seen: the fields of the messages that they send and receive. */
import { isDeepStrictEqual } from "node:util";
import { isInteger } from "./changes.ts";
import { binaryLengthOf, visitFields } from "./message-parts.ts";

/** A search for other values of a field looks at this many of its latest occurrences. */
const MAX_AGE = 200;

export class LiarKnowledge {
  /** The messages that are not indexed yet. Indexing waits for a lie, or for the end of the run. */
  readonly #unread: unknown[] = [];
  /** The values of the fields with each name, the latest last. */
  readonly #values = new Map<string, unknown[]>();
  /** The names of the fields in the branches with each name. */
  readonly #children = new Map<string, Set<string>>();
  /** The lengths of the binary values of the fields with each name. */
  readonly #binaryLengths = new Map<string, Set<number>>();
  #hasSeenInteger = false;

  learn(message: unknown): void {
    this.#unread.push(message);
  }

  /** Whether any message so far shows an integer, as the number of a view or of a block would be. */
  get hasSeenInteger(): boolean {
    this.#read();
    return this.#hasSeenInteger;
  }

  /**
   * Whether a field holds encoded data that no lie sees into, as the payload of an envelope does. A
   * hash or a key is binary too, but always has one length.
   */
  get hasSeenEncodedField(): boolean {
    this.#read();
    return this.#binaryLengths.values().some(({ size }) => size > 1);
  }

  /** The fields that a record with this name has had. Protobuf's JSON omits those that are 0. */
  childrenOf(name: string): ReadonlySet<string> {
    this.#read();
    return this.#children.get(name) ?? new Set();
  }

  /** Up to `count` distinct values that the fields with a name have had, the latest first. */
  valuesOf(name: string, except: unknown, count: number): readonly unknown[] {
    this.#read();
    const found = [except];
    for (const value of this.#values.get(name)?.slice(-MAX_AGE).toReversed() ?? []) {
      if (!found.some((other) => isDeepStrictEqual(other, value))) found.push(value);
      if (found.length > count) break;
    }
    return found.slice(1);
  }

  #read(): void {
    for (const message of this.#unread.splice(0))
      visitFields(message, (name, value, _, parent) => {
        const values = this.#values.getOrInsertComputed(name, () => []);
        if (values.at(-1) !== value) values.push(value);
        this.#children.getOrInsertComputed(parent, () => new Set()).add(name);
        this.#hasSeenInteger ||= isInteger(value);
        const length = binaryLengthOf(value);
        if (length !== null)
          this.#binaryLengths.getOrInsertComputed(name, () => new Set()).add(length);
      });
  }
}

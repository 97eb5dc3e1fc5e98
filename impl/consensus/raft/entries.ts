/** Consecutive log entries in memory, with the length of any range of them in constant time. */
import { NONE } from "../../core.ts";
import { type Entry, type Position, START } from "./values.ts";

/**
 * The length that an entry counts besides its command, so that limits also bound many short ones.
 */
const ENTRY_LENGTH = 64;

export class Entries {
  /** The position before the first entry. */
  #base = START;
  #entries: Entry[] = [];
  /** The prefix sums of the entries' lengths: one for the base, then one for each entry. */
  #sums = [0];

  get base(): Position {
    return this.#base;
  }

  get all(): readonly Entry[] {
    return this.#entries;
  }

  get lastIndex(): number {
    return this.#base.index + this.#entries.length;
  }

  /** Returns the term of an entry; undefined if the index is past the end or before the base. */
  termAt(index: number): number | undefined {
    const at = index - this.#base.index;
    return at > 0 ? this.#entries[at - 1]?.term : at === 0 ? this.#base.term : undefined;
  }

  /** Returns the length of the entries that follow `after`, up to and including `last`. */
  lengthOf(after: number, last: number): number {
    return this.#sumAt(last) - this.#sumAt(after);
  }

  /** Returns the entries that follow `after`, up to and including `last`. */
  slice(after: number, last: number): readonly Entry[] {
    const { index } = this.#base;
    return last > after ? this.#entries.slice(after - index, last - index) : NONE;
  }

  /** Returns the entries for one message or record, up to a length that the first may exceed. */
  batchAfter(after: number, lengthMax: number): readonly Entry[] {
    let last = Math.min(after + 1, this.lastIndex);
    while (last < this.lastIndex && this.lengthOf(after, last + 1) <= lengthMax) last++;
    return this.slice(after, last);
  }

  /** Returns the lowest index after which the entries up to `last` have at most this length. */
  tailOf(last: number, lengthMax: number): number {
    let after = last;
    while (after > this.#base.index && this.lengthOf(after - 1, last) <= lengthMax) after--;
    return after;
  }

  replaceAfter(after: number, entries: readonly Entry[]): void {
    if (after !== this.lastIndex) {
      this.#entries.length = after - this.#base.index;
      this.#sums.length = this.#entries.length + 1;
    }

    for (const entry of entries) {
      const length = ENTRY_LENGTH + (entry.kind === "command" ? entry.command.length : 0);
      this.#entries.push(entry);
      this.#sums.push(this.#sums.at(-1)! + length);
    }
  }

  /** Drops the entries up to and including `index`. */
  dropUpTo(index: number): void {
    const count = index - this.#base.index;
    this.#base = { index, term: this.termAt(index)! };
    this.#entries = this.#entries.slice(count);
    this.#sums = this.#sums.slice(count);
  }

  /** Drops all entries, and continues after this position. */
  reset({ index, term }: Position): void {
    this.#base = { index, term };
    this.#entries = [];
    this.#sums = [0];
  }

  #sumAt(index: number): number {
    return this.#sums[Math.max(0, index - this.#base.index)]!;
  }
}

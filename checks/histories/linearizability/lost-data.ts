/**
 * Finds plain data loss in one sweep over a register's events: a read of a value that was certainly
 * overwritten, and that no write can have restored. A search would first try every subset of the
 * pending writes.
 */
import { getOrCreate } from "../../base/collections.ts";
import type { Json } from "../../results/trace.ts";
import { byInvocation, type Operation } from "./history.ts";
import { isReadOnly } from "./validate.ts";
import { mapKey, isRelative, valueSeenBy, writtenBy } from "./values.ts";

/** What the operations invoked so far say of one value. */
interface Value {
  readonly type: string;
  /** The latest time at which it can have been written. */
  written: number;
  /** How many operations can have written it; the initial state counts as one. */
  writers: number;
  /** The read that proves when its only write took effect, if that write responds later or never. */
  dated: Operation | null;
  /** The latest completed compare-and-set that did not find it. */
  missed: Open | null;
}

/** An operation, and what was known when it was invoked. */
interface Open {
  readonly operation: Operation;
  readonly start: number;
  readonly end: number;
  /** The value that it read, if any. */
  readonly found: Value | null;
  /** The latest operation before it that shows another value than `found`. */
  readonly overwrite: Open | null;
  /** The value that the register held at some time during it; null for a refused compare-and-set. */
  readonly left: Value | null;
}

/**
 * Returns operations that have no linearization together with any others of the history, the stale
 * read last; or null, which proves nothing.
 * @param part the operations on a register, or on one key of a store.
 */
export const findLostData = (
  part: readonly Operation[],
  initial: Json,
): readonly Operation[] | null => {
  const sweep = new Sweep(initial);
  const invoked = byInvocation(part);
  const opened: Open[] = [];
  const completed: number[] = [];
  for (let at = 0; at < invoked.length; at++) if (invoked[at]!.end !== null) completed.push(at);
  completed.sort((one, other) => invoked[one]!.end! - invoked[other]!.end!);
  for (const at of completed) {
    while (opened.length < invoked.length && invoked[opened.length]!.start <= invoked[at]!.end!)
      opened.push(sweep.invoke(invoked[opened.length]!));
    const conflict = sweep.complete(opened[at]!);
    if (conflict !== null) return conflict;
  }
  return null;
};

class Sweep {
  readonly #values = new Map<unknown, Value>();
  /** Stand for whatever appends and increments compute: they may restore any value of that type. */
  readonly #computed = { string: unwritten("string"), number: unwritten("number") };
  /** The completed operation invoked last, and the last one that left another value. */
  #latest: Open | null = null;
  #runnerUp: Open | null = null;

  constructor(initial: Json) {
    this.#valueOf(initial).writers = 1;
  }

  invoke(operation: Operation): Open {
    const { call, start } = operation;
    const end = operation.end ?? Infinity;
    const observed = valueSeenBy(operation);
    const found = observed === undefined ? null : this.#valueOf(observed);
    const other = this.#latest?.left === found ? this.#runnerUp : this.#latest;
    const overwrite = found && later(other, found.missed);
    if (isReadOnly(operation)) return { operation, start, end, found, overwrite, left: found };
    const left = isRelative(operation)
      ? this.#computed[call.do === "append" ? "string" : "number"]
      : this.#valueOf(writtenBy(operation)!);
    left.written = Math.max(left.written, end);
    left.writers++;
    return { operation, start, end, found, overwrite, left };
  }

  complete(done: Open): readonly Operation[] | null {
    const latest = this.#latest;
    if (done.left === null) {
      const value = this.#valueOf(done.operation.call["from"]!);
      value.missed = later(value.missed, done);
    } else {
      this.#latest = later(latest, done);
      if (latest?.left !== done.left)
        this.#runnerUp = this.#latest === done ? latest : later(this.#runnerUp, done);
    }
    return done.found && this.#conflictOf(done, done.found);
  }

  #conflictOf({ operation, end, overwrite }: Open, value: Value): readonly Operation[] | null {
    const computed =
      value.type === "string" || value.type === "number" ? this.#computed[value.type] : NEVER;
    const writers = value.writers + computed.writers;
    if (writers === 0) return [operation];
    if (overwrite !== null && overwrite.start > Math.max(value.written, computed.written))
      return [value.dated ?? [], overwrite.operation, operation].flat();
    if (writers === 1 && end < value.written) {
      value.written = end;
      value.dated = operation;
    }
    return null;
  }

  #valueOf(json: Json): Value {
    return getOrCreate(this.#values, mapKey(json), () => unwritten(typeof json));
  }
}

const unwritten = (type: string): Value => ({
  type,
  written: -Infinity,
  writers: 0,
  dated: null,
  missed: null,
});

const NEVER = unwritten("other");

const later = (one: Open | null, other: Open | null): Open | null =>
  one === null || (other !== null && other.start > one.start) ? other : one;

/**
 * Finds plain data loss in one sweep over a register's events: a read of a value that was certainly
 * overwritten, and that no write can have restored. A search would first try every subset of the
 * pending writes.
 */
import type { Json } from "../../results/trace.ts";
import { byInvocation, type Operation } from "./history.ts";
import { isReadOnly } from "./validate.ts";
import { identityOf, isRelative, observedBy, writtenBy } from "./values.ts";

/** What the operations invoked so far say of one value. */
interface Value {
  /** The latest time at which it can have been written. */
  written: number;
  /** How many operations can have written it; the initial state counts as one. */
  writers: number;
  /** The read that proves when its only write took effect, if that write responds later or never. */
  dated: Operation | null;
  /** The latest completed compare-and-set that did not find it. */
  missed: Operation | null;
}

/** A completed operation, and the value that the register held at some time during it. */
interface Witness {
  readonly operation: Operation;
  readonly value: Value | null;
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
  const completed = invoked.filter(({ end }) => end !== null).sort((a, b) => a.end! - b.end!);
  let next = 0;
  for (const operation of completed) {
    while (next < invoked.length && invoked[next]!.start <= operation.end!)
      sweep.invoke(invoked[next++]!);
    const conflict = sweep.complete(operation);
    if (conflict !== null) return conflict;
  }
  return null;
};

class Sweep {
  readonly #values = new Map<unknown, Value>();
  /** By type of value, the latest time at which an append or an increment can have produced one. */
  readonly #computed = new Map<string, number>();
  /** The witness invoked last, and the one invoked last among those of other values. */
  #latest: Witness | null = null;
  #runnerUp: Witness | null = null;
  /** For each read in progress, the latest operation before it that found or left another value. */
  readonly #overwrites = new Map<Operation, Operation | null>();

  constructor(initial: Json) {
    this.#valueOf(initial).writers = 1;
  }

  invoke(operation: Operation): void {
    const { call, end } = operation;
    const observed = end === null ? undefined : observedBy(operation);
    if (observed !== undefined) {
      const value = this.#valueOf(observed);
      const other = this.#latest?.value === value ? this.#runnerUp : this.#latest;
      this.#overwrites.set(operation, later(other?.operation ?? null, value.missed));
    }
    if (isRelative(operation)) {
      const type = call.do === "append" ? "string" : "number";
      this.#computed.set(type, Math.max(end ?? Infinity, this.#computed.get(type) ?? -Infinity));
    } else if (!isReadOnly(operation)) {
      const value = this.#valueOf(writtenBy(operation)!);
      value.written = Math.max(value.written, end ?? Infinity);
      value.writers++;
    }
  }

  complete(operation: Operation): readonly Operation[] | null {
    const observed = observedBy(operation);
    const conflict = observed === undefined ? null : this.#conflictOf(operation, observed);
    if (isRelative(operation)) this.#witness(operation, null);
    else if (!isReadOnly(operation)) this.#witness(operation, this.#valueOf(writtenBy(operation)!));
    else if (observed !== undefined) this.#witness(operation, this.#valueOf(observed));
    else {
      const value = this.#valueOf(operation.call["from"]!);
      value.missed = later(value.missed, operation);
    }
    return conflict;
  }

  #conflictOf(read: Operation, observed: Json): readonly Operation[] | null {
    const value = this.#valueOf(observed);
    const computed = this.#computed.get(typeof observed);
    const overwrite = this.#overwrites.get(read)!;
    this.#overwrites.delete(read);
    if (value.writers === 0 && computed === undefined) return [read];
    if (overwrite !== null && overwrite.start > Math.max(value.written, computed ?? -Infinity))
      return [...(value.dated === null ? [] : [value.dated]), overwrite, read];
    if (value.writers === 1 && computed === undefined && read.end! < value.written) {
      value.written = read.end!;
      value.dated = read;
    }
    return null;
  }

  #witness(operation: Operation, value: Value | null): void {
    const latest = this.#latest;
    if (latest === null || operation.start > latest.operation.start) {
      if (latest?.value !== value) this.#runnerUp = latest;
      this.#latest = { operation, value };
    } else if (
      latest.value !== value &&
      later(this.#runnerUp?.operation ?? null, operation) === operation
    )
      this.#runnerUp = { operation, value };
  }

  #valueOf(json: Json): Value {
    const identity = identityOf(json);
    let value = this.#values.get(identity);
    if (value === undefined) {
      value = { written: -Infinity, writers: 0, dated: null, missed: null };
      this.#values.set(identity, value);
    }
    return value;
  }
}

const later = (one: Operation | null, other: Operation | null): Operation | null =>
  one === null || (other !== null && other.start > one.start) ? other : one;

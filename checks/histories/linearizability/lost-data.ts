/**
 * Finds simple data loss in one sweep over a register's events: a read of a value that was
 * certainly overwritten, and that no write can have restored. For example, `write 1`, `write 2` and
 * a read of 1, each starting after the previous one ended. The general search would try every
 * subset of the pending writes before reporting this.
 */
import type { Json } from "../../results/trace.ts";
import { byInvocation, type Operation } from "./history.ts";
import { isReadOnly } from "./validate.ts";
import { mapKey, isRelative, valueSeenBy, writtenBy } from "./values.ts";

/**
 * What the operations processed so far reveal about when the register held one particular value.
 */
interface ValueFacts {
  readonly type: string;
  /** The latest time at which a write of this value can have taken effect. */
  written: number;
  /** How many operations can have written this value. The initial state counts as one writer. */
  writers: number;
  /**
   * A read that returned this value while the value's only write was still in progress; null if
   * there is none. It proves that the write had taken effect by the end of the read.
   */
  dated: Operation | null;
  /**
   * The latest completed compare-and-set that expected this value and was refused. It proves that
   * the register held a different value at that point.
   */
  missed: SweptOperation | null;
}

/**
 * An operation on a register, with what the earlier events of the history reveal about the values
 * that it reads and writes.
 */
interface SweptOperation {
  readonly operation: Operation;
  readonly start: number;
  readonly end: number;
  /** The value that the operation observed in the register; null if it observed none. */
  readonly found: ValueFacts | null;
  /**
   * The latest preceding operation that proves the register held something other than the value
   * that this operation read.
   */
  readonly overwrite: SweptOperation | null;
  /**
   * The register's value just after the operation took effect; null for a refused compare-and-set.
   */
  readonly left: ValueFacts | null;
}

/**
 * Looks for a read of a lost value. Returns the operations that prove the loss, with that read
 * last. A result of null does not prove that the history is linearizable.
 * @param part the operations on a register, or on one key of a store.
 */
export const findLostData = (
  part: readonly Operation[],
  initial: Json,
): readonly Operation[] | null => {
  const sweep = new Sweep(initial);
  const invoked = byInvocation(part);
  const swept: SweptOperation[] = [];
  const completed: number[] = [];
  for (let at = 0; at < invoked.length; at++) if (invoked[at]!.end !== null) completed.push(at);
  completed.sort((first, second) => invoked[first]!.end! - invoked[second]!.end!);

  for (const at of completed) {
    while (swept.length < invoked.length && invoked[swept.length]!.start <= invoked[at]!.end!)
      swept.push(sweep.invoke(invoked[swept.length]!));
    const conflict = sweep.complete(swept[at]!);
    if (conflict !== null) return conflict;
  }
  return null;
};

class Sweep {
  readonly #values = new Map<unknown, ValueFacts>();
  /**
   * Stand-ins for the values that appends and increments write, since this check does not compute
   * them. To avoid false alarms, it assumes that an append may have written any string, and an
   * increment any number.
   */
  readonly #computed = { string: unwritten("string"), number: unwritten("number") };
  /** Among the completed operations that reveal the register's value, the one invoked last. */
  #latest: SweptOperation | null = null;
  /**
   * Among the completed operations that left a different value in the register than `#latest` did,
   * the operation invoked last. Suppose that `#latest` is a read of 1, and another read of 1
   * begins. Only an operation with a different value, such as `write 2`, can prove that 1 was
   * overwritten.
   */
  #runnerUp: SweptOperation | null = null;

  constructor(initial: Json) {
    this.#valueOf(initial).writers = 1;
  }

  invoke(operation: Operation): SweptOperation {
    const { call, start } = operation;
    const end = operation.end ?? Infinity;
    const observed = valueSeenBy(operation);
    const found = observed === undefined ? null : this.#valueOf(observed);
    const other = this.#latest?.left === found ? this.#runnerUp : this.#latest;
    const overwrite = found && invokedLater(other, found.missed);
    if (isReadOnly(operation)) return { operation, start, end, found, overwrite, left: found };

    const left = isRelative(operation)
      ? this.#computed[call.do === "append" ? "string" : "number"]
      : this.#valueOf(writtenBy(operation)!);
    left.written = Math.max(left.written, end);
    left.writers++;
    return { operation, start, end, found, overwrite, left };
  }

  complete(done: SweptOperation): readonly Operation[] | null {
    const latest = this.#latest;
    if (done.left === null) {
      const value = this.#valueOf(done.operation.call["from"]!);
      value.missed = invokedLater(value.missed, done);
    } else {
      this.#latest = invokedLater(latest, done);
      if (latest?.left !== done.left)
        this.#runnerUp = this.#latest === done ? latest : invokedLater(this.#runnerUp, done);
    }
    return done.found && this.#checkRead(done, done.found);
  }

  #checkRead(
    { operation, end, overwrite }: SweptOperation,
    value: ValueFacts,
  ): readonly Operation[] | null {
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

  #valueOf(json: Json): ValueFacts {
    return this.#values.getOrInsertComputed(mapKey(json), () => unwritten(typeof json));
  }
}

const unwritten = (type: string): ValueFacts => ({
  type,
  written: -Infinity,
  writers: 0,
  dated: null,
  missed: null,
});

const NEVER = unwritten("other");

const invokedLater = (
  first: SweptOperation | null,
  second: SweptOperation | null,
): SweptOperation | null =>
  first === null || (second !== null && second.start > first.start) ? second : first;

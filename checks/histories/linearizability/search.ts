/**
 * Depth-first search for a linearization. After Wing and Gong, "Testing and Verifying Concurrent
 * Objects" (1993), with the memoization of Lowe, "Testing for Linearizability" (2017). A
 * configuration is the set of linearized operations plus the object's state.
 */
import { grown } from "../../base/memory/byte-table.ts";
import type { Search } from "./decide.ts";
import type { Course } from "./course.ts";
import { IMPOSSIBLE, type Machine } from "./machine.ts";
import { Seen } from "./seen.ts";

/** Sentinel: every completed operation has been linearized. */
const DONE = -1;
/** The maximum length of a 32-bit varint, in bytes. */
const VARINT = 5;

export class OrderSearch implements Search {
  readonly #course: Course;
  readonly #machine: Machine;
  readonly #seen: Seen;
  /**
   * The DFS stack of configurations. Each holds the position in each chain of operations, the
   * number linearized from each group of pending operations, the object's state, and the previous
   * state if the last step linearized a pending operation.
   */
  #stack: Int32Array;
  #size = 0;
  /** The configuration being expanded, in the same layout as an entry of the DFS stack. */
  readonly #row: Int32Array;
  readonly #used: Int32Array;
  readonly #state: number;
  readonly #before: number;
  readonly #key: Uint8Array;
  #reached = 0;
  #steps = 0;

  constructor(course: Course, machine: Machine) {
    const { lanes, open } = course;
    this.#course = course;
    this.#machine = machine;
    this.#seen = new Seen(open.length);
    this.#state = lanes.length + open.length;
    this.#before = this.#state + 1;
    this.#row = new Int32Array(this.#state + 2);
    this.#row[this.#before] = IMPOSSIBLE;
    this.#used = this.#row.subarray(lanes.length, this.#state);
    this.#key = new Uint8Array(VARINT * (lanes.length + 2));
    this.#stack = new Int32Array(64 * this.#row.length);
    this.#push(this.#row);
  }

  get bytes(): number {
    return this.#seen.bytes + this.#stack.byteLength + this.#machine.bytes;
  }

  get steps(): number {
    return this.#steps;
  }

  get reached(): number {
    return this.#reached;
  }

  goOn(steps: number): boolean | null {
    const last = this.#steps + steps;
    for (; this.#steps < last && this.#size > 0; this.#steps++) if (this.#isOrdered()) return true;
    return this.#size === 0 ? false : null;
  }

  /** Pops and expands one configuration. Returns true if it is a complete linearization. */
  #isOrdered(): boolean {
    const { length } = this.#row;
    this.#size--;
    this.#row.set(this.#stack.subarray(this.#size * length, (this.#size + 1) * length));
    const deadline = this.#settle();
    if (deadline === DONE) return true;
    if (this.#seen.skips(this.#keyOf(deadline), this.#used)) return false;
    const { ends } = this.#course;
    this.#reached = Math.max(this.#reached, ends[deadline]!);
    this.#pushOpen(ends[deadline]!);
    this.#pushSkipped(ends[deadline]!);
    this.#pushAnswered(deadline);
    return false;
  }

  /**
   * Eagerly linearizes every enabled read-only operation, since delaying one never helps. Returns
   * the deadline: the remaining operation that completes first.
   */
  #settle(): number {
    const { lanes, starts, ends, observes } = this.#course;
    const row = this.#row;
    for (;;) {
      let deadline = DONE;
      for (let lane = 0; lane < lanes.length; lane++) {
        const next = lanes[lane]![row[lane]!];
        if (next !== undefined && (deadline === DONE || ends[next]! < ends[deadline]!))
          deadline = next;
      }
      if (deadline === DONE) return DONE;
      let isSettled = true;
      for (let lane = 0; lane < lanes.length; lane++) {
        const next = lanes[lane]![row[lane]!];
        if (next === undefined || !observes[next] || starts[next]! > ends[deadline]!) continue;
        if (this.#machine.next(row[this.#state]!, next) !== row[this.#state]) continue;
        row[lane]!++;
        isSettled = false;
      }
      if (isSettled) return deadline;
      row[this.#before] = IMPOSSIBLE;
    }
  }

  /**
   * The cache key of the current configuration, excluding pending operations. At the next
   * completion each chain has at most one operation in progress, so one bit per chain suffices.
   * Without real time, the key holds every chain's position.
   */
  #keyOf(deadline: number): Uint8Array {
    const { lanes, ends } = this.#course;
    let length = this.#write(0, this.#row[this.#state]!);
    if (ends[deadline] === Infinity) {
      for (let lane = 0; lane < lanes.length; lane++)
        length = this.#write(length, this.#row[lane]!);
      return this.#key.subarray(0, length);
    }
    length = this.#write(length, deadline);
    for (let lane = 0; lane < lanes.length; lane++) {
      if (lane % 8 === 0) this.#key[length++] = 0;
      const last = lanes[lane]![this.#row[lane]! - 1];
      if (last !== undefined && ends[last]! >= ends[deadline]!)
        this.#key[length - 1]! |= 1 << (lane % 8);
    }
    return this.#key.subarray(0, length);
  }

  /** Appends a varint (seven bits per byte) to the cache key, and returns the next offset. */
  #write(at: number, value: number): number {
    let [position, rest] = [at, value];
    for (; rest > 127; rest >>>= 7) this.#key[position++] = (rest & 127) | 128;
    this.#key[position++] = rest;
    return position;
  }

  #pushOpen(end: number): void {
    const { open, starts, lanes } = this.#course;
    const row = this.#row;
    const state = row[this.#state]!;
    for (let kind = 0; kind < open.length; kind++) {
      const first = open[kind]![this.#used[kind]!];
      if (first === undefined || starts[first.operation]! > end) continue;
      if (lanes.length > 0 && row[first.lane]! < first.place) continue;
      const next = this.#nextOf(first.operation);
      if (next !== state) this.#pushStep(lanes.length + kind, next, state);
    }
  }

  /** Pushes successors that omit an optional operation, but only once it blocks others. */
  #pushSkipped(end: number): void {
    const { lanes, ends, optional } = this.#course;
    for (let lane = 0; lane < lanes.length; lane++) {
      const next = lanes[lane]![this.#row[lane]!];
      if (next !== undefined && optional[next] && ends[next] === end)
        this.#pushStep(lane, this.#row[this.#state]!, IMPOSSIBLE);
    }
  }

  /**
   * Pushes a successor per enabled completed operation; the earliest to complete is tried first.
   */
  #pushAnswered(deadline: number): void {
    const { lanes, starts, ends } = this.#course;
    let urgent = 0;
    for (let lane = 0; lane < lanes.length; lane++) {
      const next = lanes[lane]![this.#row[lane]!];
      if (next === deadline) urgent = lane;
      else if (next !== undefined && starts[next]! <= ends[deadline]!)
        this.#pushStep(lane, this.#nextOf(next), IMPOSSIBLE);
    }
    this.#pushStep(urgent, this.#nextOf(deadline), IMPOSSIBLE);
  }

  /**
   * The object's state after an operation. Prunes (`IMPOSSIBLE`) if the last step linearized a
   * pending operation and the same state is reachable without it.
   */
  #nextOf(operation: number): number {
    const next = this.#machine.next(this.#row[this.#state]!, operation);
    const before = this.#row[this.#before]!;
    const isVain = before !== IMPOSSIBLE && this.#machine.next(before, operation) === next;
    return isVain ? IMPOSSIBLE : next;
  }

  /** Pushes a copy of the current configuration, with the counter at `column` incremented. */
  #pushStep(column: number, state: number, before: number): void {
    if (state === IMPOSSIBLE) return;
    this.#push(this.#row);
    const row = (this.#size - 1) * this.#row.length;
    this.#stack[row + column]!++;
    this.#stack[row + this.#state] = state;
    this.#stack[row + this.#before] = before;
  }

  #push(row: Int32Array): void {
    const start = this.#size * row.length;
    if (start + row.length > this.#stack.length)
      this.#stack = grown(this.#stack, start + row.length);
    this.#stack.set(row, start);
    this.#size++;
  }
}

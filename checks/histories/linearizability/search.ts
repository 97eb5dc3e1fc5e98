/**
 * Looks for an order of a history that its object allows. After Wing and Gong, "Testing and
 * Verifying Concurrent Objects" (1993), with the memory of Lowe, "Testing for Linearizability"
 * (2017): what follows depends only on what has taken effect and on the state.
 */
import { grown } from "../../base/memory/byte-table.ts";
import type { Search } from "./decide.ts";
import type { Course } from "./course.ts";
import { IMPOSSIBLE, type Machine } from "./machine.ts";
import { Seen } from "./seen.ts";

/** All operations with an answer have taken effect. */
const DONE = -1;
/** The most bytes of a number in a key. */
const VARINT = 5;

export class OrderSearch implements Search {
  readonly #course: Course;
  readonly #machine: Machine;
  readonly #seen: Seen;
  /**
   * Places to go on from, a row for each: the place in each lane, how many of each kind of open
   * operations were used, the state, and the state before the last step if that was an open one.
   */
  #stack: Int32Array;
  #size = 0;
  /** The place in hand: a row as above. */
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

  /** Goes on from the last place of the stack. Returns whether all has taken effect. */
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
   * Lets all take effect that only observe, and may do so here: no later moment is better for them.
   * Returns the operation that ends first of those that are left.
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
   * Identifies the place in hand, but for the open operations. Of the operations in a lane at
   * most one is under way at the deadline: whether it has taken effect tells its place. Without
   * real time it takes all places.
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

  /** Writes a number, seven bits a byte. Returns the position after it. */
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

  /** Leaves out an optional operation, but only once it holds up others. */
  #pushSkipped(end: number): void {
    const { lanes, ends, optional } = this.#course;
    for (let lane = 0; lane < lanes.length; lane++) {
      const next = lanes[lane]![this.#row[lane]!];
      if (next !== undefined && optional[next] && ends[next] === end)
        this.#pushStep(lane, this.#row[this.#state]!, IMPOSSIBLE);
    }
  }

  /** The most urgent one comes last, and so is tried first. */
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
   * The next state; `IMPOSSIBLE` also if the same could be reached without the open operation that
   * was the last step.
   */
  #nextOf(operation: number): number {
    const next = this.#machine.next(this.#row[this.#state]!, operation);
    const before = this.#row[this.#before]!;
    const isVain = before !== IMPOSSIBLE && this.#machine.next(before, operation) === next;
    return isVain ? IMPOSSIBLE : next;
  }

  /** @param column the place or the count that goes up. */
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

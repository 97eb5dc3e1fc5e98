/**
 * The slow path of successor generation: computes transitions that are not memoised yet, and
 * applies an action's effects outside the acting node: on shared state such as fault budgets, the
 * history variable and other inboxes.
 */
import { FORBIDDEN } from "../memos/environment.ts";
import type { Batch } from "../store/batch.ts";
import type { Columns } from "../states/columns.ts";
import type { JointEffect } from "../memos/joint-memo.ts";
import type { RowCounts } from "./row-counts.ts";
import type { Store } from "../store/store.ts";
import type { Tables } from "../states/tables.ts";
import { NO_TABLE } from "../memos/send-memo.ts";
import {
  entryLength,
  GATE,
  GATE_COUNTER,
  GATED,
  JOINT,
  RECORDED,
  SENDS_SHIFT,
} from "../store/entries.ts";
import { subjectOf } from "../../semantics/actions.ts";
import { NONE } from "../../semantics/network/events.ts";

/** Sentinel returned instead of an id that does not fit its bit field in the packed state. */
export const OVERFLOW = -1;

/**
 * The result of applying an action: done, disabled by its guard, or an id outgrew its bit field.
 */
export const Change = { done: 0, forbidden: 1, overflow: 2 } as const;
export type Change = (typeof Change)[keyof typeof Change];

/** The most transition lists that are derived between two polls of the limits. */
const LISTS_APART = 64;

interface WalkerParts {
  readonly store: Store;
  readonly batch: Batch;
  readonly counts: RowCounts;
}

export class RowStepper {
  readonly #tables: Tables;
  readonly #columns: Columns;
  readonly #store: Store;
  readonly #batch: Batch;
  /**
   * Whether an id has outgrown its bit field in the packed states since they were last repacked.
   */
  hasOverflowed = false;
  readonly #counts: RowCounts;
  /** Cache of the nodes' local states in the state `#unpacked`, for multi-node atomic steps. */
  readonly #locals: Int32Array;
  #unpacked = -1;
  /** Whether the expansion of the latest state was aborted half-way. */
  hasAbandonedRow = false;
  /** The number of rule calls before the latest poll of the limits, and of lists derived since. */
  #runsAtPoll = 0;
  #listsSincePoll = 0;

  constructor(tables: Tables, columns: Columns, { store, batch, counts }: WalkerParts) {
    this.#tables = tables;
    this.#columns = columns;
    this.#store = store;
    this.#batch = batch;
    this.#counts = counts;
    this.#locals = new Int32Array(tables.cells.length);
  }

  /** Returns the offset of a memoised list of transitions, computed on a miss, or `OVERFLOW`. */
  list(place: number, number: number, row: number): number {
    const { lists } = this.#tables;
    const at = this.#derived(place, row, () => lists.list(place, number, row));
    this.#counts.reserve();
    return this.#overflows(lists.columnOf(place)) ? OVERFLOW : at;
  }

  /**
   * Whether to poll the limits after a list was derived. Polling takes longer than deriving a list
   * from memoised steps, but rules may be slow.
   */
  isPollDue(): boolean {
    const { runs } = this.#tables.steps.repeats;
    if (runs === this.#runsAtPoll && ++this.#listsSincePoll < LISTS_APART) return false;
    this.#runsAtPoll = runs;
    this.#listsSincePoll = 0;
    return true;
  }

  /** Returns the id of the list of messages that traitors can forge for a node in a state. */
  forgeryListNumber(place: number, row: number): number {
    const { lists } = this.#tables;
    const node = lists.columnOf(place);
    const cell = this.#store.read(row, node);
    const environmentId = this.#store.read(row, this.#columns.environment);
    const number = this.#derived(place, row, () =>
      lists.forgeryListNumber(node, cell, environmentId),
    );
    lists.pool.reserve(place, number + 1);
    return number;
  }

  /**
   * Computes transitions on a memo miss. On an error such as `Interrupted`, rolls back the counts
   * of the state being expanded.
   */
  #derived(place: number, row: number, derive: () => number): number {
    try {
      return derive();
    } catch (error) {
      this.abandon(row, place);
      this.retract(row);
      throw error;
    }
  }

  /**
   * Completes the successor state at offset `to` of the batch, in which only the acting node has
   * changed so far: applies the guarded update of shared state, the history update and the sends.
   */
  follow(pool: Int32Array, entry: number, to: number, row: number): Change {
    // phase: successors
    const flags = pool[entry]!;
    if ((flags & (GATED | RECORDED)) !== 0) {
      const change = this.#pass(pool, entry, to, row);
      if (change !== Change.done) return change;
    }
    const { items } = this.#batch;
    const { direct } = this.#tables.sending;
    const { word, shift, mask } = this.#store.layout;
    const end = entry + entryLength(flags);
    for (let at = end - 2 * (flags >>> SENDS_SHIFT); at < end; at += 2) {
      const receiver = pool[at]!;
      const envelope = pool[at + 1]!;
      const place = to + word[receiver]!;
      const before = (items[place]! >>> shift[receiver]!) & mask[receiver]!;
      const table = envelope < direct.length ? direct[envelope]! : NO_TABLE;
      let after = before < table.length ? table[before]! : -1;
      if (after < 0) after = this.#send(receiver, envelope, before);
      if (after === OVERFLOW) return Change.overflow;
      items[place] = items[place]! + ((after - before) << shift[receiver]!);
    }
    return Change.done;
  }

  /** Returns the id of the receiver's state and inbox after a send, or `OVERFLOW`. */
  #send(receiver: number, envelope: number, cell: number): number {
    // phase: other
    const after = this.#tables.sending.send(envelope, cell);
    return this.#overflows(receiver) ? OVERFLOW : after;
  }

  /** Evaluates an action's guard, applies any multi-node step, and updates the history variable. */
  #pass(pool: Int32Array, entry: number, to: number, row: number): Change {
    const { environment, history, steps } = this.#tables;
    const flags = pool[entry]!;
    const step = pool[entry + 2]!;
    if ((flags & GATED) !== 0) {
      const column = this.#columns.environment;
      const now = this.#read(to, column);
      const gate = pool[entry + GATE]!;
      let effect: JointEffect | null = null;
      if ((flags & JOINT) !== 0) {
        // A multi-node atomic step consumes its budget only if all its nodes can take the step.
        effect = this.#tables.joint.take(subjectOf(pool[entry + 3]!), this.#localsOf(row));
        if (effect === null) return Change.forbidden;
      }
      const next = environment.pass(now, gate);
      if (next === FORBIDDEN) return Change.forbidden;
      if (!this.#move(to, column, next - now)) return Change.overflow;
      if (effect !== null) return this.#applyJoint(effect, pool, entry, to, row);
      this.#countPass(pool, entry);
      if (step !== NONE) steps.coverage.fires(steps.rule(step), row);
    }
    if ((flags & RECORDED) === 0) return Change.done;
    const column = this.#columns.history;
    const now = this.#read(to, column);
    const next = history.after(now, step);
    return this.#move(to, column, next - now) ? Change.done : Change.overflow;
  }

  #countPass(pool: Int32Array, entry: number): void {
    this.#batch.generated++;
    this.#counts.pass(pool[entry + GATE_COUNTER]!);
  }

  /** Applies a joint (multi-node atomic) step to its nodes and to the receivers of its messages. */
  #applyJoint(
    effect: JointEffect,
    pool: Int32Array,
    entry: number,
    to: number,
    row: number,
  ): Change {
    const { cells, environment, history, steps, learning, coalitions } = this.#tables;
    const traitors = coalitions[cells[0]!.coalition(this.#read(to, 0))]!;
    for (const [at, node] of effect.step.nodes.entries()) {
      const cell = this.#read(to, node);
      const next = cells[node]!.next(cell, effect.after[at]!, cells[node]!.inbox(cell));
      if (!this.#move(to, node, next - cell)) return Change.overflow;
    }
    const environmentId = this.#read(to, this.#columns.environment);
    const learnt = environment.learn(environmentId, learning.from(traitors, effect.sends));
    if (!this.#move(to, this.#columns.environment, learnt - environmentId)) return Change.overflow;
    for (const envelope of effect.sends) {
      const receiver = this.#tables.envelopes.receiver(envelope);
      const cell = this.#read(to, receiver);
      const next = this.#send(receiver, envelope, cell);
      if (next === OVERFLOW || !this.#move(to, receiver, next - cell)) return Change.overflow;
    }
    const past = this.#read(to, this.#columns.history);
    const next = history.afterJoint(past, effect);
    if (!this.#move(to, this.#columns.history, next - past)) return Change.overflow;
    this.#countPass(pool, entry);
    steps.coverage.firesJointly(subjectOf(pool[entry + 3]!), row);
    return Change.done;
  }

  /** Returns the nodes' local states in a stored state, unpacked once and cached. */
  #localsOf(row: number): Int32Array {
    if (this.#unpacked !== row) {
      this.#unpacked = row;
      for (let node = 0; node < this.#locals.length; node++)
        this.#locals[node] = this.#tables.joint.localOf(node, this.#store.read(row, node));
    }
    return this.#locals;
  }

  /** Begins the expansion of a state. Memoised transitions may be evicted only at this point. */
  begin(row: number): void {
    // phase: successors
    this.#batch.begin();
    this.hasAbandonedRow = false;
    const { pool } = this.#tables.lists;
    if (pool.top > pool.softLimit) pool.growOrEvict(row);
  }

  /**
   * Rolls back the action coverage counts of a half-expanded state, and returns its index.
   * @param places how many of the state's memoised lists of transitions were already counted.
   */
  abandon(row: number, places: number): number {
    this.hasAbandonedRow = true;
    this.#counts.abandon(this.#store.columns(row), places);
    return row;
  }

  /** Rolls back the coverage counts of an expanded state that a limit discards. */
  uncount(row: number): void {
    this.#counts.uncount(this.#store.columns(row), row);
  }

  /**
   * Grows the index of memoised transitions to cover all interned node states, so that the inner
   * loop needs no bounds check. Call it before expanding a range of states.
   */
  reserve(): void {
    const { cells, lists, environment } = this.#tables;
    for (let node = 0; node < cells.length; node++) lists.pool.reserve(node, cells[node]!.size);
    if (lists.firstForgeryPlace > cells.length) lists.pool.reserve(cells.length, environment.size);
  }

  /** Rolls back the coverage of rules that were first enabled in state `row` or later. */
  retract(row: number): void {
    this.#tables.steps.coverage.retracted(row);
  }

  #read(to: number, column: number): number {
    const { word, shift, mask } = this.#store.layout;
    return (this.#batch.items[to + word[column]!]! >>> shift[column]!) & mask[column]!;
  }

  /** Adds a delta to one bit field of a packed successor state; returns false on overflow. */
  #move(to: number, column: number, change: number): boolean {
    const { word, shift } = this.#store.layout;
    this.#batch.items[to + word[column]!]! += change << shift[column]!;
    return !this.#overflows(column);
  }

  #overflows(column: number): boolean {
    const overflows = this.#columns.overflows(column, this.#store.layout);
    this.hasOverflowed ||= overflows;
    return overflows;
  }
}

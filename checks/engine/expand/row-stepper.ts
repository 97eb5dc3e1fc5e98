/**
 * What the inner loop delegates: computing transitions that are not memoised yet, and applying an
 * action's effects outside the acting node: on shared state such as fault budgets, the history
 * variable and other inboxes.
 */
import { FORBIDDEN } from "../memos/environment.ts";
import type { Batch } from "../store/batch.ts";
import type { Columns } from "../states/columns.ts";
import type { RowCounts } from "./row-counts.ts";
import type { Store } from "../store/store.ts";
import type { Tables } from "../states/tables.ts";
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
    try {
      const at = lists.list(place, number, row);
      this.#counts.reserve();
      if (!this.#columns.overflows(lists.columnOf(place), this.#store.layout)) return at;
      this.hasOverflowed = true;
      return OVERFLOW;
    } catch (error) {
      throw this.#rolledBack(error, place, row);
    }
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
    try {
      const number = lists.forgeryListNumber(node, cell, environmentId);
      lists.pool.reserve(place, number + 1);
      return number;
    } catch (error) {
      throw this.#rolledBack(error, place, row);
    }
  }

  /** Rolls back the counts of the state being expanded after an error such as `Interrupted`. */
  #rolledBack(error: unknown, place: number, row: number): unknown {
    this.abandon(row, place);
    this.retract(row);
    return error;
  }

  /**
   * Completes the successor state at offset `to` of the batch, in which only the acting node has
   * changed so far: applies the guarded update of shared state, the history update and the sends.
   */
  follow(pool: Int32Array, entry: number, to: number, row: number): Change {
    // phase: successors
    const flags = pool[entry]!;
    if ((flags & JOINT) !== 0) return this.#followJoint(pool, entry, to, row);
    const { environment, history, steps, sending } = this.#tables;
    const step = pool[entry + 2]!;
    if ((flags & GATED) !== 0) {
      const column = this.#columns.environment;
      const next = environment.pass(this.#read(to, column), pool[entry + GATE]!);
      if (next === FORBIDDEN) return Change.forbidden;
      if (!this.#write(to, column, next)) return Change.overflow;
      this.#countPass(pool, entry);
      if (step !== NONE) steps.coverage.fires(steps.rule(step), row);
    }
    if ((flags & RECORDED) !== 0) {
      const column = this.#columns.history;
      const next = history.after(this.#read(to, column), step);
      if (!this.#write(to, column, next)) return Change.overflow;
    }
    const end = entry + entryLength(flags);
    for (let at = end - 2 * (flags >>> SENDS_SHIFT); at < end; at += 2) {
      const receiver = pool[at]!;
      const next = sending.send(pool[at + 1]!, this.#read(to, receiver));
      if (!this.#write(to, receiver, next)) return Change.overflow;
    }
    return Change.done;
  }

  #countPass(pool: Int32Array, entry: number): void {
    this.#batch.generated++;
    this.#counts.pass(pool[entry + GATE_COUNTER]!);
  }

  /** Applies a joint (multi-node atomic) step to its nodes and to the receivers of its messages. */
  #followJoint(pool: Int32Array, entry: number, to: number, row: number): Change {
    // phase: other
    const { cells, environment, history, steps, learning, coalitions, sending } = this.#tables;
    const { environment: shared, history: past } = this.#columns;
    // A multi-node atomic step consumes its budget only if all its nodes can take the step.
    const effect = this.#tables.joint.take(subjectOf(pool[entry + 3]!), this.#localsOf(row));
    if (effect === null) return Change.forbidden;
    const passed = environment.pass(this.#read(to, shared), pool[entry + GATE]!);
    if (passed === FORBIDDEN) return Change.forbidden;
    const traitors = coalitions[cells[0]!.coalition(this.#read(to, 0))]!;
    const { nodes } = effect.step;
    for (let at = 0; at < nodes.length; at++) {
      const table = cells[nodes[at]!]!;
      const cell = this.#read(to, nodes[at]!);
      const next = table.next(cell, effect.after[at]!, table.inbox(cell));
      if (!this.#write(to, nodes[at]!, next)) return Change.overflow;
    }
    const learnt = environment.learn(passed, learning.from(traitors, effect.sends));
    if (!this.#write(to, shared, learnt)) return Change.overflow;
    for (const envelope of effect.sends) {
      const receiver = this.#tables.envelopes.receiver(envelope);
      const next = sending.send(envelope, this.#read(to, receiver));
      if (!this.#write(to, receiver, next)) return Change.overflow;
    }
    const recorded = history.afterJoint(this.#read(to, past), effect);
    if (!this.#write(to, past, recorded)) return Change.overflow;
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

  /** Sets one bit field of a packed successor state; returns false on overflow. */
  #write(to: number, column: number, id: number): boolean {
    const { word, shift, mask } = this.#store.layout;
    if (id >= mask[column]!) {
      this.hasOverflowed = true;
      return false;
    }
    const { items } = this.#batch;
    const place = to + word[column]!;
    items[place] = (items[place]! & ~(mask[column]! << shift[column]!)) | (id << shift[column]!);
    return true;
  }
}

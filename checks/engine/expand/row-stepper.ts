/**
 * The main thread's `Stepper`: it derives what is not memoised yet, and takes joint and global steps.
 */
import { FORBIDDEN } from "../memos/gate-memo.ts";
import type { Batch } from "../store/batch.ts";
import type { Columns } from "../states/columns.ts";
import type { RowCounts } from "./row-counts.ts";
import type { Store } from "../store/store.ts";
import { isGlobalStepEnabled, takeGlobalStep } from "../states/global-steps.ts";
import type { Tables } from "../states/tables.ts";
import { GATE, JOINT } from "../store/entries.ts";
import { subjectOf } from "../../semantics/actions.ts";
import { Change, OVERFLOW, Stepper, type WalkerParts } from "./stepper.ts";

/** The most transition lists that are derived between two polls of the limits. */
const LISTS_APART = 64;

export class RowStepper extends Stepper {
  readonly #tables: Tables;
  readonly #columns: Columns;
  readonly #store: Store;
  readonly #batch: Batch;
  readonly #counts: RowCounts;
  /** Cache of the nodes' local states in the state `#unpacked`, for multi-node atomic steps. */
  readonly #locals: Int32Array;
  #unpacked = -1;
  /** Cache of one stored state as a vector, for global steps. */
  #vector: { readonly row: number; readonly columns: readonly number[] } = { row: -1, columns: [] };
  /** Whether the expansion of the latest state was aborted half-way. */
  hasAbandonedRow = false;
  /** The number of rule calls before the latest poll of the limits, and of lists derived since. */
  #runsAtPoll = 0;
  #listsSincePoll = 0;

  constructor(tables: Tables, columns: Columns, parts: WalkerParts<RowCounts>) {
    super(tables, parts);
    const { store, batch, counts } = parts;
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

  protected fires(step: number, row: number): boolean {
    const { steps } = this.#tables;
    steps.coverage.fires(steps.rule(step), row);
    return true;
  }

  protected followShared(pool: Int32Array, entry: number, to: number, row: number): Change {
    return (pool[entry]! & JOINT) === 0
      ? this.#followGlobal(pool, entry, to, row)
      : this.#followJoint(pool, entry, to, row);
  }

  /** Applies a joint (multi-node atomic) step to its nodes and to the receivers of its messages. */
  #followJoint(pool: Int32Array, entry: number, to: number, row: number): Change {
    // phase: other
    const { cells, environment, history, steps, learning, coalitions, sending } = this.#tables;
    const { environment: shared, history: past } = this.#columns;
    // A multi-node atomic step consumes its budget only if all its nodes can take the step.
    const effect = this.#tables.joint.take(subjectOf(pool[entry + 3]!), this.#localsOf(row));
    if (effect === null) return Change.forbidden;
    const passed = environment.pass(this.read(to, shared), pool[entry + GATE]!);
    if (passed === FORBIDDEN) return Change.forbidden;
    const traitors = coalitions[cells[0]!.coalition(this.read(to, 0))]!;
    const { nodes } = effect.step;
    for (let at = 0; at < nodes.length; at++) {
      const table = cells[nodes[at]!]!;
      const cell = this.read(to, nodes[at]!);
      const next = table.next(cell, effect.after[at]!, table.inbox(cell));
      if (!this.write(to, nodes[at]!, next)) return Change.overflow;
    }
    const learnt = environment.learn(passed, learning.from(traitors, effect.sends));
    if (!this.write(to, shared, learnt)) return Change.overflow;
    for (const envelope of effect.sends) {
      const receiver = this.#tables.envelopes.receiver(envelope);
      const next = sending.send(envelope, this.read(to, receiver));
      if (!this.write(to, receiver, next)) return Change.overflow;
    }
    const recorded = history.afterJoint(this.read(to, past), effect);
    if (!this.write(to, past, recorded)) return Change.overflow;
    this.countPass(pool, entry);
    steps.coverage.firesJointly(subjectOf(pool[entry + 3]!), row);
    return Change.done;
  }

  /** Applies an action that changes several nodes but runs no rule. */
  #followGlobal(pool: Int32Array, entry: number, to: number, row: number): Change {
    // phase: other
    const tables = this.#tables;
    const [action, gate] = [pool[entry + 3]!, pool[entry + GATE]!];
    const shared = this.#columns.environment;
    if (this.#vector.row !== row) this.#vector = { row, columns: this.#store.columns(row) };
    const from = this.#vector.columns;
    if (!isGlobalStepEnabled(tables, from, action)) return Change.forbidden;
    const next = from.with(shared, tables.environment.pass(from[shared]!, gate));
    takeGlobalStep(tables, next, action);
    if (!next.every((id, column) => this.write(to, column, id))) return Change.overflow;
    this.countPass(pool, entry);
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

  /** Transition lists may be evicted only at this point. */
  begin(row: number): void {
    // phase: successors
    this.#batch.begin();
    this.hasAbandonedRow = false;
    const { pool } = this.#tables.lists;
    if (pool.top > pool.softLimit) pool.growOrEvict(row);
  }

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
}

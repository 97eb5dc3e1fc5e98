/**
 * A worker's views of the main thread's memos. They only read, and abandon a state at the first
 * miss.
 */
import { PairMap } from "../../base/memory/pair-map.ts";
import { SparseTable } from "../../base/memory/sparse-table.ts";
import type { Permutation } from "../../model/instance/permutations.ts";
import { Change, OVERFLOW, Stepper, type WalkerParts } from "../expand/stepper.ts";
import { FORBIDDEN, GateMemo } from "../memos/gate-memo.ts";
import { PermutationGroup, Mapping, numberIn } from "../states/group.ts";
import { addArcs, Labelling, type NodeHashes } from "../states/labelling.ts";
import type { SharedSymmetry } from "../states/symmetry.ts";
import { COUNTER } from "../store/entries.ts";
import type { SharedArrays } from "./snapshot.ts";

/** Stands for a miss. It fits no bit field, so the state is abandoned as on an overflow. */
const MISSING = 2 ** 31 - 1;

class SharedEffects {
  readonly #gates: GateMemo;
  readonly #history: PairMap;
  readonly #sends: SparseTable;

  constructor({ gates, history, sends }: SharedArrays) {
    this.#gates = new GateMemo(gates);
    this.#history = new PairMap(history);
    this.#sends = new SparseTable(sends);
  }

  pass(environment: number, gate: number): number {
    const next = this.#gates.get(environment, gate);
    return next < FORBIDDEN ? MISSING : next;
  }

  after(history: number, step: number): number {
    return this.#history.get(history, step) & MISSING;
  }

  send(envelope: number, cell: number): number {
    return this.#sends.get(envelope, cell) & MISSING;
  }
}

export interface ReadingParts extends WalkerParts {
  /** By rule id + 1: whether the main thread will have seen the rule pass a gate. */
  readonly fired: boolean[];
  readonly onRow: (row: number) => void;
}

export class ReadingStepper extends Stepper {
  /** The transition lists, with an index of those that this thread has seen complete. */
  readonly pool: SharedArrays["pool"];
  /** The lists below this offset are complete. */
  complete = 0;
  readonly #snapshot: SharedArrays;
  readonly #parts: ReadingParts;

  constructor(snapshot: SharedArrays, parts: ReadingParts) {
    const memos = new SharedEffects(snapshot);
    super({ environment: memos, history: memos, sending: memos }, parts);
    const { words, starts, firsts } = snapshot.pool;
    this.pool = { words, starts: new Int32Array(starts.length).fill(-1), firsts };
    this.#snapshot = snapshot;
    this.#parts = parts;
  }

  begin(row: number): void {
    this.#parts.onRow(row);
    this.#parts.batch.begin();
  }

  list(place: number, number: number): number {
    const at = this.pool.firsts[place]! + number;
    const start = this.#snapshot.pool.starts[at]!;
    return start >= 0 && start < this.complete ? (this.pool.starts[at] = start) : OVERFLOW;
  }

  forgeryListNumber(): number {
    throw new Error("a worker thread cannot expand states with lists of forgeries");
  }

  isPollDue(): boolean {
    return false;
  }

  abandon(row: number, places: number): number {
    const { store, counts } = this.#parts;
    const { words, starts, firsts } = this.pool;
    for (let place = 0; place < places; place++)
      counts.rows[words[starts[firsts[place]! + store.read(row, place)]! + COUNTER]!]!--;
    counts.passed = 0;
    return row;
  }

  protected followShared(): Change {
    return Change.overflow;
  }

  /** Hands back the first state in which a rule fires, since coverage records it. */
  protected fires(step: number): boolean {
    const { rules } = this.#snapshot;
    const { fired } = this.#parts;
    const rule = step < rules.length ? rules[step]! : 0;
    if (fired[rule] === true) return true;
    fired[rule] = rule > 0;
    return false;
  }
}

/** The number of a permutation that the main thread has not used; no memo has it. */
const UNNUMBERED = 2 ** 30;

class ReadingMapping extends Mapping {
  readonly #reader: ReadingSymmetry;

  constructor(memos: readonly PairMap[], permutation: Permutation, reader: ReadingSymmetry) {
    super(memos, permutation, UNNUMBERED);
    this.#reader = reader;
  }

  protected missing(column: number, id: number): number {
    const number =
      this.number === UNNUMBERED ? numberIn(this.#reader.shared.trie, this.permutation) : -1;
    if (number < 0) return this.#reader.miss();
    this.number = number;
    return this.of(column, id);
  }
}

/** Finds orbit representatives in a worker, as far as the main thread's memos allow. */
export class ReadingSymmetry implements NodeHashes {
  readonly shared: SharedSymmetry;
  /** The lists of arcs below this offset are complete. */
  complete = 0;
  readonly #labelling: Labelling;
  #hasMissed = false;

  constructor(shared: SharedSymmetry) {
    const { colours, images } = shared;
    const memos = images.map((slots) => new PairMap(slots));
    const group = new PermutationGroup(
      colours.length,
      (order) => new ReadingMapping(memos, order, this),
    );
    this.shared = shared;
    this.#labelling = new Labelling(colours, this, group);
  }

  /** Returns the representative, valid until the next call; null after a miss or a tie. */
  canonical(columns: Int32Array): Int32Array | null {
    this.#hasMissed = false;
    const isTied = this.#labelling.firstTie(columns) >= 0;
    return isTied || this.#hasMissed ? null : this.#labelling.image;
  }

  /** Notes a miss, and returns a placeholder with which the labelling can finish. */
  miss(): number {
    this.#hasMissed = true;
    return 0;
  }

  keyOf(node: number, cell: number): number {
    const keys = this.shared.keys[node]!;
    return (cell < keys.length && keys[cell]!) || this.miss();
  }

  addRelations(column: number, id: number, colours: Int32Array, sums: Int32Array): void {
    const starts = this.shared.starts[column]!;
    const start = id < starts.length ? starts[id]! : 0;
    if (start > 0 && start < this.complete) addArcs(this.shared.arcs, start, colours, sums);
    else this.miss();
  }
}

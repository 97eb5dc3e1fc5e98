/** A worker's `Stepper`: it reads the main thread's memos, and abandons a state at the first miss. */
import { PairMap } from "../../base/memory/pair-map.ts";
import { SparseTable } from "../../base/memory/sparse-table.ts";
import { Change, OVERFLOW, Stepper, type Effects, type WalkerParts } from "../expand/stepper.ts";
import { FORBIDDEN, GateMemo } from "../memos/gate-memo.ts";
import { COUNTER } from "../store/entries.ts";
import type { Snapshot } from "./snapshot.ts";

/** Stands for a miss. It fits no bit field, so the state is abandoned as on an overflow. */
const MISSING = 2 ** 31 - 1;

class SharedEffects {
  readonly #gates: GateMemo;
  readonly #history: PairMap;
  readonly #sends: SparseTable;

  constructor({ gates, history, sends }: Snapshot) {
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

const effectsOf = (memos: SharedEffects): Effects => ({
  environment: memos,
  history: memos,
  sending: memos,
});

export interface ReadingParts extends WalkerParts {
  /** By rule id + 1: whether the main thread will have seen the rule pass a gate. */
  readonly fired: boolean[];
  readonly onRow: (row: number) => void;
}

export class ReadingStepper extends Stepper {
  /** The transition lists, with an index of those that this thread has seen complete. */
  readonly pool: Snapshot["pool"];
  /** The lists below this offset are complete. */
  complete = 0;
  readonly #snapshot: Snapshot;
  readonly #parts: ReadingParts;

  constructor(snapshot: Snapshot, parts: ReadingParts) {
    super(effectsOf(new SharedEffects(snapshot)), parts);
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

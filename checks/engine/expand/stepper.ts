/**
 * Applies an action's effects outside the acting node to a packed successor: on the environment, the
 * history variable and other inboxes. Subclasses decide what happens on a memo miss.
 */
import { FORBIDDEN } from "../memos/gate-memo.ts";
import type { Batch } from "../store/batch.ts";
import type { Counters } from "./counters.ts";
import type { Store } from "../store/store.ts";
import {
  entryLength,
  GATE,
  GATE_COUNTER,
  GATED,
  GLOBAL,
  JOINT,
  RECORDED,
  SENDS_SHIFT,
} from "../store/entries.ts";

/** Sentinel returned instead of an id that does not fit its bit field in the packed state. */
export const OVERFLOW = -1;

/**
 * The result of applying an action: done, disabled by its guard, or an id outgrew its bit field.
 */
export const Change = { done: 0, forbidden: 1, overflow: 2 } as const;
export type Change = (typeof Change)[keyof typeof Change];

/** The memos of effects. Each returns the next id of one component of the state. */
export interface Effects {
  readonly environment: { pass(environment: number, gate: number): number };
  readonly history: { after(history: number, step: number): number };
  readonly sending: { send(envelope: number, cell: number): number };
}

export interface WalkerParts<Counts extends Counters = Counters> {
  readonly store: Store;
  readonly batch: Batch;
  readonly counts: Counts;
}

export abstract class Stepper {
  /**
   * Whether an id has outgrown its bit field in the packed states since they were last repacked.
   */
  hasOverflowed = false;
  readonly #effects: Effects;
  readonly #store: Store;
  readonly #batch: Batch;
  readonly #counts: Counters;
  /** The column of the environment; that of the history variable follows it. */
  readonly #environment: number;

  constructor(effects: Effects, { store, batch, counts }: WalkerParts) {
    this.#effects = effects;
    this.#store = store;
    this.#batch = batch;
    this.#counts = counts;
    this.#environment = store.layout.word.length - 2;
  }

  /** Begins the expansion of a state. */
  abstract begin(row: number): void;

  /** Returns the offset of a transition list that is not in the index, or `OVERFLOW`. */
  abstract list(place: number, number: number, row: number): number;

  /** Returns the id of the list of messages that traitors can forge for a node in a state. */
  abstract forgeryListNumber(place: number, row: number): number;

  /** Whether to poll the limits after a call of `list`. */
  abstract isPollDue(): boolean;

  /**
   * Rolls back the action coverage counts of a half-expanded state, and returns its index.
   * @param places how many of the state's transition lists were already counted.
   */
  abstract abandon(row: number, places: number): number;

  /** Like `follow`, for a joint or global step. */
  protected abstract followShared(pool: Int32Array, entry: number, to: number, row: number): Change;

  /** Records that the rule of a step has passed its gate. Returns false to abandon the state. */
  protected abstract fires(step: number, row: number): boolean;

  /**
   * Completes the successor state at offset `to` of the batch, in which only the acting node has
   * changed so far: applies the guarded update of shared state, the history update and the sends.
   */
  follow(pool: Int32Array, entry: number, to: number, row: number): Change {
    // phase: successors
    const flags = pool[entry]!;
    if ((flags & (JOINT | GLOBAL)) !== 0) return this.followShared(pool, entry, to, row);
    const { environment, history, sending } = this.#effects;
    const step = pool[entry + 2]!;
    if ((flags & GATED) !== 0) {
      const column = this.#environment;
      const next = environment.pass(this.read(to, column), pool[entry + GATE]!);
      if (next === FORBIDDEN) return Change.forbidden;
      if (!this.write(to, column, next)) return Change.overflow;
      this.countPass(pool, entry);
      if (step >= 0 && !this.fires(step, row)) return Change.overflow;
    }
    if ((flags & RECORDED) !== 0) {
      const column = this.#environment + 1;
      const next = history.after(this.read(to, column), step);
      if (!this.write(to, column, next)) return Change.overflow;
    }
    const end = entry + entryLength(flags);
    for (let at = end - 2 * (flags >>> SENDS_SHIFT); at < end; at += 2) {
      const receiver = pool[at]!;
      const next = sending.send(pool[at + 1]!, this.read(to, receiver));
      if (!this.write(to, receiver, next)) return Change.overflow;
    }
    return Change.done;
  }

  protected countPass(pool: Int32Array, entry: number): void {
    this.#batch.generated++;
    this.#counts.pass(pool[entry + GATE_COUNTER]!);
  }

  protected read(to: number, column: number): number {
    const { word, shift, mask } = this.#store.layout;
    return (this.#batch.items[to + word[column]!]! >>> shift[column]!) & mask[column]!;
  }

  /** Sets one bit field of a packed successor state; returns false on overflow. */
  protected write(to: number, column: number, id: number): boolean {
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

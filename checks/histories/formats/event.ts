/** A format-independent history event: an invocation or a completion. */
import type { Json } from "../../results/trace.ts";
import type { Operation } from "../linearizability/history.ts";

export type Event = Invocation | Completion;

interface Placed extends Pick<Operation, "client" | "line"> {
  /** Jepsen's `:index`, or else the position of the record from 0, counting skipped ones. */
  readonly index: number;
}

/** A transaction is the call `{ do: "txn", value: STEPS }`. */
export interface Invocation extends Placed, Pick<Operation, "key" | "call" | "node" | "isFinal"> {
  readonly kind: "call";
}

export interface Completion extends Placed {
  /** Jepsen's `ok`, `fail` (did not take effect) and `info` (may take effect at any time). */
  readonly kind: "answered" | "failed" | "unknown";
  /**
   * The operation's return value; null if it did not succeed or returns nothing. For a transaction
   * it is the steps, whatever the outcome, or null if the record has none.
   */
  readonly answer: Json;
}

/** How much of a history is not checked, by a singular noun such as `nemesis operation`. */
export type Ignored = Readonly<Record<string, number>>;

/**
 * Builds something from the events of a history, in order. It must have no side effects: if the
 * history turns out to need sorting, the iteration throws, and the consumer is called again.
 */
export type Consumer<T> = (events: Iterable<Event>) => T;

export interface Consumed<T> {
  readonly result: T;
  readonly ignored: Ignored;
}

/** A format-independent history event: an invocation or a completion. */
import type { Json } from "../../results/trace.ts";
import type { Call, Operation } from "../linearizability/history.ts";

export type Event = InvocationEvent | CompletionEvent;

interface Placed extends Pick<Operation, "client" | "line"> {
  /**
   * Jepsen's `:index`, or else the position from 0, counting skipped records. It increases from
   * event to event.
   */
  readonly index: number;
  /** Pairs the two events of an operation where calls of one client may overlap. */
  readonly id?: number;
}

/** A transaction is the call `{ do: "txn", value: STEPS }`. */
export interface InvocationEvent extends Placed, Pick<Operation, "key" | "call"> {
  readonly kind: "call";
  readonly node: string | undefined;
  readonly isFinal: boolean;
  /** Whether `index` is written in the record, so that reports can cite it. */
  readonly hasIndex?: boolean;
  /** Whether the record is in our own format, and not in Jepsen's. */
  readonly isNative?: true;
}

export interface CompletionEvent extends Placed {
  /** Jepsen's `ok`, `fail` (did not take effect) and `info` (may take effect at any time). */
  readonly kind: "answered" | "failed" | "unknown";
  /**
   * The operation's return value; null if it did not succeed or returns nothing. For a transaction
   * it is the steps, whatever the outcome; without success they may be missing, or anything else.
   */
  readonly answer: Json;
  /** Replaces the call of the invocation, if the completion knows its arguments better. */
  readonly call?: Call | undefined;
  /** If it is an ambiguous response: its interpretation unless the user chooses one. */
  readonly usually?: Interpretation | undefined;
  /** Whether a read or a compare-and-set failed because its key does not exist. */
  readonly isAbsent?: boolean;
}

/**
 * Interpretations of a failed compare-and-set or a read of nil, which Knossos ignores: `observed`
 * (the object held another value, or none) or `skipped` (no information).
 */
export const INTERPRETATIONS = ["observed", "skipped"] as const;
export type Interpretation = (typeof INTERPRETATIONS)[number];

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
  /** Guesses that the verdict depends on, such as an order by time. Each starts with its line. */
  readonly warnings: readonly string[];
}

/**
 * Thrown when a history turns out to break an assumption under which it was read so far, such as
 * that it is sorted. Whoever throws it has corrected the assumption for the next pass.
 */
export class Reread extends Error {}

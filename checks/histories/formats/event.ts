/** A format-independent history event: an invocation or a completion. */
import type { Json } from "../../results/trace.ts";
import type { Call, Operation } from "../linearizability/history.ts";

export type Event = InvocationEvent | CompletionEvent;

interface EventBase extends Pick<Operation, "client" | "line"> {
  /**
   * Jepsen's `:index`, or else the position from 0, counting skipped records. It increases from
   * event to event.
   */
  readonly index: number;
  /**
   * Pairs an invocation with its completion. It is set when events are sorted by time, since one
   * client's calls may then overlap. Otherwise events are paired by client.
   */
  readonly id?: number;
}

/**
 * A client starts an operation. A transaction appears as the call `{ do: "txn", value: STEPS }`.
 */
export interface InvocationEvent extends EventBase, Pick<Operation, "key" | "call"> {
  readonly kind: "call";
  readonly node: string | undefined;
  readonly isFinal: boolean;
  /**
   * Whether this event's `index` is the `:index` that is written in its Jepsen record. Only then
   * may a report cite the index, since the user can find it in the file.
   */
  readonly hasIndex?: boolean;
  /** Set if the record is in Strategos's own JSON format rather than one of Jepsen's formats. */
  readonly isNative?: true;
}

export interface CompletionEvent extends EventBase {
  /** Jepsen's `ok`, `fail` (did not take effect) and `info` (may take effect at any time). */
  readonly kind: "answered" | "failed" | "unknown";
  /**
   * The operation's return value; null if it did not succeed or returns nothing. For a transaction
   * it is the list of steps. An unsuccessful transaction may have any value here.
   */
  readonly answer: Json;
  /** Replaces the invocation's call when the completion supplies or corrects the arguments. */
  readonly call?: Call | undefined;
  /**
   * How to interpret this completion if it is a failed compare-and-set or a read of nil, unless the
   * user's `failedCas` or `readsOfNil` option says otherwise.
   */
  readonly defaultInterpretation?: Interpretation | undefined;
  /** Whether a failure names no error. By Jepsen's definition, it says only that the call had no effect. */
  readonly isBare?: boolean;
  /** Whether a read or a compare-and-set failed because its key does not exist. */
  readonly isAbsent?: boolean;
}

/**
 * The two ways to interpret a failed compare-and-set or a read of nil:
 * - `observed`: it is evidence that the object held another value than expected, or no value.
 * - `skipped`: it says nothing about the object's value, as in Knossos.
 */
export const INTERPRETATIONS = ["observed", "skipped"] as const;
export type Interpretation = (typeof INTERPRETATIONS)[number];

/** Counts the records that were not checked, by a singular noun: `{ "nemesis event": 4 }`. */
export type Ignored = Readonly<Record<string, number>>;

/**
 * Builds something from the events of a history, in order. It must have no side effects: if the
 * history turns out to need sorting, the iteration throws, and the consumer is called again.
 */
export type Consumer<T> = (events: Iterable<Event>) => T;

export interface Consumed<T> {
  readonly result: T;
  readonly ignored: Ignored;
  /**
   * Guesses that the reader made and that the verdict depends on, such as ordering events by their
   * timestamps. Each warning starts with a line number.
   */
  readonly warnings: readonly string[];
}

/**
 * Thrown when a history turns out to break an assumption under which it was read so far, such as
 * that it is sorted. The thrower first updates the `HistoryLayout`; reading then starts again.
 */
export class Reread extends Error {}

/** Histories: what clients called, what they were answered, and what is asked about it. */
import type { Json } from "../../results/trace.ts";

/** A call of a client with its answer. */
export interface Operation {
  /** The client that called. It does one thing at a time. */
  readonly client: string;
  /** The part of a store that it concerns; null, for all operations or none: the object is one. */
  readonly key: string | null;
  /**
   * Register: `read`, `write` (value), `compare-and-set` (from, to). Store: `get`, `put` (value),
   * `append` (value, a text), `compare-and-set`. Queue: `enqueue` (value), `dequeue`. Lock:
   * `acquire`, `release`. Counter: `add` (amount), `read`.
   */
  readonly call: Call;
  /**
   * Returned to the client: a value for `read`, `get` and `dequeue` (null: the queue was empty),
   * whether it wrote for `compare-and-set`, and null for all others. Undefined: nobody knows the
   * answer, nor whether and when it took effect.
   */
  readonly answer: Json | undefined;
  /** Positions among all calls and answers of the history; `end` is null without an answer. */
  readonly start: number;
  readonly end: number | null;
  /** The line of its call in the file, for messages. */
  readonly line: number;
}

export interface Call {
  readonly do: string;
  readonly [field: string]: Json;
}

/** Some operations in the order of their calls. */
export const inOrder = (some: Iterable<Operation>): readonly Operation[] =>
  [...some].toSorted((one, other) => one.start - other.start);

export const OBJECTS = ["register", "store", "queue", "lock", "counter"] as const;
export type ObjectKind = (typeof OBJECTS)[number];

export const GUARANTEES = [
  "linearizable",
  "sequential",
  "read-your-writes",
  "monotonic-reads",
  "monotonic-writes",
  "writes-follow-reads",
] as const;
export type Guarantee = (typeof GUARANTEES)[number];

export interface JudgeOptions {
  readonly object: ObjectKind;
  /** Default: linearizable. */
  readonly guarantee?: Guarantee;
  /**
   * The value of a register, or of each key of a store, before the first write. Default: null; an
   * empty text for a store whose clients append.
   */
  readonly initial?: Json;
  /** The time limit in seconds. Default: 60. */
  readonly seconds?: number;
  /** The most memory for what the search remembers, in MiB. Default: 512. */
  readonly memory?: number;
  readonly signal?: AbortSignal | undefined;
}

/** The options that decide the verdict, with their defaults filled in. */
export type Question = Required<Pick<JudgeOptions, "object" | "guarantee" | "initial">>;

export interface Judgement {
  readonly verdict: "yes" | "no" | "unknown";
  /**
   * For a "no": the fewest operations found that cannot be ordered, in the order of their calls.
   * All have one key if the guarantee concerns each key by itself.
   */
  readonly conflict: readonly Operation[] | null;
  /** For a "no": whether it is known that no fewer operations are a conflict. */
  readonly isFewest?: boolean;
  /**
   * For a register or a store: the value before the first write that was taken. Give it again to
   * judge a part of the history, which may have no call that appends.
   */
  readonly initial?: Json;
  /** For an "unknown": which budget ran out, and where, or why nobody can tell. */
  readonly reason: string | null;
}

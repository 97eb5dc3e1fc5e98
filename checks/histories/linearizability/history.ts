/** Types for histories of client operations, and for the options and result of checking them. */
import type { SharedObject } from "../../../models/language/objects.ts";
import { counted } from "../../base/text.ts";
import type { Json } from "../../results/trace.ts";

/** An operation in a history: a client's invocation and its response. */
export interface Operation {
  /** The invoking client (Jepsen's process). A client runs one operation at a time. */
  readonly client: string;
  /** The key that the operation accesses. Null for all operations if the object has no keys. */
  readonly key: string | null;
  /**
   * The function invoked, with its arguments. Register: `read`, `write` (value), `compare-and-set`
   * (from, to), `delete`, `increment` (amount). Store: the same with `get` and `put`, and `append`
   * (value, a string). Queue: `enqueue` (value), `dequeue`. Lock and mutex: `acquire`, `release`.
   * Counter: `add` (amount), `increment`, `read`. Multi-register: `txn` (value, a list of steps).
   */
  readonly call: Call;
  /**
   * The response: a value for `read`, `get` and `dequeue` (null if the queue was empty), success as
   * a boolean or a `CasRefusal` for `compare-and-set`, the new value for `increment`, the steps with
   * the values read for `txn`, otherwise null. Undefined if the operation is pending: it may take
   * effect at any time after its invocation, or never.
   */
  readonly answer: Json | undefined;
  /** Positions of the invocation and the response in the history; `end` is null if pending. */
  readonly start: number;
  readonly end: number | null;
  /** The line of the invocation in the history file, for messages. */
  readonly line: number;
  /** Jepsen's `:index` of the invocation, if the history has one. */
  readonly index?: number;
  /** The server that the call was sent to, if the history says so. */
  readonly node?: string;
  /** Whether it is a final read: one made after all faults were healed and replicas converged. */
  readonly isFinal?: boolean;
  /** Whether it did not take effect. It then has no answer, and `end` is where it failed. */
  readonly isFailed?: boolean;
}

export interface Call {
  readonly do: string;
  readonly [field: string]: Json;
}

/** Why a compare-and-set did not write: there was no value, or another one. `false` is either. */
export type CasRefusal = "absent" | "mismatch";

/** Sorts operations by invocation time. */
export const byInvocation = (some: Iterable<Operation>): readonly Operation[] => {
  const all = [...some];
  const isSorted = all.every(({ start }, at) => at === 0 || all[at - 1]!.start <= start);
  return isSorted ? all : all.toSorted((one, other) => one.start - other.start);
};

/** The objects whose histories are checked by searching for an order of the operations. */
export const SEARCHED_OBJECTS = [
  "register",
  "store",
  "queue",
  "lock",
  "mutex",
  "counter",
  "multi-register",
] as const;
export const OBJECTS = [...SEARCHED_OBJECTS, "set", "bank", "log", "echo", "ids"] as const;
export type ObjectKind = (typeof OBJECTS)[number];
export type SearchedKind = (typeof SEARCHED_OBJECTS)[number];

/**
 * An object of the user's own, one for each key. States and responses are JSON, compared by value.
 */
// oxlint-disable-next-line typescript/no-explicit-any -- accepts objects of all states and calls
export type OwnObject = SharedObject<any, any, unknown>;

/** Whether an object consists of registers, which start with the option `initial`. */
export const takesInitial = (object: ObjectKind | OwnObject): boolean =>
  object === "register" || object === "store" || object === "multi-register";

/** The guarantees that demand an order of the operations. */
export const ORDER_GUARANTEES = [
  "linearizable",
  "sequential",
  "read-your-writes",
  "monotonic-reads",
  "monotonic-writes",
  "writes-follow-reads",
] as const;
/** `eventual` is for a set or a counter; `invariants` is the only one of a bank, log, echo or ids. */
export const GUARANTEES = [...ORDER_GUARANTEES, "eventual", "invariants"] as const;
export type Guarantee = (typeof GUARANTEES)[number];

export interface CheckHistoryOptions {
  /** A `mutex` is a `lock` without an owner: any client may release it. */
  readonly object: ObjectKind | OwnObject;
  /** The consistency model to check. Default: `eventual` for a set, else the strongest. */
  readonly guarantee?: Guarantee;
  /**
   * The initial value of a register, or of each key of a store or multi-register. Default: null;
   * but if no read returns null, `""` with appends, and 0 with increments or transactions.
   * For a bank: the total, or the balance of each account.
   * Default: the total of most reads.
   */
  readonly initial?: Json;
  /** Whether a bank's balances may be negative. Default: false. */
  readonly negativeBalances?: boolean;
  /**
   * Whether only reads with `isFinal` are final, even if there is none. By default the last read of
   * an eventually consistent object then counts as final.
   */
  readonly marksFinalReads?: boolean;
  /** The calls that failed. They change no verdict, but explain a read of what they wrote. */
  readonly failed?: readonly Operation[];
  /** What `readHistory` left out and guessed. A pass names these as assumptions. */
  readonly skipped?: number;
  readonly warnings?: readonly string[];
  /** The time limit in seconds. Default: 60. */
  readonly seconds?: number;
  /** The memory limit for the search, in MiB. Default: 512. */
  readonly memory?: number;
  readonly signal?: AbortSignal | undefined;
}

/** The specification to check against: object type, consistency model and initial value. */
export type HistorySpec = Required<Pick<CheckHistoryOptions, "object" | "guarantee" | "initial">>;

export interface CheckHistoryResult {
  /** `vacuous`: there is no violation, but no operation succeeded that could have shown one. */
  readonly verdict: "yes" | "no" | "unknown" | "vacuous";
  /**
   * If the history is inconsistent: the smallest set of operations found that has no valid order,
   * in invocation order. For linearizability, which is checked per key, they all have the same key.
   */
  readonly conflict: readonly Operation[] | null;
  /** If the history is inconsistent: whether the counterexample is proved to be of minimum size. */
  readonly isFewest?: boolean;
  /**
   * For registers, stores and banks: the initial value that was assumed. Pass it when rechecking a
   * sub-history, for which the default may differ.
   */
  readonly initial?: Json;
  /**
   * If the verdict is "unknown": the limit that was hit and on which key, or why the check does not
   * apply. If it is "vacuous": why.
   */
  readonly reason: string | null;
  /** For a check without search: the kinds of violation, the gravest first. */
  readonly anomalies?: readonly HistoryAnomaly[];
  /** For a check without search: what was assumed, tolerated or left unchecked. */
  readonly notes?: readonly string[];
  /** For the verdict "yes": what it rests on, if anything. Each completes "assuming that". */
  readonly assumptions?: readonly string[];
}

/** A kind of violation, such as `lost`, with one example. */
export interface HistoryAnomaly {
  readonly name: string;
  readonly count: number;
  /** Why the example is a violation. */
  readonly explanation: string;
  /** The calls of the example, in invocation order. */
  readonly calls: readonly Operation[];
}

/** The type of the sequential specifications that the search applies. */
export interface AnyObject extends SharedObject<unknown, Operation, unknown> {
  /** Whether the object's states are arrays, which must be compared by content. */
  readonly isList: boolean;
  /** Pending operations for which this is equal are interchangeable. Default: the call. */
  readonly effectOf?: (operation: Operation) => Json;
}

/** What a pass assumes because of how its file was read. Each text completes "assuming that". */
export const assumptionsOfReading = ({
  skipped = 0,
  warnings = [],
}: Pick<CheckHistoryOptions, "skipped" | "warnings">): readonly string[] => [
  ...(skipped > 0 ? [`skipping ${counted(skipped, "ambiguous response")} hides no violation`] : []),
  ...warnings.map((warning) => `the warning hides no violation (line ${warning})`),
];

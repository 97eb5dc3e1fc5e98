/** The public result types of `checkHistory` and `linearize`, and the operations that they cite. */
import { Schema as S } from "../../models/language/schema.ts";
import { GUARANTEES, OBJECTS } from "./constants.ts";
import {
  count,
  type Decoded,
  described,
  Finite,
  type Json,
  JsonValue,
  openStruct,
  optional,
  recordOf,
  struct,
  Text,
  Texts,
} from "./fields.ts";
import { caveatFields, RefusedSchema } from "./report.ts";

/**
 * What a client asks of a service, such as `{ do: "write", value: 1 }`: `do` names the function,
 * and the other fields are its arguments.
 * @category Histories
 */
export interface Call {
  readonly do: string;
  readonly [field: string]: Json;
}
const CallSchema = openStruct<Call>({ do: S.String });

const operationFields = {
  /** The invoking client (Jepsen's process). A client runs one operation at a time. */
  client: S.String,
  /** The key that the operation accesses. Null for all operations if the object has no keys. */
  key: described(Text, "The key of the operation; null if the history is of a single object."),
  /**
   * The function invoked, with its arguments. Register: `read`, `write` (value), `compare-and-set`
   * (from, to), `delete`, `increment` (amount). Store: the same with `get` and `put`, and `append`
   * (value, a string). Queue: `enqueue` (value), `dequeue`. Lock and mutex: `acquire`, `release`.
   * Counter: `add` (amount), `increment`, `read`. Multi-register: `txn` (value, a list of steps).
   */
  call: CallSchema,
  answer: optional(
    JsonValue,
    "The response; absent if the call is pending, and may or may not have taken effect.",
  ),
  /** The position of the invocation among all invocations and responses of the history. */
  start: described(count, "Position of the invocation among all invocations and responses."),
  /** The position of the response in the history; null if the operation is pending. */
  end: S.NullOr(count),
  /** The line of the invocation in the history file, which reports cite. */
  line: described(count, "Line of the invocation in the history file."),
  /** Jepsen's `:index` of the invocation, if the history has one. */
  index: optional(Finite, "Jepsen's index of the invocation, if the history has one."),
  /** The server that the call was sent to, if the history says so. */
  node: optional(S.String, "The server that the call was sent to, if the history says so."),
  /**
   * Whether the operation is a final read, made after all faults were healed and the replicas had
   * time to converge.
   */
  isFinal: optional(
    S.Boolean,
    "Whether it is a final read, made after the replicas had time to converge.",
  ),
  /**
   * Whether the operation is known to have had no effect. It then has no `answer`, and `end` is the
   * position of its failure.
   */
  isFailed: optional(S.Boolean, "Whether the call is known not to have taken effect."),
};
/**
 * An operation in a history: a client's invocation and its response.
 * @category Histories
 */
export interface Operation extends Omit<Decoded<typeof operationFields>, "answer"> {
  /**
   * The response, which depends on the function:
   * - `read`, `get`, `dequeue`: the value; null if the queue was empty;
   * - `compare-and-set`: whether it succeeded, or a `CasRefusal`;
   * - `increment`: the new value;
   * - `txn`: its steps, with the values that were read;
   * - any other: null.
   *
   * Undefined if the operation is pending: it may take effect at any time after its invocation, or
   * never.
   */
  readonly answer: Json | undefined;
}
const OperationSchema = struct<Operation>(operationFields, "Operation");

const anomalyFields = {
  name: S.String,
  count,
  /** Explains why the operations in `calls` violate the guarantee. */
  explanation: described(S.String, "Why the first case is a violation."),
  /** The operations of the first occurrence of the anomaly, in invocation order. */
  calls: described(S.Array(OperationSchema), "The calls of the first case."),
};
/** A kind of violation in a history, such as `lost`, with its count and its first occurrence. */
export interface HistoryAnomaly extends Decoded<typeof anomalyFields> {}

const resultFields = {
  /**
   * Whether the history satisfies the guarantee. `vacuous` means that there is no violation, but
   * also no successful operation that could have revealed a violation.
   */
  verdict: S.Literal("yes", "no", "unknown", "vacuous"),
  /**
   * If the history is inconsistent: the smallest set of operations found that has no valid order,
   * in invocation order. For linearizability, which is checked per key, they all have the same key.
   */
  conflict: described(
    S.NullOr(S.Array(OperationSchema)),
    "For the verdict no: the smallest set of calls found that cannot be ordered.",
  ),
  /** If the history is inconsistent: whether the counterexample is proved to be of minimum size. */
  isFewest: optional(
    S.Boolean,
    "For the verdict no: whether `conflict` is known to be of minimal size.",
  ),
  /**
   * Why the verdict is `unknown` (a limit was reached on some key, or the check does not apply) or
   * `vacuous`. Null for other verdicts.
   */
  reason: described(Text, "Why the verdict is unknown or vacuous."),
  /**
   * The kinds of violation found, most severe first. Set only for objects such as sets and banks,
   * which are checked by invariants instead of a search for an order.
   */
  anomalies: optional(
    S.Array(struct<HistoryAnomaly>(anomalyFields)),
    "For a check without search: the kinds of violation. `conflict` has the calls of the first.",
  ),
  /**
   * What the check assumed, tolerated or skipped. Set only for objects such as sets and banks,
   * which are checked by invariants instead of a search for an order.
   */
  notes: optional(
    Texts,
    "For a check without search: what was assumed, tolerated or left unchecked.",
  ),
  /** Unverified assumptions of the verdict `yes`. Each completes the phrase "assuming that". */
  assumptions: caveatFields.assumptions,
  /** The caveats that keep the verdict from passing. Absent if there are none. */
  refused: RefusedSchema,
};
/**
 * The result of `checkHistory`: whether the recorded calls satisfy the guarantee, and the evidence
 * if not.
 * @category Histories
 */
export interface CheckHistoryResult
  extends Decoded<typeof resultFields>, Pick<HistoryReport, "initial"> {}

export const historyReportFields = {
  file: S.String,
  object: S.Literal(...OBJECTS, "own"),
  module: optional(S.String, "For an object of the user's own: the module that exports it."),
  guarantee: S.Literal(...GUARANTEES),
  /**
   * For registers, stores and banks: the initial value that was assumed. Pass it when rechecking a
   * sub-history, for which the default may differ.
   */
  initial: optional(
    JsonValue,
    "The assumed initial value of a register, a key-value store or a bank.",
  ),
  calls: described(count, "Number of calls, excluding failed calls that did not take effect."),
  clients: count,
  skipped: described(
    count,
    "Number of ambiguous responses that were ignored: see --failed-cas and --reads-of-nil.",
  ),
  ignored: optional(
    recordOf(count),
    "What else the file has that is not among the calls, counted by kind.",
  ),
  warnings: optional(
    Texts,
    "Guesses in reading the file that the verdict depends on, each after its line.",
  ),
  ...resultFields,
};
/** The result of `linearize` for one file. */
export interface HistoryReport extends Decoded<typeof historyReportFields> {}

/** Types for histories of client operations, and for the options of checking them. */
import type { SharedObject } from "../../../models/language/objects.ts";
import type { GUARANTEES, OBJECTS, SEARCHED_OBJECTS } from "../../results/constants.ts";
import type { HistoryCaveat } from "../../results/history-caveats.ts";
import type { Call, CheckHistoryResult, Operation } from "../../results/linearize-report.ts";
import type { Json } from "../../results/trace.ts";

export type { Call, CheckHistoryResult, Operation };

/**
 * The response of a compare-and-set that did not write: the key had no value (`absent`) or an
 * unexpected value (`mismatch`). The response `false` leaves the reason open.
 */
export type CasRefusal = "absent" | "mismatch";

/** Sorts operations by invocation time. */
export const byInvocation = (operations: Iterable<Operation>): readonly Operation[] => {
  const all = [...operations];
  const isSorted = all.every(({ start }, at) => at === 0 || all[at - 1]!.start <= start);
  return isSorted ? all : all.toSorted((left, right) => left.start - right.start);
};

/**
 * The name of a data type that `checkHistory` has built in, such as `register` or `queue`.
 * @category Histories
 */
export type ObjectKind = (typeof OBJECTS)[number];
export type SearchedKind = (typeof SEARCHED_OBJECTS)[number];
/**
 * The name of a consistency guarantee that `checkHistory` can check, such as `linearizable`.
 * @category Histories
 */
export type Guarantee = (typeof GUARANTEES)[number];

/**
 * A data type of your own for `checkHistory`, defined by its initial state and the effect of each
 * call. Each key of the history gets its own instance. States and responses must be JSON, and are
 * compared by value.
 * @category Histories
 */
// oxlint-disable-next-line typescript/no-explicit-any -- accepts objects of all states and calls
export type OwnObject = SharedObject<any, any, unknown>;

/** Whether an object consists of registers, whose starting value the `initial` option sets. */
export const takesInitial = (object: ObjectKind | OwnObject): boolean =>
  object === "register" || object === "store" || object === "multi-register";

/**
 * The options of `checkHistory`: the data type, the guarantee and the limits.
 * @category Histories
 */
export interface CheckHistoryOptions {
  /**
   * The data type that the history operates on: a built-in name, or your own specification. Any
   * client may release a `mutex`, but only the holder may release a `lock`.
   */
  readonly object: ObjectKind | OwnObject;
  /** The consistency model to check. Default: `eventual` for a set, else the strongest. */
  readonly guarantee?: Guarantee;
  /**
   * The initial value of a register, or of each key of a store or multi-register. The default is
   * null, with two exceptions if no read returns null: `""` for a history with appends, and 0 for a
   * history with increments or transactions.
   *
   * For a bank, give the total of all accounts, or the balance of each. The default is the total
   * that the reads show most often.
   */
  readonly initial?: Json;
  /** Whether a bank's balances may be negative. Default: false. */
  readonly negativeBalances?: boolean;
  /**
   * Set this if the history marks its final reads (those made after replicas have converged) with
   * `isFinal`. It matters only if no read is marked: the history then has no final read, whereas by
   * default its last read is taken as final.
   */
  readonly marksFinalReads?: boolean;
  /**
   * The calls that did not take effect. They let the report explain a read of a failed write, and
   * name a node whose final reads all failed.
   */
  readonly failed?: readonly Operation[];
  /**
   * How many ambiguous responses `readHistory` dropped. A passing result lists this as an
   * assumption.
   */
  readonly skipped?: number;
  /**
   * The failed compare-and-sets and reads of nil that `readHistory` dropped by default. A
   * pass is refused unless the history passes with them too.
   */
  readonly ambiguous?: readonly Operation[];
  /** The guesses of `readHistory`. Each refuses a pass, unless `accepts` has `file-guess`. */
  readonly warnings?: readonly string[];
  /** The history in the order of its timestamps, if `readHistory` found that order to differ. */
  readonly byTime?:
    | (Pick<CheckHistoryOptions, "failed" | "skipped" | "ambiguous"> & {
        readonly operations: readonly Operation[];
      })
    | undefined;
  /** The kinds of caveat that may be left open, such as `no-final-read`. */
  readonly accepts?: readonly string[] | undefined;
  /** The time limit in seconds, for each way to read the history. Default: 60. */
  readonly seconds?: number;
  /** The memory limit for the search, in MiB. Default: 512. */
  readonly memory?: number;
  /** Interrupts the check when aborted. */
  readonly signal?: AbortSignal | undefined;
}

/** The specification to check against: object type, consistency model and initial value. */
export type HistorySpec = Required<Pick<CheckHistoryOptions, "object" | "guarantee" | "initial">>;

/** The type of the sequential specifications that the search applies. */
export interface AnyObject extends SharedObject<unknown, Operation, unknown> {
  /** Whether the object's states are arrays, which must be compared by content. */
  readonly isList?: boolean;
  /**
   * Returns a key for how an operation changes the object. Among operations that never got a
   * response, the search treats those with equal keys, such as two writes of 1, as interchangeable.
   * Default: the operation's call.
   */
  readonly effectOf?: (operation: Operation) => Json;
}

/** The result of one way to read a history. The caveats apply only if the verdict is `yes`. */
export interface QualifiedResult extends CheckHistoryResult {
  readonly caveats?: readonly HistoryCaveat[];
}

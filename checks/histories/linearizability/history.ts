/** Types for histories of client operations, and for the options of checking them. */
import type { SharedObject } from "../../../models/language/objects.ts";
import { counted } from "../../base/text.ts";
import type { GUARANTEES, OBJECTS, SEARCHED_OBJECTS } from "../../results/constants.ts";
import type { Call, CheckHistoryResult, Operation } from "../../results/linearize-report.ts";
import type { Json } from "../../results/trace.ts";

export type { Call, CheckHistoryResult, Operation };

/** Why a compare-and-set did not write: there was no value, or another one. `false` is either. */
export type CasRefusal = "absent" | "mismatch";

/** Sorts operations by invocation time. */
export const byInvocation = (some: Iterable<Operation>): readonly Operation[] => {
  const all = [...some];
  const isSorted = all.every(({ start }, at) => at === 0 || all[at - 1]!.start <= start);
  return isSorted ? all : all.toSorted((one, other) => one.start - other.start);
};

export type ObjectKind = (typeof OBJECTS)[number];
export type SearchedKind = (typeof SEARCHED_OBJECTS)[number];
export type Guarantee = (typeof GUARANTEES)[number];

/**
 * An object of the user's own, one for each key. States and responses are JSON, compared by value.
 */
// oxlint-disable-next-line typescript/no-explicit-any -- accepts objects of all states and calls
export type OwnObject = SharedObject<any, any, unknown>;

/** Whether an object consists of registers, which start with the option `initial`. */
export const takesInitial = (object: ObjectKind | OwnObject): boolean =>
  object === "register" || object === "store" || object === "multi-register";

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

/** The type of the sequential specifications that the search applies. */
export interface AnyObject extends SharedObject<unknown, Operation, unknown> {
  /** Whether the object's states are arrays, which must be compared by content. */
  readonly isList?: boolean;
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

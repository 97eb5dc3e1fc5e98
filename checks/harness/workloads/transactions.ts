/** Workloads of transactions, as Elle checks them: over lists, or over read-write registers. */
import { isListOf, oneOf, type Rule, enforceOptionRules, whole } from "../../base/options.ts";
import { type Level, LEVELS } from "../../results/levels.ts";
import type { Workload } from "../run/workload.ts";
import { KEY_RULES, type KeyOptions, Keys } from "./keys.ts";

/**
 * The options of `listAppend` and `rwRegister`: the isolation levels to check, and the size of
 * transactions.
 * @category Workloads
 */
export interface TransactionOptions extends KeyOptions {
  /**
   * The isolation levels that must hold. Default: serializable, and an anomaly that only a stronger
   * level forbids leaves a pass open.
   */
  readonly levels?: readonly Level[] | undefined;
  /** The largest number of steps in a transaction. Default: 4. */
  readonly maxTxnLength?: number | undefined;
}

type Step<Write> =
  | readonly [kind: "r", key: number, value: null]
  | readonly [kind: Write, key: number, value: number];

/**
 * A call of the `listAppend` or `rwRegister` workload: one transaction, with its steps in `value`.
 * `invoke` must return its steps, with each read's null replaced by the result.
 * @category Workloads
 */
export type TransactionCall<Write extends string = "append"> = {
  readonly do: "txn";
  readonly value: readonly Step<Write>[];
};

const [ONE_LEVEL, isLevel] = oneOf(LEVELS);
const RULES: Readonly<Record<string, Rule>> = {
  ...KEY_RULES,
  levels: [
    `a list of at least ${ONE_LEVEL}`,
    (value) => isListOf(value, isLevel) && (value as unknown[]).length > 0,
  ],
  maxTxnLength: whole(1),
};

/**
 * Creates a workload of transactions that append to lists and read them. Each read reveals the
 * order of earlier appends, so this finds more anomalies than `rwRegister`.
 *
 * @example
 * ```ts
 * import { listAppend } from "strategos/harness";
 *
 * const workload = listAppend({ levels: ["snapshot-isolation"] });
 * ```
 * @category Workloads
 */
export const listAppend = (options: TransactionOptions = {}): Workload<TransactionCall> =>
  workloadOf("list-append", "append", options);

/**
 * Creates a workload of transactions that read and overwrite single values, to check a database's
 * isolation level.
 *
 * @example
 * ```ts
 * import { rwRegister } from "strategos/harness";
 *
 * const workload = rwRegister({ levels: ["read-committed"], maxTxnLength: 2 });
 * ```
 * @category Workloads
 */
export const rwRegister = (options: TransactionOptions = {}): Workload<TransactionCall<"w">> =>
  workloadOf("rw-register", "w", options);

const workloadOf = <Write extends string>(
  name: string,
  write: Write,
  options: TransactionOptions,
): Workload<TransactionCall<Write>> => {
  enforceOptionRules(options, "a workload", RULES);
  const { levels, maxTxnLength = 4 } = options;
  return {
    name,
    check: { levels },
    start: (random) => {
      const keys = new Keys(options, random);
      const step = (): Step<Write> => {
        if (random.below(2) === 0) return ["r", keys.read(), null];
        const { key, value } = keys.write();
        return [write, key, value];
      };
      return {
        next: () => ({
          do: "txn",
          value: Array.from({ length: 1 + random.below(maxTxnLength) }, step),
        }),
        finalReads: () => keys.written.map((key) => [{ do: "txn", value: [["r", key, null]] }]),
      };
    },
  };
};

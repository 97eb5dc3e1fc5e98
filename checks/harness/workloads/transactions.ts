/** Workloads of transactions, as Elle checks them: over lists, or over read-write registers. */
import type { Level } from "../../histories/transactions/levels.ts";
import type { Json } from "../../results/trace.ts";
import type { Workload } from "../run/workload.ts";
import { expectCounts, type KeyOptions, Keys } from "./keys.ts";

export interface TransactionOptions extends KeyOptions {
  /** The isolation levels that must hold. Default: serializable. */
  readonly levels?: readonly Level[] | undefined;
  /** The largest number of steps in a transaction. Default: 4. */
  readonly maxTxnLength?: number | undefined;
}

/** Each read reveals the order of all appends before it, so this finds more than `rwRegister`. */
export const listAppend = (options: TransactionOptions = {}): Workload =>
  workloadOf("list-append", "append", options);

export const rwRegister = (options: TransactionOptions = {}): Workload =>
  workloadOf("rw-register", "w", options);

const workloadOf = (name: string, write: string, options: TransactionOptions): Workload => {
  const { levels = ["serializable"], maxTxnLength = 4 } = options;
  expectCounts({ maxTxnLength, "the number of levels": levels.length });
  return {
    name,
    check: { levels },
    start: (random) => {
      const keys = new Keys(options, random);
      const step = (): Json => {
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

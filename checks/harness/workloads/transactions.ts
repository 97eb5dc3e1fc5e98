/** Workloads of transactions, as Elle checks them: over lists, or over read-write registers. */
import type { Level } from "../../histories/transactions/levels.ts";
import type { Workload } from "../run/workload.ts";
import { expectCounts, type KeyOptions, Keys } from "./keys.ts";

export interface TransactionOptions extends KeyOptions {
  /** The isolation levels that must hold. Default: serializable. */
  readonly levels?: readonly Level[] | undefined;
  /** The largest number of steps in a transaction. Default: 4. */
  readonly maxTxnLength?: number | undefined;
}

type Step<Write> = readonly ["r", key: number, null] | readonly [Write, key: number, value: number];

/** Its response is the same list of steps, with the result of each read in place of its null. */
export type TransactionCall<Write extends string = "append"> = {
  readonly do: "txn";
  readonly value: readonly Step<Write>[];
};

/** Each read reveals the order of all appends before it, so this finds more than `rwRegister`. */
export const listAppend = (options: TransactionOptions = {}): Workload<TransactionCall> =>
  workloadOf("list-append", "append", options);

export const rwRegister = (options: TransactionOptions = {}): Workload<TransactionCall<"w">> =>
  workloadOf("rw-register", "w", options);

const workloadOf = <Write extends string>(
  name: string,
  write: Write,
  options: TransactionOptions,
): Workload<TransactionCall<Write>> => {
  const { levels = ["serializable"], maxTxnLength = 4 } = options;
  expectCounts({ maxTxnLength, "the number of levels": levels.length });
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

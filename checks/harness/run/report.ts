/** The report of a workload's run against a real system. */
import type {
  CheckHistoryOptions,
  CheckHistoryResult,
} from "../../histories/linearizability/history.ts";
import type { TransactionsReport } from "../../histories/transactions/check-transactions.ts";
import type { Verdict } from "../../results/report.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import type { FaultPeriod } from "../nemesis/schedule.ts";

export interface CallCounts {
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
}

/** Quantiles in ms. */
export interface Latencies {
  readonly median: number;
  readonly p95: number;
  readonly p99: number;
  readonly max: number;
}

export interface RunReport {
  readonly version: 1;
  readonly workload: string;
  /**
   * `nothing-found` is a pass. `vacuous`: some kind of call never succeeded. `budget-exceeded`: the
   * run was interrupted, a final read got no response, or the checker reached a limit.
   * `invalid-model`: the program or the client broke its protocol.
   */
  readonly verdict: Exclude<Verdict, "holds-within-bounds"> | "nothing-found";
  /** Why the verdict is no pass, where `history`, `transactions` and `validation` do not say it. */
  readonly reasons: readonly string[];
  /** What a reader should know about a pass, such as a fault that was never injected. */
  readonly warnings: readonly string[];
  /** For a pass: what it rests on, such as the faults that were not tried. */
  readonly assumptions?: readonly string[];
  readonly bounds: {
    /** Repeats the faults, not the run: real processes are not deterministic. */
    readonly seed: number;
    readonly seconds: number;
    /** Calls a second; null if unlimited. */
    readonly rate: number | null;
    readonly concurrency: number;
    readonly nodes: readonly string[];
    readonly faults: readonly string[];
    readonly interval: number;
  };
  /** The calls before the final reads, in all and for each kind. */
  readonly calls: CallCounts & { readonly byKind: Readonly<Record<string, CallCounts>> };
  readonly finalReads: CallCounts;
  /** The errors of calls and their counts, the most frequent first; at most 10. */
  readonly errors: readonly { readonly error: string; readonly count: number }[];
  /** Of successful calls; null if there is none. */
  readonly latency: Latencies | null;
  /** The fraction of calls that succeeded, and the fraction that had to. */
  readonly availability: { readonly actual: number; readonly required: number | null };
  readonly faults: readonly FaultPeriod[];
  /** The result of `checkHistory`; null for transactions, or if nothing was checked. */
  readonly history: (CheckHistoryResult & Pick<CheckHistoryOptions, "object" | "guarantee">) | null;
  /** One result for each required isolation level. */
  readonly transactions: readonly TransactionsReport[];
  /** The calls that violate the guarantee together, by the position of their invocations. */
  readonly conflict: readonly number[];
  /** Present if the logs of the nodes were validated against a model. */
  readonly validation?: ValidateReport;
}

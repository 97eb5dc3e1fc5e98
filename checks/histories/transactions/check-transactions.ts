/**
 * Checks histories of list appends or register writes for isolation anomalies, as Elle does
 * (Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations").
 *
 * Each value is written to a key only once, so a read identifies its writer, and a read of a list
 * also reveals the order of appends. These facts become edges of a dependency graph, each saying
 * that one transaction must precede another. Each isolation level forbids certain cycles.
 *
 * For example, if T1 reads x as empty and appends to y, while T2 reads y as empty and appends to x,
 * each must precede the other. This is write skew: serializability forbids it, and snapshot
 * isolation allows it.
 */
import { Interrupted, OutOfMemory, UsageError } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import { validateAccepts } from "../../results/accepts-option.ts";
import { historyCaveat, TRANSACTIONS_ACCEPTS } from "../../results/history-caveats.ts";
import { type Level, LEVELS, levelsAtLeast, parseLevel, strengthOf } from "../../results/levels.ts";
import type { Json } from "../../results/trace.ts";
import type { TransactionsReport } from "../../results/transactions-report.ts";
import type { Consumed, Consumer } from "../formats/event.ts";
import { readTransactionRecords } from "../formats/read-events.ts";
import { findCycles } from "./cycle-anomalies.ts";
import { Dependencies, type Work } from "./dependencies.ts";
import { TxnFindings } from "./finding.ts";
import { TxnHistory } from "./history.ts";
import { analyseLists } from "./list-dependencies.ts";
import { analyseRegisters } from "./register-dependencies.ts";
import { transactionsReport } from "./report.ts";

/**
 * The options of `transactions`: the isolation level to check, and the initial value of the data.
 * @category Histories
 */
export interface TransactionsOptions {
  /**
   * The isolation level that must hold. Default: serializable, and an anomaly that only a stronger
   * level forbids leaves a pass open.
   */
  readonly level?: Level;
  /**
   * The value of each register before its first write. Default: null. In Jepsen's format, if no
   * read returns null and exactly one value is read but never written, that value is tried
   * instead, and a pass is left open.
   */
  readonly initial?: Json;
  /** The kinds of caveat that may be left open, such as `no-invocations`. */
  readonly accepts?: readonly string[];
}

/**
 * Determines which isolation levels a record of database transactions violates, with an anomaly
 * such as a lost update as evidence. The verdict `possible` is a pass only if `refused` is absent.
 *
 * @param operations native records, or maps in Jepsen's format: `type` is `invoke`, `ok`, `fail` or
 * `info`, `process` pairs completions with invocations, and `value` has the steps, such as
 * `[["append", "x", 1], ["r", "x", [1]]]` or `[["w", "x", 1], ["r", "x", 1]]`.
 * @throws UsageError if the history is malformed
 * @example
 * ```ts
 * import { transactions } from "strategos";
 *
 * // The second transaction reads what the first wrote, although that was aborted.
 * const report = transactions([
 *   { type: "invoke", process: 0, value: [["append", "x", 1]] },
 *   { type: "fail", process: 0, value: [["append", "x", 1]] },
 *   { type: "invoke", process: 1, value: [["r", "x", null]] },
 *   { type: "ok", process: 1, value: [["r", "x", [1]]] },
 * ]);
 * // That rules out the default level, `serializable`.
 * report.verdict; // => "excluded"
 * ```
 * @category Histories
 */
export const transactions = (
  operations: readonly unknown[],
  { level, initial, accepts }: TransactionsOptions = {},
): TransactionsReport => {
  const statedLevel = level === undefined ? undefined : parseLevel(level);
  validateAccepts(accepts, TRANSACTIONS_ACCEPTS);
  const { result: history, ...reading } = readTransactionRecords(operations, (events) =>
    new TxnHistory(() => {}, initial).read(events),
  );

  const findings = new TxnFindings();
  for (const _ of analyse(history, findings));
  return transactionsReport({ history, findings, ...reading, stopped: null }, statedLevel, accepts);
};

/**
 * Looks for all anomalies of a history, whichever level is checked.
 * @param findings receives each anomaly at once, so that it is kept if a limit stops the analysis.
 * @throws UsageError if the history is empty, or writes a value twice
 */
function* analyse(history: TxnHistory, findings: TxnFindings): Work {
  if (history.size === 0) throw new UsageError("no transactions in this history");

  const graph = new Dependencies(history);
  const analyseKeys = history.hasRegisters ? analyseRegisters : analyseLists;
  const { explain, conclude, hasUnordered } = yield* analyseKeys(history, graph, findings);
  graph.addProcessOrder();
  graph.addRealTimeOrder();
  yield;

  yield* findCycles(graph, { history, explain, findings });
  conclude?.();
  if (hasUnordered) yield* orderUnreadAppends(history, findings);
}

/**
 * Snapshot isolation needs an order of the appends that nobody read. A serializable history has one.
 * For any other, the order of completion is tried, and the levels that it violates are left open.
 */
function* orderUnreadAppends(history: TxnHistory, findings: TxnFindings): Work {
  const undecided = LEVELS.filter((level) => {
    const [isolation, order] = strengthOf(level);
    const serial = levelsAtLeast("serial", order)[0]!;
    return isolation === "snapshots" && !findings.excludes(level) && findings.excludes(serial);
  });
  if (undecided.length === 0) return;

  const graph = new Dependencies(history);
  const ifOrdered = new TxnFindings();
  yield* analyseLists(history, graph, ifOrdered, true);
  graph.addProcessOrder();
  graph.addRealTimeOrder();
  yield* findCycles(graph, { history, explain: () => "", findings: ifOrdered });
  const violated = undecided.filter((level) => ifOrdered.excludes(level));
  findings.assume(historyCaveat("unread-appends"), violated);
}

interface TxnLimits {
  /** The time limit for reading and checking the history together. Default: unlimited. */
  readonly seconds?: number | undefined;
  /** The MiB by which the process may grow. Default: the memory that is free. */
  readonly memory?: number | undefined;
  /** Called often, with the number of transactions that were read and the seconds so far. */
  readonly onProgress?: (phase: "read" | "checking", transactions: number, seconds: number) => void;
}

/** The time and memory limits are checked once per this many calls of `TxnHistory.poll`. */
const POLL_INTERVAL = 2 ** 12;

/** Checks a history of transactions within limits of time and memory, once for all levels. */
export class LimitedCheck {
  /** Whether the user has ended the check. */
  isInterrupted = false;
  readonly #limits: TxnLimits;
  readonly #pacer: Pacer;
  readonly #findings = new TxnFindings();
  #history = new TxnHistory(() => this.#poll());
  #phase: "read" | "checking" = "read";
  #reading: Omit<Consumed<unknown>, "result"> = { ignored: {}, warnings: [] };
  #stopped: string | null = null;
  #polls = 0;

  constructor(limits: TxnLimits) {
    const { seconds: timeout = Infinity, memory } = limits;
    const maxMemory = host.memory() + (memory === undefined ? host.freeMemory() : memory * 2 ** 20);
    this.#limits = limits;
    this.#pacer = new Pacer(host, { timeout, maxMemory });
  }

  /**
   * Loads the history's events from `source`, stopping early at a time or memory limit.
   * @param initial the value of each register before its first write, if the user has given one.
   * @throws UsageError if the history is malformed
   */
  async read(
    source: (consume: Consumer<unknown>) => Consumed<unknown> | Promise<Consumed<unknown>>,
    initial?: Json,
  ): Promise<void> {
    await this.#runUntilLimit(async () => {
      this.#reading = await source((events) => {
        this.#history = new TxnHistory(() => this.#poll(), initial);
        return this.#history.read(events);
      });
    });
  }

  /**
   * Searches the loaded history for anomalies, stopping early at a limit or an abort.
   * @throws UsageError if the history is empty, or writes a value twice
   */
  async analyse(signal?: AbortSignal): Promise<void> {
    this.#phase = "checking";
    await this.#runUntilLimit(async () => {
      for (const _ of analyse(this.#history, this.#findings)) {
        if (!this.#pacer.shouldYield) continue;
        await host.pause();
        this.#pacer.begin();
        if (signal?.aborted) throw new CheckInterrupted();
        this.#assertWithinLimits();
      }
    });
  }

  /**
   * Builds the report for one isolation level. If a limit stopped the analysis, the verdict is
   * `unknown`, unless an anomaly found until then already violates the level.
   * @param level undefined if the user has stated none.
   */
  reportFor(level: Level | undefined, accepts?: readonly string[]): TransactionsReport {
    const found = { history: this.#history, findings: this.#findings, stopped: this.#stopped };
    return transactionsReport({ ...this.#reading, ...found }, level, accepts);
  }

  async #runUntilLimit(work: () => Promise<void>): Promise<void> {
    try {
      if (this.#stopped === null) await work();
    } catch (error) {
      if (!(error instanceof Interrupted || error instanceof OutOfMemory)) throw error;
      this.isInterrupted = error instanceof CheckInterrupted;
      const reason = error instanceof Interrupted ? error.message : OUT_OF_MEMORY;
      this.#stopped =
        this.#phase === "read" ? `${reason} (the history was read only in part)` : reason;
    }
  }

  #poll(): void {
    if (++this.#polls % POLL_INTERVAL === 0) this.#assertWithinLimits();
  }

  #assertWithinLimits(): void {
    const { seconds, memory, onProgress } = this.#limits;
    onProgress?.(this.#phase, this.#history.size, this.#pacer.seconds);
    const exhausted = this.#pacer.exhausted(true);
    if (exhausted === null) return;

    const reasons = {
      time: `the time limit of ${seconds} s was reached`,
      memory:
        memory === undefined ? OUT_OF_MEMORY : `the memory limit of ${memory} MiB was reached`,
      heap: "Node's heap is full; NODE_OPTIONS=--max-old-space-size=MiB enlarges it",
    };
    throw new Interrupted(reasons[exhausted]);
  }
}

/** Ends a check at the user's request, as opposed to at a limit. */
export class CheckInterrupted extends Interrupted {
  override message = "the check was interrupted";
}

const OUT_OF_MEMORY = "out of memory";

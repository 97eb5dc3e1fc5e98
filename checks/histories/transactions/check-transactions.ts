/** Checks histories of list appends or register writes for isolation anomalies, as Elle does. */
import { Interrupted, OutOfMemory, UsageError } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import { type Level, levelNamed } from "../../results/levels.ts";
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

export interface TransactionsOptions {
  /** The isolation level that must hold. Default: serializable. */
  readonly level?: Level;
  /**
   * The value of each register before its first write. Default: null; but in Jepsen's format, a
   * single value that is read and never written may be taken for it, as an assumption.
   */
  readonly initial?: Json;
}

/**
 * Determines which isolation levels a history violates, with an anomaly as evidence.
 * @param operations native records, or maps in Jepsen's format: `type` is `invoke`, `ok`, `fail` or
 * `info`, `process` pairs completions with invocations, and `value` has the steps, such as
 * `[["append", "x", 1], ["r", "x", [1]]]` or `[["w", "x", 1], ["r", "x", 1]]`.
 * @throws UsageError if the history is malformed
 */
export const transactions = (
  operations: readonly unknown[],
  { level = "serializable", initial }: TransactionsOptions = {},
): TransactionsReport => {
  const checked = levelNamed(level);
  const { result: history, ...reading } = readTransactionRecords(operations, (events) =>
    new TxnHistory(() => {}, initial).read(events),
  );
  const findings = new TxnFindings();
  for (const _ of analyse(history, findings));
  return transactionsReport({ history, findings, ...reading, stopped: null }, checked);
};

/**
 * Looks for all anomalies of a history, whichever level is checked.
 * @param findings receives anomalies as they are found, so that they outlast a limit.
 * @throws UsageError if the history is empty, or writes a value twice
 */
function* analyse(history: TxnHistory, findings: TxnFindings): Work {
  if (history.size === 0) throw new UsageError("no transactions in this history");
  const graph = new Dependencies(history);
  const analyseKeys = history.hasRegisters ? analyseRegisters : analyseLists;
  const { explain, conclude } = yield* analyseKeys(history, graph, findings);
  graph.addProcessOrder();
  graph.addRealTimeOrder();
  yield;
  yield* findCycles(graph, { history, explain, findings });
  conclude?.();
}

interface TxnLimits {
  /** For reading and checking together. Default: unlimited. */
  readonly seconds?: number | undefined;
  /** The MiB by which the process may grow. Default: the memory that is free. */
  readonly memory?: number | undefined;
  /** Called often, with the number of transactions that were read and the seconds so far. */
  readonly onProgress?: (phase: "read" | "checking", transactions: number, seconds: number) => void;
}

/** The number of small steps of work between two looks at the limits. */
const POLL_INTERVAL = 2 ** 12;

/** Checks a history of transactions within limits of time and memory, once for all levels. */
export class LimitedCheck {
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
   * @param initial the value of each register before its first write, if it is stated.
   * @throws UsageError if the history is malformed
   */
  async read(
    source: (consume: Consumer<unknown>) => Consumed<unknown> | Promise<Consumed<unknown>>,
    initial?: Json,
  ): Promise<void> {
    await this.#untilLimit(async () => {
      this.#reading = await source((events) =>
        (this.#history = new TxnHistory(() => this.#poll(), initial)).read(events),
      );
    });
  }

  /** @throws UsageError if the history is empty, or writes a value twice */
  async analyse(signal?: AbortSignal): Promise<void> {
    this.#phase = "checking";
    await this.#untilLimit(async () => {
      for (const _ of analyse(this.#history, this.#findings)) {
        if (!this.#pacer.shouldYield) continue;
        await host.pause();
        this.#pacer.begin();
        if (signal?.aborted) throw new Interrupted(CHECK_INTERRUPTED);
        this.#assertWithinLimits();
      }
    });
  }

  /** An anomaly that was found before a limit still excludes its levels. */
  reportFor(level: Level): TransactionsReport {
    const found = { history: this.#history, findings: this.#findings, stopped: this.#stopped };
    return transactionsReport({ ...this.#reading, ...found }, level);
  }

  async #untilLimit(work: () => Promise<void>): Promise<void> {
    try {
      if (this.#stopped === null) await work();
    } catch (error) {
      if (!(error instanceof Interrupted || error instanceof OutOfMemory)) throw error;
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

export const CHECK_INTERRUPTED = "the check was interrupted";
const OUT_OF_MEMORY = "out of memory";

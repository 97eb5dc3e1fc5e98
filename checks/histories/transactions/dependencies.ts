/**
 * The transaction dependency graph (Adya's serialization graph, as in Elle).
 *
 * The vertices are the transactions, followed by junctions: auxiliary vertices that keep the number
 * of edges linear where many transactions all precede many others.
 */
import { firstIndex } from "../../base/collections.ts";
import { type Order, ORDERS } from "../../results/levels.ts";
import { Column } from "./column.ts";
import { type TxnHistory, MISSING } from "./history.ts";
import type { TxnNames } from "./steps.ts";

/**
 * The kinds of edge from transaction T1 to T2:
 * - `ww`: write dependency. T2 wrote a key after T1.
 * - `wr`: read dependency. T2 read a version that T1 wrote.
 * - `rw`: anti-dependency. T1 read a version that T2 overwrote.
 * - `snapshot`: T1 must precede T2 if transactions run on snapshots. For example, T1 wrote a key
 *   after reading a version that T2 overwrote: if T1's write came second, an update was lost.
 * - `order`: T1 completed before T2 began, in its process or in real time.
 * - `junction`: leaves an auxiliary vertex, and adds no dependency itself.
 */
export const EDGE_KINDS = ["ww", "wr", "rw", "snapshot", "order", "junction"] as const;
export type EdgeKind = (typeof EDGE_KINDS)[number];

/** The evidence for a dependency edge, kept so that a cycle can be explained to the user. */
export interface Cause {
  /**
   * The ordering guarantee that this dependency relies on: none, the order within each client
   * process, or real time. An isolation level without that guarantee ignores the edge.
   */
  readonly order: Order;
  /** The index in `TxnHistory.keys` of the key that causes the dependency, or `MISSING`. */
  readonly key: number;
  /**
   * The version of the key that the edge's source read or wrote: for a list its length, and for a
   * register the number of the transaction that wrote it.
   */
  readonly version: number;
}

export interface TxnEdge extends Cause {
  readonly from: number;
  readonly to: number;
  readonly kind: EdgeKind;
}

/** The callbacks that `analyseLists` and `analyseRegisters` return after adding their edges. */
export interface KeyAnalysis {
  /**
   * Describes the reads and writes that cause an edge, such as
   * `T2 read 1 in x, which T1 had appended`.
   */
  readonly explain: (edge: TxnEdge, txnName: TxnNames) => string;
  /** Runs any checks that must follow the search for cycles. */
  readonly conclude?: () => void;
  /** Whether some list has several appends that no read returned, so that their order is unknown. */
  readonly hasUnordered?: boolean;
}

const NO_CAUSE: Cause = { order: "none", key: MISSING, version: MISSING };

/**
 * Ordering each of j transactions before each of k others takes j × k direct edges. `fanTo` adds
 * direct edges if j or k is at most this number, and otherwise routes the edges through auxiliary
 * vertices.
 */
const FEW = 4;

export class Dependencies {
  /** The number of transactions. They are the lowest-numbered vertices of the graph. */
  readonly transactions: number;
  size: number;
  /** The source vertex of each edge, by edge index. */
  readonly froms = new Column();
  readonly tos = new Column();
  /** For each edge, its index in `EDGE_KINDS` times 4, plus its index in `ORDERS`. */
  readonly #labels = new Column();
  readonly #keys = new Column();
  readonly #versions = new Column();
  readonly #history: TxnHistory;
  readonly #observed = new Set<number>();

  constructor(history: TxnHistory) {
    this.#history = history;
    this.transactions = history.size;
    this.size = history.size;
  }

  /**
   * Records that a transaction's write was read. If its outcome was unknown, it then counts as
   * committed.
   */
  observe(txn: number): void {
    if (this.#history.outcomes[txn] === "unknown") this.#observed.add(txn);
  }

  isCommitted(txn: number): boolean {
    return this.#history.outcomes[txn] === "committed" || this.#observed.has(txn);
  }

  add(from: number, to: number, kind: EdgeKind, { order, key, version }: Cause = NO_CAUSE): void {
    if (from === to) return;
    this.#history.poll();
    this.froms.push(from);
    this.tos.push(to);
    this.#labels.push((EDGE_KINDS.indexOf(kind) << 2) | ORDERS.indexOf(order));
    this.#keys.push(key);
    this.#versions.push(version);
  }

  kindAt(edge: number): number {
    return this.#labels.get(edge) >> 2;
  }

  orderAt(edge: number): number {
    return this.#labels.get(edge) & 3;
  }

  edgeAt(edge: number): TxnEdge {
    return {
      from: this.froms.get(edge),
      to: this.tos.get(edge),
      kind: EDGE_KINDS[this.kindAt(edge)]!,
      order: ORDERS[this.orderAt(edge)]!,
      key: this.#keys.get(edge),
      version: this.#versions.get(edge),
    };
  }

  /**
   * Returns a function that records that the transaction `from` precedes every transaction in
   * `members`, except itself. For a large list, the edges go through shared auxiliary vertices, so
   * each call adds at most two edges instead of one per member.
   * @param uses roughly how often the returned function will be called, if known.
   */
  fanTo(
    members: readonly number[],
    uses = Infinity,
  ): (from: number, kind: EdgeKind, cause: Cause) => void {
    if (uses < Infinity && Math.min(members.length, uses) <= FEW)
      return (from, kind, cause) => {
        for (const member of members) this.add(from, member, kind, cause);
      };

    const positions = new Map(members.map((member, position) => [member, position]));
    const suffixes = this.#chain(members.toReversed()).toReversed();
    const prefixes = this.#chain(members);
    return (from, kind, cause) => {
      const position = positions.get(from) ?? MISSING;
      for (const junction of [prefixes[position - 1], suffixes[position + 1]])
        if (junction !== undefined) this.add(from, junction, kind, cause);
    };
  }

  /**
   * Adds edges between successive transactions of each process. A transaction with an unknown
   * outcome gets no outgoing edge, since it may take effect after later ones.
   */
  addProcessOrder(): void {
    const { processes, outcomes } = this.#history;
    const cause = { ...NO_CAUSE, order: "process" } as const;
    const latest = new Map<number, number>();
    for (let txn = 0; txn < this.transactions; txn++) {
      const process = processes.get(txn);
      if (process === MISSING || !this.isCommitted(txn)) continue;
      if (latest.has(process)) this.add(latest.get(process)!, txn, "order", cause);
      if (outcomes[txn] === "committed") latest.set(process, txn);
    }
  }

  /**
   * Adds real-time order with a linear number of edges. Each commit gets an auxiliary vertex (a
   * junction), with edges to the next commit's junction and to the transactions invoked in between.
   */
  addRealTimeOrder(): void {
    const { starts, ends, outcomes } = this.#history;
    const cause = { ...NO_CAUSE, order: "real-time" } as const;
    const first = this.size;
    const commits = [] as number[];
    for (let txn = 0; txn < this.transactions; txn++) {
      if (starts.get(txn) === MISSING || !this.isCommitted(txn)) continue;
      const earlier = firstIndex(commits, (end) => end >= starts.get(txn));
      if (earlier > 0) this.add(first + earlier - 1, txn, "junction");
      if (outcomes[txn] !== "committed") continue;

      const junction = this.size++;
      if (junction > first) this.add(junction - 1, junction, "junction");
      this.add(txn, junction, "order", cause);
      commits.push(ends.get(txn));
    }
  }

  /** Adds and returns a chain of auxiliary vertices, of which the i-th reaches `members[0..i]`. */
  #chain(members: readonly number[]): readonly number[] {
    return members.map((member, position) => {
      const junction = this.size++;
      this.add(junction, member, "junction");
      if (position > 0) this.add(junction, junction - 1, "junction");
      return junction;
    });
  }
}

/** A computation that yields wherever it can pause, so that its caller can handle signals. */
export type Work<T = void> = Generator<void, T, void>;

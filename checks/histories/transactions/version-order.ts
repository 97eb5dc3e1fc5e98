/**
 * Infers part of the order in which transactions wrote a register (its version order). Unlike a
 * read of a list, a read of a register shows no earlier values. So two writes are ordered only
 * where the isolation level being checked leaves no choice.
 *
 * A version is the last write of a transaction, and has that transaction's number.
 */
import { firstIndex } from "../../base/collections.ts";
import type { Order } from "../../results/levels.ts";
import type { Dependencies } from "./dependencies.ts";
import { type TxnHistory, MISSING } from "./history.ts";
import type { Register } from "./registers.ts";

/** The version before all writes. */
export const INITIAL = MISSING;

/** The evidence that one version follows another. */
interface Succession {
  /**
   * What the isolation level must guarantee for this ordering of two writes to be valid: that
   * transactions take effect in each client's order (`process`), in `real-time` order, or neither
   * (`none`).
   */
  readonly order: Order;
  /** The transaction that read or wrote the older version of the register. */
  readonly earlier: number;
  /**
   * The transaction that read or wrote the newer version of the register. It equals `earlier` if
   * one transaction read the older version and then overwrote it. Otherwise this transaction must
   * see the effects of `earlier`, for one of two reasons: it has read another write of `earlier`,
   * or it follows `earlier` in client order or real time.
   */
  readonly later: number;
}

export interface VersionOrder {
  /** The transactions that read each version, other than its writer. */
  readonly readers: ReadonlyMap<number, ReadonlySet<number>>;
  /**
   * For each written version of the register, the versions known to be newer, with the evidence.
   * The initial version has no entry, since it precedes all others.
   */
  readonly successors: ReadonlyMap<number, ReadonlyMap<number, Succession>>;
}

export interface OrderEvidence {
  readonly history: TxnHistory;
  readonly graph: Dependencies;
  /**
   * For each step of the history, the transaction whose write it read; `MISSING` if there is none.
   */
  readonly writers: Int32Array;
}

/**
 * How one committed transaction used a register. `first` and `last` are the first and last values
 * that it read or wrote, each identified by the transaction that wrote the value.
 */
interface Access {
  readonly txn: number;
  /** The index, among all steps, of the transaction's first access to the register. */
  readonly at: number;
  readonly first: number;
  last: number;
}

/**
 * Limits the search for evidence that one version of a register precedes another. For each
 * transaction's access to the register, only this many neighbouring steps or preceding transactions
 * are examined. This keeps the work linear in the history's length.
 */
const NEAR = 16;

export const versionOrderOf = (register: Register, evidence: OrderEvidence): VersionOrder => {
  const { history, graph, writers } = evidence;
  const { steps, writeOf, lastWriteOf, initial } = register;
  const readers = new Map<number, Set<number>>();
  const successors = new Map<number, Map<number, Succession>>();
  // Records why the write `newer` must follow `older`. Only the first reason for a pair is kept, so
  // the code below starts with the reasons that are valid at the most isolation levels. Reasons
  // that rely on client order or real-time order come last.
  const addSuccessor: AddSuccessor = (older, newer, order, earlier, later) => {
    history.poll();
    if (older === newer || older === INITIAL || newer === INITIAL) return;
    const known = successors.getOrInsertComputed(older, () => new Map());
    if (!known.has(newer)) known.set(newer, { order, earlier, later });
  };

  const accesses: Access[] = [];
  for (const { at, txn, value, isWrite } of steps) {
    history.poll();
    const write = writeOf.get(value);
    const version = write?.txn ?? INITIAL;
    const isValid =
      write === undefined
        ? value === initial
        : lastWriteOf.get(version) === write && graph.isCommitted(version);
    if (!isValid) continue;

    if (accesses.at(-1)?.txn === txn) accesses.at(-1)!.last = version;
    else accesses.push({ txn, at, first: version, last: version });
    if (isWrite || version === txn) continue;
    readers.getOrInsertComputed(version, () => new Set()).add(txn);
    if (at < (lastWriteOf.get(txn)?.at ?? MISSING)) addSuccessor(version, txn, "none", txn, txn);
  }

  // Suppose `writer` wrote this register x and also y, and `txn` read that write of y. Then the
  // snapshot of `txn` includes the write of x too. So the first value of x that `txn` accesses is
  // that write or a newer one.
  for (const { txn, at, first } of accesses) {
    const [from, to] = history.rangeOf(txn);
    for (let step = Math.max(from, at - NEAR); step < Math.min(to, at + NEAR); step++) {
      const writer = writers[step]!;
      if (writer !== txn && lastWriteOf.has(writer) && graph.isCommitted(writer))
        addSuccessor(writer, first, "none", writer, txn);
    }
  }

  inferFromProcessOrder(accesses, history, addSuccessor);
  inferFromRealTime(accesses, history, addSuccessor);
  return { readers, successors };
};

type AddSuccessor = (
  older: number,
  newer: number,
  order: Order,
  earlier: number,
  later: number,
) => void;

const inferFromProcessOrder = (
  accesses: readonly Access[],
  history: TxnHistory,
  addSuccessor: AddSuccessor,
): void => {
  const latest = new Map<number, Access>();
  for (const access of accesses) {
    const process = history.processes.get(access.txn);
    const before = latest.get(process);
    if (before !== undefined)
      addSuccessor(before.last, access.first, "process", before.txn, access.txn);
    if (process !== MISSING && history.outcomes[access.txn] === "committed")
      latest.set(process, access);
  }
};

const inferFromRealTime = (
  accesses: readonly Access[],
  history: TxnHistory,
  addSuccessor: AddSuccessor,
): void => {
  const { starts, ends, outcomes } = history;
  const ended = [] as Access[];
  const times = [] as number[];
  for (const access of accesses) {
    const { txn, first } = access;
    if (starts.get(txn) === MISSING) continue;
    const count = firstIndex(times, (end) => end >= starts.get(txn));
    // Order `txn` after the transactions that ended before it began, latest first. Stop where
    // transitivity does the rest: if A ended before B began, and B is already ordered before `txn`,
    // then A needs no edge.
    let covered = MISSING;
    for (let at = count - 1; at >= Math.max(0, count - NEAR) && times[at]! > covered; at--) {
      const before = ended[at]!;
      addSuccessor(before.last, first, "real-time", before.txn, txn);
      covered = Math.max(covered, starts.get(before.txn));
    }

    if (outcomes[txn] !== "committed" || access.last === INITIAL) continue;
    ended.push(access);
    times.push(ends.get(txn));
  }
};

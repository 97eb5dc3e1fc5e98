/**
 * Decides the snapshot and serializable levels exactly for a short history of registers, by a
 * search for an order of begins and commits. The problem is NP-complete, so the search has a
 * budget.
 *
 * After Biswas and Enea, "On the Complexity of Checking Transactional Consistency" (2019). The
 * search never lets a commit overwrite a version that a transaction yet to begin has to read. Under
 * that rule the order of past events does not matter, so a search state is just the sets of begun
 * and committed transactions.
 */
import { levelsAtLeast, type Order, ORDERS } from "../../results/levels.ts";
import type { TxnFindings } from "./finding.ts";
import { MISSING } from "./history.ts";
import type { OrderEvidence } from "./version-order.ts";

const MAX_STEPS = 1000;
/**
 * The work limit, counted in transactions examined. Snapshot isolation and serializability each get
 * this much.
 */
const BUDGET = 1_000_000;

const ANOMALY_OF = { snapshots: "no-snapshot-order", serial: "no-serial-order" } as const;
const IN_ORDER: Readonly<Record<Order, string>> = {
  none: "",
  process: " that keeps the order of each process",
  "real-time": " that respects real time",
};

/**
 * For each snapshot or serializable level that is not yet known to be violated, searches for an
 * order of transactions that satisfies it, and adds an anomaly if there is none.
 * @returns false if the history was too long, or the budget too small, to decide every level.
 */
export const searchOrders = (evidence: OrderEvidence, findings: TxnFindings): boolean => {
  const { history, graph } = evidence;
  if (history.steps > MAX_STEPS || history.size > MAX_STEPS) return false;

  const committed = [...history.outcomes.keys()].filter((txn) => graph.isCommitted(txn));
  let isDecided = true;
  for (const isolation of ["snapshots", "serial"] as const) {
    const budget = { left: BUDGET };
    const tryOrdering = (members: readonly number[], order: Order): boolean | null =>
      budget.left < 0
        ? null
        : searchSchedule(rulesOf(members, order, isolation, evidence, budget), budget);

    // Try the isolation level's variants from strongest to weakest: transactions must keep their
    // real-time order, only their order within each process, or no order. The strongest has the
    // fewest schedules to search, and if it holds, so do the others.
    let refuted: Order | null = null;
    for (const order of ORDERS.toReversed()) {
      if (findings.excludes(levelsAtLeast(isolation, order)[0]!)) continue;
      const found = tryOrdering(committed, order);
      isDecided &&= found !== null;
      if (found !== false) break;
      refuted = order;
    }
    if (refuted === null) continue;

    // Minimize the counterexample: drop each transaction without which there is still no order.
    let transactions = committed;
    for (const txn of committed.toReversed()) {
      const rest = transactions.filter((other) => other !== txn);
      if (tryOrdering(rest, refuted) === false) transactions = rest;
    }
    findings.add({
      name: ANOMALY_OF[isolation],
      transactions,
      why: [`in every order of these transactions${IN_ORDER[refuted]}, one reads another value`],
      forbiddenBy: levelsAtLeast(isolation, refuted),
    });
  }
  return isDecided;
};

interface Budget {
  left: number;
}

/** When a transaction may begin and commit. Sets of transactions are bit masks. */
interface Constraints {
  readonly self: bigint;
  /** The bit mask of the transactions that must commit before this transaction begins. */
  readonly after: bigint;
  /** The bit mask of the transactions that must not run concurrently with this transaction. */
  readonly rivals: bigint;
  /**
   * The reads of keys that this transaction writes. In each, the transaction `reader` saw a value
   * written by `writer`. This transaction must not commit between `writer`'s commit and `reader`'s
   * begin, or `reader` would have seen this transaction's value instead. For a read of the initial
   * value, `writer` is the empty mask, which counts as committed.
   */
  readonly hides: readonly { readonly writer: bigint; readonly reader: bigint }[];
}

/**
 * Derives when each transaction in `members` may begin and commit. Reads of values written by
 * non-members are ignored, so that any subset of the history can be tested.
 */
const rulesOf = (
  members: readonly number[],
  order: Order,
  isolation: keyof typeof ANOMALY_OF,
  { history, writers }: OrderEvidence,
  budget: Budget,
): readonly Constraints[] => {
  const { starts, ends, processes, outcomes } = history;
  const bits = new Map(members.map((txn, at) => [txn, 1n << BigInt(at)]));
  const maskOf = (txns: readonly number[]): bigint =>
    txns.reduce((mask, txn) => mask | (bits.get(txn) ?? 0n), 0n);

  const steps = members.flatMap((txn) => history.stepsOf(txn));
  const writes = steps.filter(({ isWrite }) => isWrite);
  // A read's writer is `MISSING` if no transaction wrote the value. That counts as a read of the
  // initial value, so the reader must begin before any write to that key commits.
  const reads = steps
    .filter(({ isWrite }) => !isWrite)
    .map(({ at, txn, key }) => ({ txn, key, writer: writers[at]! }))
    .filter(({ txn, writer }) => writer === MISSING || (writer !== txn && bits.has(writer)));
  // Whether `first` must commit before `second` begins, by process order or real time. A process or
  // start is `MISSING` if the history does not record it, and then implies no order.
  const precedes = (first: number, second: number): boolean =>
    first < second &&
    outcomes[first] === "committed" &&
    ((processes.get(first) !== MISSING && processes.get(first) === processes.get(second)) ||
      (order === "real-time" &&
        starts.get(first) !== MISSING &&
        ends.get(first) < starts.get(second)));

  budget.left -= members.length * steps.length;
  return members.map((txn) => {
    const keys = new Set(writes.filter((write) => write.txn === txn).map(({ key }) => key));
    const sources = reads.filter((read) => read.txn === txn).map(({ writer }) => writer);
    const earlier = order === "none" ? [] : members.filter((other) => precedes(other, txn));
    const rivals = writes.filter(({ key }) => keys.has(key)).map((write) => write.txn);
    return {
      self: maskOf([txn]),
      after: maskOf([...sources, ...earlier]),
      rivals: maskOf(isolation === "serial" ? members : rivals),
      hides: reads
        .filter((read) => keys.has(read.key))
        .map((read) => ({ writer: maskOf([read.writer]), reader: maskOf([read.txn]) })),
    };
  });
};

/**
 * Searches depth-first for an order of begins and commits that meets all constraints. Returns
 * whether one exists, or null if the budget runs out.
 */
const searchSchedule = (rules: readonly Constraints[], budget: Budget): boolean | null => {
  const everyone = (1n << BigInt(rules.length)) - 1n;
  const visited = new Set<string>();
  const stack: (readonly [begun: bigint, committed: bigint])[] = [[0n, 0n]];
  while (stack.length > 0) {
    const [begun, committed] = stack.pop()!;
    if (committed === everyone) return true;

    const state = `${begun.toString(32)} ${committed.toString(32)}`;
    if (visited.has(state)) continue;
    visited.add(state);
    budget.left -= rules.length;
    if (budget.left < 0) return null;

    const running = begun & ~committed;
    const mayCommit = ({ self, hides }: Constraints): boolean =>
      (running & self) !== 0n &&
      hides.every(({ writer, reader }) => (begun & reader) !== 0n || (writer & ~committed) !== 0n);
    const mayBegin = ({ self, after, rivals }: Constraints): boolean =>
      (begun & self) === 0n && (after & ~committed) === 0n && (rivals & running) === 0n;

    // Two kinds of transaction can be committed at once without losing a solution, so no
    // alternatives are tried: a running transaction that may commit, and a transaction that may
    // begin and overwrites nothing that others read.
    const forced = rules.find(
      (rule) => mayCommit(rule) || (mayBegin(rule) && rule.hides.length === 0),
    );
    if (forced !== undefined) stack.push([begun | forced.self, committed | forced.self]);
    else
      for (const { self } of rules.filter(mayBegin).toReversed())
        stack.push([begun | self, committed]);
  }
  return false;
};

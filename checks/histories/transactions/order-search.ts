/**
 * Decides the snapshot and serializable levels exactly for a short history of registers, by a search
 * for an order of begins and commits. The problem is NP-complete, so the search has a budget.
 *
 * Biswas and Enea, "On the Complexity of Checking Transactional Consistency" (2019): if no write
 * may hide a version that is still to be read, a state is just the set of events so far.
 */
import { levelsFrom, type Order, ORDERS } from "../../results/levels.ts";
import type { TxnFindings } from "./finding.ts";
import { MISSING } from "./history.ts";
import type { Evidence } from "./version-order.ts";

const MAX_STEPS = 1000;
/** For each isolation, how often the search may look at a transaction. */
const BUDGET = 1_000_000;

const ANOMALY_OF = { snapshots: "no-snapshot-order", serial: "no-serial-order" } as const;
const IN_ORDER: Readonly<Record<Order, string>> = {
  none: "",
  process: " that keeps the order of each process",
  "real-time": " that respects real time",
};

/**
 * Adds an anomaly for the levels that no other excludes, and that no order satisfies.
 * @returns whether it decided all of them.
 */
export const searchOrders = (evidence: Evidence, findings: TxnFindings): boolean => {
  const { history, graph } = evidence;
  if (history.steps > MAX_STEPS || history.size > MAX_STEPS) return false;
  const all = [...history.outcomes.keys()].filter((by) => graph.isCommitted(by));
  let isDecided = true;
  for (const isolation of ["snapshots", "serial"] as const) {
    const budget = { left: BUDGET };
    const exists = (members: readonly number[], order: Order): boolean | null =>
      budget.left < 0
        ? null
        : hasOrder(rulesOf(members, order, isolation, evidence, budget), budget);
    // A stronger order leaves fewer choices, and what satisfies it satisfies the weaker ones.
    let refuted: Order | null = null;
    for (const order of ORDERS.toReversed()) {
      if (findings.excludes(levelsFrom(isolation, order)[0]!)) continue;
      const found = exists(all, order);
      isDecided &&= found !== null;
      if (found !== false) break;
      refuted = order;
    }
    if (refuted === null) continue;
    let transactions = all;
    for (const by of all.toReversed()) {
      const rest = transactions.filter((other) => other !== by);
      if (exists(rest, refuted) === false) transactions = rest;
    }
    findings.add({
      name: ANOMALY_OF[isolation],
      transactions,
      why: [`in every order of these transactions${IN_ORDER[refuted]}, one reads another value`],
      forbiddenBy: levelsFrom(isolation, refuted),
    });
  }
  return isDecided;
};

interface Budget {
  left: number;
}

/** When a transaction may begin and commit. Sets of transactions are bit masks. */
interface Rule {
  readonly self: bigint;
  /** Those that must have committed before it begins, and those that must not be running. */
  readonly after: bigint;
  readonly rivals: bigint;
  /** The reads of the keys that it writes. Once `writer` has committed, `reader` must begin first. */
  readonly hides: readonly { readonly writer: bigint; readonly reader: bigint }[];
}

/** Ignores the reads of what other transactions than the members wrote. */
const rulesOf = (
  members: readonly number[],
  order: Order,
  isolation: keyof typeof ANOMALY_OF,
  { history, writers }: Evidence,
  budget: Budget,
): readonly Rule[] => {
  const { starts, ends, processes, outcomes } = history;
  const bits = new Map(members.map((by, at) => [by, 1n << BigInt(at)]));
  const maskOf = (some: readonly number[]): bigint =>
    some.reduce((mask, by) => mask | (bits.get(by) ?? 0n), 0n);
  const steps = members.flatMap((by) => history.stepsOf(by));
  const writes = steps.filter(({ isWrite }) => isWrite);
  const reads = steps
    .filter(({ isWrite }) => !isWrite)
    .map(({ at, by, key }) => ({ by, key, writer: writers[at]! }))
    .filter(({ by, writer }) => writer === MISSING || (writer !== by && bits.has(writer)));
  const precedes = (one: number, other: number): boolean =>
    one < other &&
    outcomes[one] === "committed" &&
    ((processes.get(one) !== MISSING && processes.get(one) === processes.get(other)) ||
      (order === "real-time" && starts.get(one) !== MISSING && ends.get(one) < starts.get(other)));
  budget.left -= members.length * steps.length;
  return members.map((by) => {
    const keys = new Set(writes.filter((write) => write.by === by).map(({ key }) => key));
    const sources = reads.filter((read) => read.by === by).map(({ writer }) => writer);
    const earlier = order === "none" ? [] : members.filter((other) => precedes(other, by));
    const rivals = writes.filter(({ key }) => keys.has(key)).map((write) => write.by);
    return {
      self: maskOf([by]),
      after: maskOf([...sources, ...earlier]),
      rivals: maskOf(isolation === "serial" ? members : rivals),
      hides: reads
        .filter((read) => keys.has(read.key))
        .map((read) => ({ writer: maskOf([read.writer]), reader: maskOf([read.by]) })),
    };
  });
};

/** Depth-first search; null if the budget runs out. */
const hasOrder = (rules: readonly Rule[], budget: Budget): boolean | null => {
  const everyone = (1n << BigInt(rules.length)) - 1n;
  const visited = new Set<string>();
  const stack: (readonly [begun: bigint, committed: bigint])[] = [[0n, 0n]];
  while (stack.length > 0) {
    const [begun, committed] = stack.pop()!;
    if (committed === everyone) return true;
    const state = `${begun.toString(32)} ${committed.toString(32)}`;
    if (visited.has(state)) continue;
    visited.add(state);
    if ((budget.left -= rules.length) < 0) return null;
    const running = begun & ~committed;
    const mayCommit = ({ self, hides }: Rule): boolean =>
      (running & self) !== 0n &&
      hides.every(({ writer, reader }) => (begun & reader) !== 0n || (writer & ~committed) !== 0n);
    const mayBegin = ({ self, after, rivals }: Rule): boolean =>
      (begun & self) === 0n && (after & ~committed) === 0n && (rivals & running) === 0n;
    // Nothing is gained by delaying a commit, or a transaction whose keys nobody reads.
    const done = rules.find(
      (rule) => mayCommit(rule) || (mayBegin(rule) && rule.hides.length === 0),
    );
    if (done !== undefined) stack.push([begun | done.self, committed | done.self]);
    else
      for (const { self } of rules.filter(mayBegin).toReversed())
        stack.push([begun | self, committed]);
  }
  return false;
};

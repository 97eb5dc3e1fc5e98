/** Finds anomalies that are dependency cycles: G0, G1c, G-single, G2 and their variants. */
import {
  type AnomalyName,
  type Isolation,
  levelsAtLeast,
  type Order,
} from "../../results/levels.ts";
import type { Dependency } from "../../results/transactions-report.ts";
import { type Cycle, type Pattern, shortestCycle } from "./cycles.ts";
import type { Dependencies, TxnEdge, EdgeKind, Work, KeyAnalysis } from "./dependencies.ts";
import type { TxnFinding, TxnFindings } from "./finding.ts";
import { type TxnHistory, MISSING } from "./history.ts";
import { cyclicPart, type PatternMove, type Subgraph } from "./product-graph.ts";

const moves = (from: number, to: number, ...kinds: readonly EdgeKind[]): readonly PatternMove[] =>
  kinds.map((kind) => ({ from, kind, to }));

/**
 * Builds a pattern that matches the dependency cycles which have at least one edge of the kind
 * `first`, and otherwise only edges of the kinds in `others`.
 */
const anyOf = (first: EdgeKind, ...others: readonly EdgeKind[]): Pattern => ({
  first: { from: 0, kind: first, to: 0 },
  others: moves(0, 0, ...others),
});

const NOT_RW = ["ww", "wr", "snapshot", "order"] as const;
/** Matches dependency cycles with no two adjacent `rw` edges (G-single, G-nonadjacent). */
const NONADJACENT: Pattern = {
  first: { from: 0, kind: "rw", to: 1 },
  others: [...moves(0, 0, ...NOT_RW), ...moves(1, 0, ...NOT_RW)],
};
/** Matches dependency cycles with two adjacent `rw` edges (G2, write skew). */
const ADJACENT: Pattern = {
  first: { from: 0, kind: "rw", to: 1 },
  others: [...moves(0, 0, "rw", ...NOT_RW), ...moves(1, 0, "rw")],
};
const SNAPSHOTS = anyOf("snapshot", "ww", "wr", "order");

type Forbidden = readonly [isolation: Isolation, cycle: Pattern, withOrder?: Pattern];

/**
 * The dependency cycles that each degree of isolation forbids, from read uncommitted (`writes`) up
 * to serializability (`serial`). Each degree also forbids the cycles of earlier rows. A row's third
 * element, if any, is the pattern to use instead when process order or real-time order is also
 * required.
 */
const FORBIDDEN: readonly Forbidden[] = [
  ["writes", anyOf("ww"), anyOf("order", "ww")],
  ["reads", anyOf("wr", "ww"), anyOf("order", "ww", "wr")],
  ["snapshots", NONADJACENT],
  ["snapshots", SNAPSHOTS],
  ["serial", ADJACENT],
];

interface Context extends Pick<KeyAnalysis, "explain"> {
  readonly history: TxnHistory;
  /** The anomalies so far, to which the cycles are added. */
  readonly findings: TxnFindings;
}

/** Finds a shortest dependency cycle of each kind. */
export function* findCycles(graph: Dependencies, context: Context): Work {
  const inRealTime = cyclicPart(graph, "real-time");
  if (inRealTime.edges.length === 0) return;
  yield;
  const inProcesses = cyclicPart(graph, "process", inRealTime.edges);
  yield;

  yield* findWithoutOrder(cyclicPart(graph, "none", inProcesses.edges), context);
  const remaining = FORBIDDEN.filter(([isolation]) => !isExcluded(isolation, context));
  yield* findWithOrder(inProcesses, "process", remaining, context);
  if (context.history.hasInvocations)
    yield* findWithOrder(inRealTime, "real-time", remaining, context);
}

const isExcluded = (isolation: Isolation, { findings }: Context): boolean =>
  findings.excludes(levelsAtLeast(isolation, "none")[0]!);

function* findWithoutOrder(subgraph: Subgraph, context: Context): Work {
  const { history, findings } = context;
  const isWanted = findings.has("lost-update") ? isNotLostUpdate : undefined;
  for (const [isolation, pattern] of FORBIDDEN) {
    const mayGiveUp = isExcluded(isolation, context);
    // `SNAPSHOTS` matches cycles with a `snapshot` edge (see `EDGE_KINDS`), which violate snapshot
    // isolation. Skip that pattern if an anomaly has already ruled out snapshot isolation, since
    // its cycle would usually show the same anomaly again.
    if (subgraph.edges.length === 0 || (pattern === SNAPSHOTS && mayGiveUp)) continue;
    const cycle = yield* shortestCycle(subgraph, pattern, { mayGiveUp, isWanted });
    if (cycle !== null) findings.add(findingOf(nameOf(cycle.edges, history), cycle, context));
    yield;
  }
}

/**
 * Looks for dependency cycles that appear only once the edges of `order` are added: each client's
 * order of transactions, or real-time order. For example, a history may be serializable but not
 * strictly serializable. Reports one cycle, for the weakest isolation level that is violated.
 * @param remaining the rows of `FORBIDDEN` whose degree of isolation holds without those edges.
 */
function* findWithOrder(
  subgraph: Subgraph,
  order: Order,
  remaining: readonly Forbidden[],
  context: Context,
): Work {
  if (subgraph.edges.length === 0) return;

  for (const [isolation, unordered, pattern = unordered] of remaining) {
    const cycle = yield* shortestCycle(subgraph, pattern, { mayGiveUp: false });
    yield;
    if (cycle === null) continue;

    const finding = findingOf(order === "process" ? "session" : "real-time", cycle, context);
    return context.findings.add({ ...finding, forbiddenBy: levelsAtLeast(isolation, order) });
  }
}

const isRw = ({ kind }: TxnEdge): boolean => kind === "rw";

/** False for a cycle of two anti-dependencies on one key: that is reported as a lost update. */
const isNotLostUpdate = (edges: readonly TxnEdge[]): boolean =>
  edges.length > 2 ||
  edges.some(({ kind }) => kind !== "rw" && kind !== "snapshot") ||
  edges[0]!.key !== edges[1]!.key;

const nameOf = (edges: readonly TxnEdge[], { writes }: TxnHistory): AnomalyName => {
  if (writes === null) return "long-fork";

  const has = (kind: EdgeKind): boolean => edges.some((edge) => edge.kind === kind);
  const antiDependencies = edges.filter(isRw).length;
  if (antiDependencies === 0 && !has("snapshot")) return has("wr") ? "G1c" : "G0";
  if (antiDependencies <= 1) return "G-single";
  const isAdjacent = edges.some((edge, at) => isRw(edge) && isRw(edges.at(at - 1)!));
  if (!isAdjacent) return "G-nonadjacent";
  return edges.length === 2 ? "write-skew" : "G2";
};

const findingOf = (
  name: AnomalyName,
  { edges, isShortest }: Cycle,
  { history, explain }: Context,
): TxnFinding => {
  // Number the cycle's transactions first, as T1, T2, ... Any other transaction that the
  // explanation mentions gets a later number.
  const numbers = new Map(edges.map(({ from }, at) => [from, at + 1]));
  const txnName = (txn: number): string => {
    if (!numbers.has(txn)) numbers.set(txn, numbers.size + 1);
    return `T${numbers.get(txn)}`;
  };

  const links = edges.map((edge) => {
    const evidence = new Set<number>();
    const cite = (txn: number): string => {
      const cited = txnName(txn);
      const index = numbers.get(txn)! - 1;
      if (index >= edges.length) evidence.add(index);
      return cited;
    };

    const before = txnName(edge.from);
    const after = txnName(edge.to);
    const { kind, key } = dependencyOf(edge, name, history);
    const orderReason =
      kind === "process"
        ? `the same process ran ${before} and then ${after}`
        : `${before} had ended when ${after} began`;
    const text = `${before} before ${after}: ${key === null ? orderReason : explain(edge, cite)}`;
    return {
      text,
      dependency: { kind, key, ...(evidence.size > 0 && { evidence: [...evidence] }) },
    };
  });

  const cycle = links.map(({ dependency }) => dependency);
  const why = links.map(({ text }) => text);
  if (!isShortest) why.push("There may be a shorter cycle: the search hit its limit.");
  return { name, transactions: [...numbers.keys()], why, cycle };
};

const dependencyOf = (edge: TxnEdge, name: AnomalyName, history: TxnHistory): Dependency => {
  const { kind, key, from, to } = edge;
  if (kind === "order" || kind === "junction") {
    const isTimed = history.starts.get(from) !== MISSING && history.starts.get(to) !== MISSING;
    return { kind: name === "real-time" && isTimed ? name : "process", key: null };
  }
  const snapshotKind = history.writes === null ? "rw" : "ww";
  return { kind: kind === "snapshot" ? snapshotKind : kind, key: history.keyText(key) };
};

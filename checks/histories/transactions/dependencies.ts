/**
 * Builds the transaction dependency graph (Adya's serialization graph, as in Elle).
 *
 * The vertices are the transactions, followed by junctions: auxiliary vertices that keep the number
 * of edges linear where many transactions all precede many others.
 */
import type { Transaction } from "./history.ts";
import type { List } from "./lists.ts";

/**
 * The kinds of edge from transaction T1 to T2:
 * - `ww`: write dependency. T2 appended to a list directly after T1.
 * - `wr`: read dependency. T2 read a list whose last element T1 appended.
 * - `rw`: anti-dependency. T1 read a list before T2 appended to it.
 * - `update`: an `rw` where T1 also appended to the list, in unknown order. If T1's append came
 *   second, an update was lost; so at levels that forbid lost updates this is a `ww`.
 * - `time`: real-time order. T1 completed before T2 was invoked.
 * - `junction`: leaves an auxiliary vertex, and adds no dependency itself.
 */
export type Kind = "ww" | "wr" | "rw" | "update" | "time" | "junction";

export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly kind: Kind;
  /**
   * The list (key) that causes this dependency edge, if any; `seen` counts the versions of it that
   * the source transaction read or wrote.
   */
  readonly list: List | null;
  readonly seen: number;
}

export interface Dependencies {
  /** The number of transactions. They are the lowest-numbered vertices of the graph. */
  readonly transactions: number;
  readonly size: number;
  readonly edges: readonly Edge[];
}

/** Infers the dependency graph from the transactions' reads, appends and real-time order. */
export const dependenciesOf = (
  transactions: readonly Transaction[],
  lists: readonly List[],
): Dependencies => {
  const graph = new Graph(transactions.length);
  const observed = new Set(lists.flatMap(({ versions }) => versions.map(({ by }) => by)));
  const isCommitted = (by: number): boolean =>
    transactions[by]!.outcome === "committed" || observed.has(by);
  for (const list of lists) addList(graph, list, isCommitted);
  addRealTimeEdges(graph, transactions, isCommitted);
  return graph;
};

class Graph implements Dependencies {
  readonly transactions: number;
  size: number;
  readonly edges: Edge[] = [];

  constructor(transactions: number) {
    this.transactions = transactions;
    this.size = transactions;
  }

  add(from: number, to: number, kind: Kind, list: List | null = null, seen = 0): void {
    if (from !== to) this.edges.push({ from, to, kind, list, seen });
  }

  junction(): number {
    return this.size++;
  }
}

const addList = (graph: Graph, list: List, isCommitted: (by: number) => boolean): void => {
  const { versions, positionOf, reads, appenders, lastOf } = list;
  const unseen = new Set<number>();
  for (const [element, by] of appenders)
    if (!positionOf.has(element) && isCommitted(by)) unseen.add(by);
  const later = new Group(graph, [...unseen]);
  const addNext = (from: number, kind: Kind, seen: number): void => {
    const next = versions[seen];
    if (next === undefined) later.addEdges(from, kind, list, seen);
    else graph.add(from, next.by, kind, list, seen);
  };
  for (const [at, { by }] of versions.entries()) addNext(by, "ww", at + 1);
  for (const { by, elements, isPrefix, isOwn } of reads) {
    const last = elements.at(-1);
    const position = last === undefined ? -1 : positionOf.get(last);
    if (position === undefined || !isPrefix || isOwn) continue;
    if (position >= 0) graph.add(versions[position]!.by, by, "wr", list, position + 1);
    addNext(by, "rw", position + 1);
    const isLatest = position + 1 === versions.length;
    if (isLatest && lastOf.has(by)) addNext(by, "update", position + 1);
  }
};

/** Transactions whose appends follow a list's last observed version, in unknown order. */
class Group {
  readonly #graph: Graph;
  readonly #positions: ReadonlyMap<number, number>;
  /**
   * Auxiliary vertices of the dependency graph that reach each suffix (`#after`) and prefix
   * (`#before`) of a group of transactions.
   */
  readonly #after: readonly number[];
  readonly #before: readonly number[];

  constructor(graph: Graph, members: readonly number[]) {
    this.#graph = graph;
    this.#positions = new Map(members.map((member, position) => [member, position]));
    this.#after = this.#chain(members.toReversed()).toReversed();
    this.#before = this.#chain(members);
  }

  /** Adds a dependency edge from a transaction to every other transaction in this group. */
  addEdges(from: number, kind: Kind, list: List, seen: number): void {
    const position = this.#positions.get(from);
    const junctions =
      position === undefined
        ? [this.#after[0]]
        : [this.#before[position - 1], this.#after[position + 1]];
    for (const junction of junctions)
      if (junction !== undefined) this.#graph.add(from, junction, kind, list, seen);
  }

  /**
   * Builds a chain of auxiliary vertices, each with an edge to one transaction and an edge to the
   * previous auxiliary vertex.
   */
  #chain(members: readonly number[]): readonly number[] {
    return members.map((member, position) => {
      const junction = this.#graph.junction();
      this.#graph.add(junction, member, "junction");
      if (position > 0) this.#graph.add(junction, junction - 1, "junction");
      return junction;
    });
  }
}

/**
 * Adds real-time edges in linear size: one auxiliary vertex per commit, with edges to the next such
 * vertex and to the transactions invoked in between.
 */
const addRealTimeEdges = (
  graph: Graph,
  transactions: readonly Transaction[],
  isCommitted: (by: number) => boolean,
): void => {
  const moments = transactions.flatMap(({ start, operation, outcome }, by) => {
    if (start === null || !isCommitted(by)) return [];
    const began = { at: start, by, isEnd: false };
    return outcome === "committed" ? [began, { at: operation, by, isEnd: true }] : [began];
  });
  let last: number | null = null;
  for (const { by, isEnd } of moments.toSorted((a, b) => a.at - b.at)) {
    if (!isEnd && last !== null) graph.add(last, by, "junction");
    if (!isEnd) continue;
    const junction = graph.junction();
    if (last !== null) graph.add(last, junction, "junction");
    graph.add(by, junction, "time");
    last = junction;
  }
};

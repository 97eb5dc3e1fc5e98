/**
 * The order in which transactions must have taken effect, as the edges of a graph.
 *
 * Its vertices are the transactions, and behind them junctions, which keep the number of edges
 * linear: where each of many transactions precedes each of many others, edges lead through one.
 */
import type { Transaction } from "./history.ts";
import type { List } from "./lists.ts";

/**
 * - `ww`: overwrites. One appended to a list right after the other.
 * - `wr`: reads. One read what the other appended last.
 * - `rw`: is overwritten. One read a list before the other appended to it.
 * - `update`: an `rw` of which the first transaction appended to the list, too, in unknown order.
 *   If it came second, it lost an update; so wherever no update may be lost, this is a `ww`.
 * - `time`: one had ended before the other began.
 * - `junction`: leads on from a junction, and adds nothing.
 */
export type Kind = "ww" | "wr" | "rw" | "update" | "time" | "junction";

export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly kind: Kind;
  /** The list, and how many of its versions the first transaction has seen or made; else null. */
  readonly list: List | null;
  readonly seen: number;
}

export interface Dependencies {
  /** The number of transactions, which are the first vertices. */
  readonly transactions: number;
  readonly size: number;
  readonly edges: readonly Edge[];
}

/** Dependencies by what transactions read and appended, and by the time of their calls. */
export const dependenciesOf = (
  transactions: readonly Transaction[],
  lists: readonly List[],
): Dependencies => {
  const graph = new Graph(transactions.length);
  const observed = new Set(lists.flatMap(({ versions }) => versions.map(({ by }) => by)));
  const isCommitted = (by: number): boolean =>
    transactions[by]!.outcome === "committed" || observed.has(by);
  for (const list of lists) addList(graph, list, isCommitted);
  addTimes(graph, transactions, isCommitted);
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
  const { versions, placeOf, reads, appenders, lastOf } = list;
  const unseen = new Set<number>();
  for (const [element, by] of appenders)
    if (!placeOf.has(element) && isCommitted(by)) unseen.add(by);
  const later = new Group(graph, [...unseen]);
  const addNext = (from: number, kind: Kind, seen: number): void => {
    const next = versions[seen];
    if (next === undefined) later.addEdges(from, kind, list, seen);
    else graph.add(from, next.by, kind, list, seen);
  };
  for (const [at, { by }] of versions.entries()) addNext(by, "ww", at + 1);
  for (const { by, elements, isBeginning, isOwn } of reads) {
    const last = elements.at(-1);
    const place = last === undefined ? -1 : placeOf.get(last);
    if (place === undefined || !isBeginning || isOwn) continue;
    if (place >= 0) graph.add(versions[place]!.by, by, "wr", list, place + 1);
    addNext(by, "rw", place + 1);
    const isLatest = place + 1 === versions.length;
    if (isLatest && lastOf.has(by)) addNext(by, "update", place + 1);
  }
};

/** Transactions of which nobody knows the order, all after the same version of a list. */
class Group {
  readonly #graph: Graph;
  readonly #places: ReadonlyMap<number, number>;
  /** Junctions that lead to the members from a place on, and to those up to a place. */
  readonly #after: readonly number[];
  readonly #before: readonly number[];

  constructor(graph: Graph, members: readonly number[]) {
    this.#graph = graph;
    this.#places = new Map(members.map((member, place) => [member, place]));
    this.#after = this.#chain(members.toReversed()).toReversed();
    this.#before = this.#chain(members);
  }

  /** Adds edges to all members, or to all others if the transaction is a member itself. */
  addEdges(from: number, kind: Kind, list: List, seen: number): void {
    const place = this.#places.get(from);
    const ways =
      place === undefined ? [this.#after[0]] : [this.#before[place - 1], this.#after[place + 1]];
    for (const way of ways) if (way !== undefined) this.#graph.add(from, way, kind, list, seen);
  }

  /** Each junction leads to one member, and to the junction before. */
  #chain(members: readonly number[]): readonly number[] {
    return members.map((member, place) => {
      const junction = this.#graph.junction();
      this.#graph.add(junction, member, "junction");
      if (place > 0) this.#graph.add(junction, junction - 1, "junction");
      return junction;
    });
  }
}

/** One junction for each end: it is followed by the next end, and by all that begins after it. */
const addTimes = (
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

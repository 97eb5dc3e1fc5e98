/** Indexes the appends and reads of each list, and infers its version order. */
import { UsageError } from "../../base/errors.ts";
import type { Name, Transaction } from "./history.ts";

/** The appends and reads of one list. Transactions are identified by their index in the history. */
export interface List {
  readonly name: Name;
  /** The transaction that appended each element, committed or not. */
  readonly appenders: ReadonlyMap<Name, number>;
  /** The last element that each transaction appended. */
  readonly lastOf: ReadonlyMap<number, Name>;
  readonly reads: readonly Read[];
  /** The longest read of the list. In a correct history every other read is a prefix of it. */
  readonly longest: readonly Name[];
  /** The transaction that made the longest read; -1 if no element was ever read. */
  readonly longestBy: number;
  /** The version order: the longest read, without garbage, aborted or duplicate elements. */
  readonly versions: readonly Version[];
  /** The position of each element in the list's version order. */
  readonly positionOf: ReadonlyMap<Name, number>;
}

export interface Read {
  readonly by: number;
  readonly elements: readonly Name[];
  /** Whether this read is a prefix of the longest read of the list. */
  readonly isPrefix: boolean;
  /**
   * Whether the reading transaction itself appended the last element it read; such a read implies
   * no dependency.
   */
  readonly isOwn: boolean;
}

interface Version {
  readonly element: Name;
  readonly by: number;
}

interface Collected {
  readonly appenders: Map<Name, number>;
  readonly lastOf: Map<number, Name>;
  readonly reads: Pick<Read, "by" | "elements">[];
}

const emptyList = (): Collected => ({ appenders: new Map(), lastOf: new Map(), reads: [] });

/**
 * @throws UsageError if an element is appended twice, since reads could not be traced to appends
 */
export const listsOf = (transactions: readonly Transaction[]): readonly List[] => {
  const lists = new Map<Name, Collected>();
  for (const [by, { steps, operation }] of transactions.entries())
    for (const step of steps) {
      const list = lists.get(step.list) ?? emptyList();
      lists.set(step.list, list);
      if (step.do === "read") list.reads.push({ by, elements: step.elements });
      else if (list.appenders.has(step.element))
        throw new UsageError(
          `operation ${operation}: ${step.element} is appended to ${step.list} a second time; ` +
            "the elements of a list have to be distinct",
        );
      else {
        list.appenders.set(step.element, by);
        list.lastOf.set(by, step.element);
      }
    }
  return [...lists].map(([name, list]) => {
    const order = orderOf(list, transactions);
    const reads = list.reads.map(({ by, elements }) => ({
      by,
      elements,
      isPrefix: elements.every((element, at) => element === order.longest[at]),
      isOwn: elements.length > 0 && list.appenders.get(elements.at(-1)!) === by,
    }));
    return { name, ...list, ...order, reads };
  });
};

const orderOf = (
  { appenders, reads }: Collected,
  transactions: readonly Transaction[],
): Pick<List, "longest" | "longestBy" | "versions" | "positionOf"> => {
  let [longest, longestBy]: readonly [readonly Name[], number] = [[], -1];
  for (const { by, elements } of reads)
    if (elements.length > longest.length) [longest, longestBy] = [elements, by];
  const versions: Version[] = [];
  const positionOf = new Map<Name, number>();
  for (const element of longest) {
    const by = appenders.get(element);
    const isInvalid = by === undefined || transactions[by]!.outcome === "aborted";
    if (isInvalid || positionOf.has(element)) continue;
    positionOf.set(element, versions.length);
    versions.push({ element, by });
  }
  return { longest, longestBy, versions, positionOf };
};

/** Collects what a history tells about each list: who appended and read what, in which order. */
import { UsageError } from "../../base/errors.ts";
import type { Name, Transaction } from "./history.ts";

/** Transactions are numbers here: their positions in the history. */
export interface List {
  readonly name: Name;
  /** The transaction that appended each element, committed or not. */
  readonly appenders: ReadonlyMap<Name, number>;
  /** The last element that each transaction appended. */
  readonly lastOf: ReadonlyMap<number, Name>;
  readonly reads: readonly Read[];
  /** The longest list that anybody read. What others read is its beginning, if all went well. */
  readonly longest: readonly Name[];
  /** The transaction that read it; -1 if nobody has read the list. */
  readonly longestBy: number;
  /** The elements of `longest` in order, without those that are wrong to be there. */
  readonly versions: readonly Version[];
  /** The position in `versions` of each element. */
  readonly placeOf: ReadonlyMap<Name, number>;
}

export interface Read {
  readonly by: number;
  readonly elements: readonly Name[];
  /** Whether it is a beginning of the longest read. */
  readonly isBeginning: boolean;
  /** Whether its last element is one of the reader: then it tells nothing about others. */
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

/** @throws UsageError if an element is appended twice: nobody could tell whose was read */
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
      isBeginning: elements.every((element, at) => element === order.longest[at]),
      isOwn: elements.length > 0 && list.appenders.get(elements.at(-1)!) === by,
    }));
    return { name, ...list, ...order, reads };
  });
};

const orderOf = (
  { appenders, reads }: Collected,
  transactions: readonly Transaction[],
): Pick<List, "longest" | "longestBy" | "versions" | "placeOf"> => {
  let [longest, longestBy]: readonly [readonly Name[], number] = [[], -1];
  for (const { by, elements } of reads)
    if (elements.length > longest.length) [longest, longestBy] = [elements, by];
  const versions: Version[] = [];
  const placeOf = new Map<Name, number>();
  for (const element of longest) {
    const by = appenders.get(element);
    const isWrong = by === undefined || transactions[by]!.outcome === "aborted";
    if (isWrong || placeOf.has(element)) continue;
    placeOf.set(element, versions.length);
    versions.push({ element, by });
  }
  return { longest, longestBy, versions, placeOf };
};

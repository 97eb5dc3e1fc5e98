/**
 * Analyses a history of transactions that append to lists and read them. It finds the anomalies
 * within each list, and the dependencies between transactions that the list implies.
 */
import { cached } from "../../base/collections.ts";
import type { Dependencies, TxnEdge, KeyAnalysis, EdgeKind, Work } from "./dependencies.ts";
import type { TxnFindings } from "./finding.ts";
import type { TxnHistory } from "./history.ts";
import { findingsInReads, internalFindings, type List, indexList } from "./lists.ts";
import { listText, nameText, wholeList, type TxnNames } from "./steps.ts";

/**
 * Reports the anomalies within each list, and adds the dependencies that the list implies to
 * `graph`. To bound memory, only one list is indexed at a time.
 * @param ordersUnread whether to guess that unread appends took effect in the order of completion.
 */
export function* analyseLists(
  history: TxnHistory,
  graph: Dependencies,
  findings: TxnFindings,
  ordersUnread = false,
): Work<KeyAnalysis> {
  // If a transaction's outcome is unknown, but some read has returned its append, it must have
  // committed. Mark all such transactions before analysing any list.
  const uncertainKeys = new Set<number>();
  for (const [txn, outcome] of history.outcomes.entries())
    if (outcome === "unknown") for (const { key } of history.stepsOf(txn)) uncertainKeys.add(key);
  for (const key of uncertainKeys) {
    for (const { txn } of indexList(history, key).versions) graph.observe(txn);
    yield;
  }

  let hasUnordered = false;
  for (const key of history.keys.keys()) {
    const list = indexList(history, key);
    findings.addAll(internalFindings(list));
    findings.addAll(findingsInReads(list, history));
    const unseen = unseenOf(graph, list);
    hasUnordered ||= unseen.length > 1;
    const guessed = ordersUnread ? unseen.toSorted((a, b) => a - b) : [];
    for (const [at, txn] of guessed.slice(1).entries())
      graph.add(guessed[at]!, txn, "ww", { order: "none", key, version: list.versions.length });
    addEdges(graph, list, key, unseen);
    yield;
  }

  const listAt = cached((key: number) => indexList(history, key));
  return { explain: (edge, txnName) => reasonOf(edge, listAt(edge.key), txnName), hasUnordered };
}

/**
 * Returns the committed transactions with an append to the list that no read returned. Such appends
 * come after all elements that were read, in unknown order.
 */
const unseenOf = (graph: Dependencies, { writeOf, positionOf }: List): readonly number[] => {
  const unseen = new Set<number>();
  for (const { value, txn } of writeOf.values())
    if (!positionOf.has(value) && graph.isCommitted(txn)) unseen.add(txn);
  return [...unseen];
};

/**
 * Adds the dependencies between transactions that follow from one list. For example, a transaction
 * that read `[a]` precedes the transaction that appended the next element. An edge's `version` is
 * the list's length as the earlier transaction read it, or left it after appending.
 * @param unseen the committed transactions with an append that no read returned.
 */
const addEdges = (
  graph: Dependencies,
  list: List,
  key: number,
  unseen: readonly number[],
): void => {
  const { versions, positionOf, reads, lastWriteOf } = list;
  const addToUnseen = graph.fanTo(unseen);
  const addNext = (from: number, kind: EdgeKind, version: number): void => {
    const next = versions[version];
    const cause = { order: "none", key, version } as const;
    if (next === undefined) addToUnseen(from, kind, cause);
    else graph.add(from, next.txn, kind, cause);
  };

  for (const [at, { txn }] of versions.entries()) addNext(txn, "ww", at + 1);
  for (const { txn, last, isPrefix, isOwn } of reads) {
    const position = last === undefined ? -1 : positionOf.get(last);
    if (position === undefined || !isPrefix || isOwn) continue;
    const version = position + 1;
    if (version > 0) graph.add(versions[position]!.txn, txn, "wr", { order: "none", key, version });
    addNext(txn, "rw", version);
    if (version === versions.length && lastWriteOf.has(txn)) addNext(txn, "snapshot", version);
  }
};

const reasonOf = ({ kind, version, from, to }: TxnEdge, list: List, txnName: TxnNames): string => {
  const before = txnName(from);
  const after = txnName(to);
  const { name, versions, writeOf, positionOf } = list;
  const last = nameText(versions[version - 1]?.value ?? null);
  if (kind === "wr") return `${after} read ${last} in ${name}, which ${before} had appended`;

  const append =
    versions[version] ??
    [...writeOf.values()].find(({ txn, value }) => txn === to && !positionOf.has(value))!;
  const next = nameText(append.value);
  if (kind === "ww")
    return `${after} appended ${next} to ${name} after ${before} had appended ${last}`;
  const also = kind === "snapshot" ? " and appended to it" : "";
  const read = listText(wholeList(versions.slice(0, version).map(({ value }) => value!)));
  return `${before} read ${read} in ${name}${also}, without ${next}, which ${after} appended`;
};

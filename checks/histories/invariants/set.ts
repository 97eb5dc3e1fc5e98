/** Checks a grow-only set, as Jepsen's `set-full` does: no element is lost or invented. */
import { historyCaveat } from "../../results/history-caveats.ts";
import type { Json } from "../../results/trace.ts";
import type { Operation } from "../linearizability/history.ts";
import { byKey, mapKey } from "../linearizability/values.ts";
import { elementsOf, successfulReads, type Element, type Elements } from "./elements.ts";
import {
  type InvariantChecker,
  failedWriteOf,
  type FailedWriteOf,
  type CheckerFindings,
  checkEveryReplicaIsRead,
  checkFinalMarks,
  closingReads,
  valueExcerpt,
  takeLastAsFinal,
} from "./findings.ts";

const ANOMALIES = [
  "lost",
  "aborted-read",
  "unexpected",
  "duplicate",
  "stale",
  "incompatible-reads",
  "reordered",
] as const;
type Name = (typeof ANOMALIES)[number];

export const setChecker: InvariantChecker<Name> = {
  anomalies: ANOMALIES,
  vacuity: "no final read came after a successful add",
  check(operations, findings, options) {
    const isLinearizable = options.guarantee === "linearizable";
    const isMarked = !isLinearizable && checkFinalMarks(operations, findings, options);
    const failedAdd = failedWriteOf(options);
    const failed = Map.groupBy(options.failed ?? [], ({ key }) => key);
    for (const part of byKey(operations)) {
      const reads = successfulReads(part);
      const finals = isMarked ? reads.filter(({ isFinal }) => isFinal) : reads.slice(-1);
      if (!isLinearizable && !isMarked && reads.length > 0) takeLastAsFinal(findings);
      const closing = isLinearizable ? [] : closingReads(part, reads, isMarked);
      checkEveryReplicaIsRead([...part, ...(failed.get(part[0]!.key) ?? [])], closing, findings);
      if (!haveSameElements(closing))
        findings.assume(historyCaveat("replicas-differ", isMarked ? "final reads" : "last reads"));

      const elements = elementsOf(part, reads);
      const finalElements = elementsOf(part, finals);
      let isSound = true;
      for (const [identity, element] of elements) {
        if (element.known === null) continue;
        // `finalElements` has the elements that were added or that a final read returned. Any other
        // element was read but never added, which `checkOrigin` reports.
        const absent = finalElements.get(identity)?.lastAbsent ?? null;
        const hasOrigin = checkOrigin(element, failedAdd, findings);
        const isKept = checkPresence(element, finals, absent, isLinearizable, findings);
        isSound &&= hasOrigin && isKept;
      }
      if (isLinearizable && isSound) checkOrder(reads, elements, findings);
    }
  },
};

const haveSameElements = (reads: readonly Operation[]): boolean => {
  const lists = reads.map(({ answer }) => answer as readonly Json[]);
  if (lists.length < 2) return true;
  const all = new Set(lists.flatMap((list) => list.map(mapKey)));
  return lists.every(({ length }) => length >= all.size);
};

/**
 * Reports an element that a read returned twice, or before any add. Returns true if neither
 * happened.
 */
const checkOrigin = (
  { value, add, seen, twice }: Element,
  failedAdd: FailedWriteOf,
  findings: CheckerFindings<Name>,
): boolean => {
  if (twice !== null)
    findings.report("duplicate", () => [`a read has ${valueExcerpt(value)} twice`, [twice]]);
  if (seen === null || (add !== null && add.start <= seen.end!)) return twice === null;

  const failed = failedAdd(seen.key, value);
  const read = `${valueExcerpt(value)} was read`;
  if (failed !== undefined)
    findings.report("aborted-read", () => [`${read}, although its add failed`, [failed, seen]]);
  else if (add === null) findings.report("unexpected", () => [`${read}, but never added`, [seen]]);
  else findings.report("unexpected", () => [`${read} before its add began`, [seen, add]]);
  return false;
};

/**
 * Reports an element that was acknowledged or read, but is missing from a later final read (a read
 * at the end of the test) or, under linearizability, from any later read. Returns true if there is
 * no such violation.
 * @param absent the last final read that lacks the element, if any.
 */
const checkPresence = (
  element: Element,
  finals: readonly Operation[],
  absent: Operation | null,
  isLinearizable: boolean,
  findings: CheckerFindings<Name>,
): boolean => {
  const { value, add, lastAbsent } = element;
  const known = element.known!;
  const isAfter = (read: Operation | null): read is Operation =>
    read !== null && known.end! < read.start;
  const report = (name: Name, which: string, read: Operation): false => {
    const how = known.call.do === "add" ? "acknowledged" : "read";
    findings.report(name, () => [
      `${valueExcerpt(value)} was ${how}, but ${which} that began later lacks it`,
      [known.call.do === "add" ? known : (add ?? known), known, read],
    ]);
    return false;
  };

  if (isAfter(absent))
    return report("lost", absent.isFinal ? "a final read" : "the last read", absent);
  if (isAfter(lastAbsent)) {
    if (isLinearizable) return report("stale", "a read", lastAbsent);
    findings.count("element", "stale for a time, which this guarantee allows");
  }

  if (finals.length > 0 && absent === null) findings.hasChecked = true;
  else {
    findings.count("element", "not checked: no final read began late enough");
    // No final read shows whether this element has survived. Eventual consistency promises that it
    // will appear, so a pass must state that as an assumption. Linearizability promises nothing
    // beyond the recorded calls.
    if (!isLinearizable) findings.assume(historyCaveat("no-final-read", "elements"));
  }
  return true;
};

/**
 * Checks that all reads of a grow-only set fit one order of the adds, as linearizability requires.
 * Of any two reads, one must contain the other. If `add(1)` finished before `add(2)` began, a read
 * with 2 must also have 1. The caller has already checked for missing and invented elements.
 */
const checkOrder = (
  reads: readonly Operation[],
  elements: Elements,
  findings: CheckerFindings<Name>,
): void => {
  const valuesOf = ({ answer }: Operation) => answer as readonly Json[];
  const unread = new Map(elements);
  let previous: Operation | null = null;
  /** Among the elements that the previous read returned, the one whose add was invoked last. */
  let latest: Element | null = null;
  const checkAddedLater = ({ value, acknowledged }: Element): void => {
    if (latest === null || acknowledged === null || acknowledged.end! >= latest.add!.start) return;
    findings.report("reordered", () => [
      `a read has ${valueExcerpt(latest!.value)}, but lacks ${valueExcerpt(value)}, which was added before it`,
      [acknowledged, latest!.add!, previous!],
    ]);
  };

  for (const read of reads.toSorted((a, b) => valuesOf(a).length - valuesOf(b).length)) {
    const fresh = valuesOf(read).flatMap((value) => unread.get(mapKey(value)) ?? []);
    if (valuesOf(read).length - fresh.length < elements.size - unread.size) {
      const present = new Set(valuesOf(read).map(mapKey));
      const missing = valuesOf(previous!).find((value) => !present.has(mapKey(value)))!;
      return findings.report("incompatible-reads", () => [
        `one read has ${valueExcerpt(missing)} without ${valueExcerpt(fresh[0]!.value)}, and another the reverse`,
        [elements.get(mapKey(missing))!.add!, fresh[0]!.add!, previous!, read],
      ]);
    }

    for (const element of fresh) checkAddedLater(element);
    for (const element of fresh) {
      unread.delete(mapKey(element.value));
      if (latest === null || element.add!.start > latest.add!.start) latest = element;
    }
    previous = read;
  }
  for (const element of unread.values()) checkAddedLater(element);
};

/**
 * The shared parts of the checkers for sets, counters, banks and logs: collecting anomalies into a
 * verdict, looking up failed writes, and identifying final reads.
 */
import { counted, truncated } from "../../base/text.ts";
import { type HistoryCaveat, historyCaveat } from "../../results/history-caveats.ts";
import type { HistoryAnomaly } from "../../results/linearize-report.ts";
import type { Json } from "../../results/trace.ts";
import {
  byInvocation,
  type CheckHistoryOptions,
  type Operation,
  type QualifiedResult,
} from "../linearizability/history.ts";
import { sortedJson } from "../linearizability/values.ts";

export interface InvariantChecker<Name extends string = string> {
  /** The names of the anomalies that this checker can report, most severe first. */
  readonly anomalies: readonly Name[];
  /** The reason to give for a `vacuous` verdict, when the history held nothing to check. */
  readonly vacuity: string;
  check(
    operations: readonly Operation[],
    findings: CheckerFindings<Name>,
    options: CheckHistoryOptions,
  ): void;
}

type Example = readonly [explanation: string, calls: readonly Operation[]];

export class CheckerFindings<Name extends string> {
  /**
   * Set once the checker examines a response that could have been wrong. If it stays false, the
   * verdict is `vacuous` instead of a pass.
   */
  hasChecked = false;
  /** If set, the verdict is `unknown` with this reason, unless a violation is found. */
  undecided: string | null = null;
  readonly #anomalies = new Map<string, { count: number; readonly example: Example }>();
  readonly #notes = new Set<string>();
  readonly #caveats = new Map<string, HistoryCaveat>();
  readonly #counts = new Map<string, { count: number; readonly noun: string }>();

  /** Counts a violation. Only the first of its kind is described. */
  report(name: Name, describe: () => Example): void {
    this.#anomalies.getOrInsertComputed(name, () => ({ count: 0, example: describe() })).count++;
  }

  note(text: string): void {
    this.#notes.add(text);
  }

  /** Adds a caveat to a passing verdict. */
  assume(caveat: HistoryCaveat): void {
    this.#caveats.set(caveat.text, caveat);
  }

  /**
   * Counts an occurrence of something that is worth a note in the report, but is no violation.
   * Three calls of `count("element", "stale for a time")` give `3 elements stale for a time`.
   */
  count(noun: string, rest: string): void {
    this.#counts.getOrInsertComputed(rest, () => ({ count: 0, noun })).count++;
  }

  result(checker: InvariantChecker<Name>): QualifiedResult {
    const anomalies = checker.anomalies.flatMap((name): HistoryAnomaly[] => {
      const found = this.#anomalies.get(name);
      if (found === undefined) return [];
      const [explanation, calls] = found.example;
      return [{ name, count: found.count, explanation, calls: byInvocation(new Set(calls)) }];
    });

    const counts = [...this.#counts].map(
      ([rest, tally]) => `${counted(tally.count, tally.noun)} ${rest}`,
    );
    const found = { anomalies, notes: [...this.#notes, ...counts] };
    if (anomalies.length > 0)
      return { verdict: "no", conflict: anomalies[0]!.calls, reason: null, ...found };

    const reason = this.undecided ?? (this.hasChecked ? null : checker.vacuity);
    const verdict = this.undecided === null ? "vacuous" : "unknown";
    if (reason !== null) return { verdict, conflict: null, reason, ...found };
    const caveats = [...this.#caveats.values()];
    return { verdict: "yes", conflict: null, reason, ...found, caveats };
  }
}

/** Formats a value as JSON, truncated for use in an anomaly's explanation. */
export const valueExcerpt = (value: Json): string => truncated(JSON.stringify(value), 40);

/** Looks up the failed call that tried to write a value. */
export type FailedWriteOf = (key: string | null, value: Json) => Operation | undefined;

export const failedWriteOf = ({ failed = [] }: CheckHistoryOptions): FailedWriteOf => {
  const writes = new Map<string, Operation>();
  for (const operation of failed) {
    const { value } = operation.call;
    if (value !== undefined) writes.set(sortedJson([operation.key, value]), operation);
  }
  return (key, value) => writes.get(sortedJson([key, value]));
};

/**
 * Returns whether the history uses `isFinal` to flag the reads made at the end of a test, when
 * replicas should have converged. If a node answered none of those reads, its convergence is
 * untested, so this also sets `findings.undecided`.
 */
export const checkFinalMarks = <Name extends string>(
  operations: readonly Operation[],
  findings: CheckerFindings<Name>,
  { failed = [], marksFinalReads = false }: CheckHistoryOptions,
): boolean => {
  const finals = [...operations, ...failed].filter(({ isFinal }) => isFinal);
  const answered = finals.filter(({ answer }) => answer !== undefined);
  const nodes = new Set(answered.map(({ node }) => node));
  const silent = finals.find(({ node }) => !nodes.has(node));
  if (silent !== undefined)
    findings.undecided = `a final read got no response from ${silent.node ?? "any node"}`;
  return marksFinalReads || finals.length > 0;
};

export const takeLastAsFinal = <Name extends string>(findings: CheckerFindings<Name>): void => {
  findings.note("no read is marked as final, so the last one was taken as final");
  findings.assume(historyCaveat("last-read-as-final"));
};

/**
 * The reads in which replicas that have converged agree: the final reads, and the last read of each
 * node, or else of each client, if it began after every write had ended and any final read had begun.
 */
export const closingReads = (
  operations: readonly Operation[],
  reads: readonly Operation[],
  isMarked: boolean,
): readonly Operation[] => {
  const finals = reads.filter(({ isFinal }) => isFinal);
  const since = operations.reduce(
    (last, { call, start, end }) => (call.do === "read" ? last : Math.max(last, end ?? start)),
    isMarked ? (finals[0]?.start ?? Infinity) : -Infinity,
  );
  const late = reads.filter(({ start }) => start > since);
  const lastReads = new Map(late.map((read) => [replicaOf(read), read]));
  return [...new Set([...finals, ...lastReads.values()])];
};

const replicaOf = ({ node, client }: Operation): string => node ?? `the node of client ${client}`;

/**
 * Leaves a pass open if the history knows a replica on which none of the closing reads was made. It
 * knows the nodes that its calls name, and else has one for each client that tries a final read.
 * @param operations the calls on one object, including those that failed.
 */
export const checkEveryReplicaIsRead = <Name extends string>(
  operations: readonly Operation[],
  closing: readonly Operation[],
  findings: CheckerFindings<Name>,
): void => {
  const unread = new Set<string>();
  for (const call of operations)
    if (call.node !== undefined || call.isFinal) unread.add(replicaOf(call));
  for (const read of closing) unread.delete(replicaOf(read));
  if (closing.length > 0 && unread.size > 0)
    findings.assume(historyCaveat("no-final-read", "writes", ...unread));
};

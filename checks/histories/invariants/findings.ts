/** What the checks without search share: their findings and verdict, failed writes, final reads. */
import { getOrCreate } from "../../base/collections.ts";
import { counted, truncated } from "../../base/text.ts";
import type { HistoryAnomaly } from "../../results/linearize-report.ts";
import type { Json } from "../../results/trace.ts";
import {
  byInvocation,
  type CheckHistoryOptions,
  type CheckHistoryResult,
  type Operation,
} from "../linearizability/history.ts";
import { sortedJson } from "../linearizability/values.ts";

export interface Checker<Name extends string = string> {
  /** The kinds of violation, the gravest first. */
  readonly anomalies: readonly Name[];
  /** Why a history is vacuous if nothing in it was checked. */
  readonly vacuity: string;
  check(
    operations: readonly Operation[],
    findings: CheckerFindings<Name>,
    options: CheckHistoryOptions,
  ): void;
}

type Example = readonly [explanation: string, calls: readonly Operation[]];

export class CheckerFindings<Name extends string> {
  /** Whether some response could have shown a violation. */
  hasChecked = false;
  /** Why the history cannot pass, even without a violation. */
  undecided: string | null = null;
  readonly #anomalies = new Map<string, { count: number; readonly example: Example }>();
  readonly #notes = new Set<string>();
  readonly #assumptions = new Set<string>();
  readonly #counts = new Map<string, { count: number; readonly noun: string }>();

  /** Counts a violation. Only the first of its kind is described. */
  report(name: Name, describe: () => Example): void {
    getOrCreate(this.#anomalies, name, () => ({ count: 0, example: describe() })).count++;
  }

  note(text: string): void {
    this.#notes.add(text);
  }

  /** Records what can hide a violation. @param text completes "assuming that". */
  assume(text: string): void {
    this.#assumptions.add(text);
  }

  /** Counts something that is no violation, for a note such as `3 elements that ...`. */
  count(noun: string, rest: string): void {
    getOrCreate(this.#counts, rest, () => ({ count: 0, noun })).count++;
  }

  result(checker: Checker<Name>): CheckHistoryResult {
    const anomalies = checker.anomalies.flatMap((name): HistoryAnomaly[] => {
      const found = this.#anomalies.get(name);
      if (found === undefined) return [];
      const [explanation, calls] = found.example;
      return [{ name, count: found.count, explanation, calls: byInvocation(new Set(calls)) }];
    });
    const counts = [...this.#counts].map(
      ([rest, one]) => `${counted(one.count, one.noun)} ${rest}`,
    );
    const found = { anomalies, notes: [...this.#notes, ...counts] };
    if (anomalies.length > 0)
      return { verdict: "no", conflict: anomalies[0]!.calls, reason: null, ...found };
    const reason = this.undecided ?? (this.hasChecked ? null : checker.vacuity);
    const open = this.undecided === null ? "vacuous" : "unknown";
    if (reason !== null) return { verdict: open, conflict: null, reason, ...found };
    const assumptions = [...this.#assumptions];
    return { verdict: "yes", conflict: null, reason, ...found, assumptions };
  }
}

/** A value as an explanation quotes it. */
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
 * Whether the history says which reads are final: made after the replicas have converged. If so, a
 * node that answered none of its final reads leaves the verdict open: it may never have converged.
 */
export const hasFinalMarks = <Name extends string>(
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
  findings.assume("all replicas agree with the last read");
};

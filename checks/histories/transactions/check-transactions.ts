/** Checks list-append histories for isolation anomalies, in the manner of Elle. */
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { findingsInCycles } from "./cycle-anomalies.ts";
import { dependenciesOf } from "./dependencies.ts";
import { type Finding, listText } from "./finding.ts";
import { type Step, type Transaction, transactionsOf } from "./history.ts";
import { internalFindings } from "./internal.ts";
import {
  ANOMALIES,
  type AnomalyName,
  type Level,
  LEVELS,
  levelsFrom,
  strengthOf,
} from "./levels.ts";
import { listsOf } from "./lists.ts";
import { findingsInReads } from "./reads.ts";

export interface TransactionsReport {
  /** The isolation level that was checked. */
  readonly level: Level;
  /** Whether the history violates the checked isolation level. */
  readonly isExcluded: boolean;
  /** The isolation levels that the history does not rule out, weakest first. */
  readonly possible: readonly Level[];
  readonly excluded: readonly Level[];
  readonly committed: number;
  readonly aborted: number;
  /** The number of indeterminate transactions, which may or may not have committed. */
  readonly unknown: number;
  /** One example of each kind of anomaly found, most severe first. */
  readonly anomalies: readonly Anomaly[];
}

export interface Anomaly {
  readonly name: AnomalyName;
  readonly title: string;
  /** The weakest isolation level that forbids this anomaly. All stronger levels forbid it too. */
  readonly excludes: Level;
  /** The transactions involved in the anomaly, which `why` calls T1, T2 and so on. */
  readonly transactions: readonly {
    /** The zero-based index of the transaction's completion in the history. */
    readonly operation: number;
    readonly steps: readonly string[];
  }[];
  readonly why: readonly string[];
}

export interface TransactionsOptions {
  /** The isolation level that must hold. Default: serializable. */
  readonly level?: Level;
}

/**
 * Determines which isolation levels a history violates, with an anomaly as evidence.
 * @param operations in Jepsen's format: `type` is `invoke`, `ok`, `fail` or `info`, `process` pairs
 * completions with invocations, `f` is `txn`, and `value` has the steps, such as `[["append", "x",
 * 1], ["r", "x", [1]]]`.
 * @throws UsageError if the history is malformed
 */
export const transactions = (
  operations: readonly unknown[],
  { level = "serializable" }: TransactionsOptions = {},
): TransactionsReport => {
  if (!LEVELS.includes(level)) throw new UsageError(unknownName("level", level, LEVELS));
  const history = transactionsOf(operations);
  if (history.length === 0) throw new UsageError("no transactions in this history");
  const lists = listsOf(history);
  const found = [
    ...history.flatMap(internalFindings),
    ...lists.flatMap((list) => findingsInReads(list, history)),
  ];
  const cycles = findingsInCycles(dependenciesOf(history, lists), found);
  const anomalies = worstFirst([...found, ...cycles]).map((one) => anomalyOf(one, history));
  const excluded = new Set(
    anomalies.flatMap(({ excludes }) => levelsFrom(...strengthOf(excludes))),
  );
  const countOf = (wanted: Transaction["outcome"]): number =>
    history.filter(({ outcome }) => outcome === wanted).length;
  return {
    level,
    isExcluded: excluded.has(level),
    possible: LEVELS.filter((one) => !excluded.has(one)),
    excluded: LEVELS.filter((one) => excluded.has(one)),
    committed: countOf("committed"),
    aborted: countOf("aborted"),
    unknown: countOf("unknown"),
    anomalies,
  };
};

/** Keeps the anomaly with the shortest explanation of each kind, most severe kind first. */
const worstFirst = (findings: readonly Finding[]): readonly Finding[] => {
  const lengthOf = ({ why }: Finding): number => why.join().length;
  const briefest = new Map<AnomalyName, Finding>();
  for (const finding of findings) {
    const known = briefest.get(finding.name);
    if (known === undefined || lengthOf(finding) < lengthOf(known))
      briefest.set(finding.name, finding);
  }
  return Object.keys(ANOMALIES).flatMap((name) => briefest.get(name as AnomalyName) ?? []);
};

const anomalyOf = (
  { name, transactions: found, why }: Finding,
  history: readonly Transaction[],
): Anomaly => ({
  name,
  ...ANOMALIES[name],
  transactions: found.map((by) => {
    const { operation, steps } = history[by]!;
    return { operation, steps: steps.map(stepText) };
  }),
  why,
});

const stepText = (step: Step): string =>
  step.do === "append"
    ? `append ${step.element} to ${step.list}`
    : `read ${listText(step.elements)} in ${step.list}`;

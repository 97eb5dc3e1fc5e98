/** Checks an eventually consistent counter: each read is a possible sum of the adds. */
import { firstIndex } from "../../base/collections.ts";
import { counted } from "../../base/text.ts";
import { historyCaveat } from "../../results/history-caveats.ts";
import { byInvocation, type Operation } from "../linearizability/history.ts";
import { byKey } from "../linearizability/values.ts";
import { successfulReads } from "./elements.ts";
import {
  type InvariantChecker,
  type CheckerFindings,
  checkEveryReplicaIsRead,
  checkFinalMarks,
  closingReads,
  takeLastAsFinal,
} from "./findings.ts";
import { subsetSums, type Sums, SUMS_STEPS, type SumsBudget, sumsFor } from "./subset-sums.ts";

const ANOMALIES = ["impossible-sum", "out-of-range"] as const;
type Name = (typeof ANOMALIES)[number];

export const counterChecker: InvariantChecker<Name> = {
  anomalies: ANOMALIES,
  vacuity: "no final read came after a successful add",
  check(operations, findings, options) {
    const isMarked = checkFinalMarks(operations, findings, options);
    const budget = { steps: SUMS_STEPS + 8 * operations.length };
    const failed = Map.groupBy(options.failed ?? [], ({ key }) => key);
    for (const part of byKey(operations)) {
      const adds = part.filter(({ call }) => call.do !== "read");
      const reads = successfulReads(part);
      const finals = isMarked ? reads.filter(({ isFinal }) => isFinal) : reads.slice(-1);
      const others = isMarked ? reads.filter(({ isFinal }) => !isFinal) : reads.slice(0, -1);

      const amounts = adds.map(amountOf);
      if (amounts.every(Number.isInteger) && Number.isSafeInteger(sumOf(amounts.map(Math.abs)))) {
        checkFinalReads(finals, adds, findings, budget);
        const increments = adds.filter(({ answer }) => typeof answer === "number");
        checkRanges([...others, ...increments], byInvocation(adds), findings);
      } else findings.undecided = "sums are exact only for whole amounts with a total below 2^53";

      for (const { end } of adds)
        if (end !== null && !(end < (finals.at(-1)?.start ?? -Infinity))) {
          findings.count("add", "not checked: no final read began later");
          findings.assume(historyCaveat("no-final-read", "adds"));
        }
      const closing = closingReads(part, reads, isMarked);
      checkEveryReplicaIsRead([...part, ...(failed.get(part[0]!.key) ?? [])], closing, findings);
      if (closing.some(({ answer }) => answer !== closing[0]!.answer))
        findings.assume(historyCaveat("replicas-differ", isMarked ? "final reads" : "last reads"));
    }
  },
};

const amountOf = ({ call }: Operation): number => call["amount"] as number;

const sumOf = (amounts: readonly number[]): number => amounts.reduce((a, b) => a + b, 0);

/**
 * Checks the non-final reads of an eventually consistent counter. The replicas may not have
 * converged yet, so such a read may miss any add, and only its range is checked. If adds of +5, +2
 * and -3 were invoked before the read ended, the read must return a value between -3 and 7.
 * An increment that returns the new value counts as such a read.
 */
const checkRanges = (
  reads: readonly Operation[],
  adds: readonly Operation[],
  findings: CheckerFindings<Name>,
): void => {
  const lows = [0];
  const highs = [0];
  for (const amount of adds.map(amountOf)) {
    lows.push(lows.at(-1)! + Math.min(0, amount));
    highs.push(highs.at(-1)! + Math.max(0, amount));
  }

  for (const read of reads) {
    const begun = firstIndex(adds, ({ start }) => start > read.end!);
    const value = read.answer as number;
    const low = lows[begun]!;
    const high = highs[begun]!;
    if (value < low || value > high)
      findings.report("out-of-range", () => [
        `${read.call.do === "read" ? "a read" : "an increment"} returned ${value}, but the adds that had begun allow only ${low} to ${high}`,
        [...adds.slice(0, begun), read],
      ]);
  }
};

const checkFinalReads = (
  reads: readonly Operation[],
  allAdds: readonly Operation[],
  findings: CheckerFindings<Name>,
  budget: SumsBudget,
): void => {
  const lastAddTime = allAdds.reduce(
    (latest, { start, end }) => Math.max(latest, end ?? start),
    -Infinity,
  );
  const addends = allAdds.map((operation) => ({ operation, amount: amountOf(operation) }));
  const sumsOf = (read: Operation): Sums | null => {
    budget.steps -= allAdds.length;
    return budget.steps < 0 ? null : sumsFor(read, addends, budget);
  };

  // Reads that start after all adds have ended have the same set of allowed values, so that set is
  // computed only once. Usually all final reads start that late.
  let shared: Sums | null = null;
  for (const read of reads) {
    const sums: Sums | null = read.start > lastAddTime ? (shared ??= sumsOf(read)) : sumsOf(read);
    if (sums === null) {
      findings.undecided = "the adds of unknown outcome have too many possible sums";
      return;
    }

    const value = read.answer as number;
    const { begun: adds, done, sum } = sums;
    if (!read.isFinal) takeLastAsFinal(findings);
    if (done > 0) findings.hasChecked = true;
    if (sums.allows(value)) continue;

    const uncertain = adds.length - done;
    const explanation =
      `${read.isFinal ? "a final" : "the last"} read returned ${value}, ` +
      `but the acknowledged adds sum to ${sum}` +
      (uncertain === 0 ? "" : `, and no choice of ${counted(uncertain, "other add")} explains it`);
    // The read has missed an acknowledged add, or is plain wrong. Unless the history marks the read
    // as final, the replicas may not have converged yet. So the result is undecided if some subset
    // of the adds may sum to the value read.
    if (!read.isFinal && subsetSums(adds.map(amountOf), budget)?.(value) !== false)
      findings.undecided = `${explanation}; it may be stale, since it is not marked as final`;
    else findings.report("impossible-sum", () => [explanation, [...adds, read]]);
  }
};

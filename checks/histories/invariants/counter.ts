/** Checks an eventually consistent counter: each final read is a possible sum of the adds. */
import { counted } from "../../base/counted.ts";
import type { Operation } from "../linearizability/history.ts";
import { byKey } from "../linearizability/values.ts";
import { readsOf } from "./elements.ts";
import { hasFinalMarks, UNMARKED } from "./final-reads.ts";
import type { Checker, Findings } from "./findings.ts";
import { subsetSums, type Budget } from "./subset-sums.ts";

/** The steps that one history may take: about a second. Small amounts need very few. */
const STEPS = 2 ** 25;

export const counter: Checker<"impossible-sum"> = {
  anomalies: ["impossible-sum"],
  vacuity: "no final read came after a successful add",
  check(operations, findings, options) {
    const isMarked = hasFinalMarks(operations, findings, options);
    const budget = { steps: STEPS + 8 * operations.length };
    for (const part of byKey(operations)) {
      const adds = part.filter(({ call }) => call.do !== "read");
      const reads = readsOf(part);
      const finals = isMarked ? reads.filter(({ isFinal }) => isFinal) : reads.slice(-1);
      const amounts = adds.map(amountOf);
      if (amounts.every(Number.isInteger) && Number.isSafeInteger(sumOf(amounts.map(Math.abs))))
        for (const read of finals) checkRead(read, adds, findings, budget);
      else findings.undecided = "sums are exact only for whole amounts with a total below 2^53";
      for (const { end } of adds)
        if (end !== null && !(end < (finals.at(-1)?.start ?? -Infinity)))
          findings.tally("add", "not checked: no final read began later");
      if (adds.some(({ answer }) => typeof answer === "number"))
        findings.note("the values that increments returned were not checked");
      if (finals.some(({ answer }) => answer !== finals[0]!.answer))
        findings.note("the final reads differ from each other");
    }
  },
};

const amountOf = ({ call }: Operation): number => call["amount"] as number;

const sumOf = (amounts: readonly number[]): number => amounts.reduce((a, b) => a + b, 0);

const checkRead = (
  read: Operation,
  all: readonly Operation[],
  findings: Findings<"impossible-sum">,
  budget: Budget,
): void => {
  const value = read.answer as number;
  budget.steps -= all.length;
  const adds = budget.steps < 0 ? [] : all.filter(({ start }) => start <= read.end!);
  const isDone = ({ end }: Operation): boolean => end !== null && end < read.start;
  const sum = sumOf(adds.filter(isDone).map(amountOf));
  const open = adds.filter((add) => !isDone(add)).map(amountOf);
  const isSum = subsetSums(open, budget);
  if (isSum === null) {
    findings.undecided = "the adds of unknown outcome have too many possible sums";
    return;
  }
  if (!read.isFinal) findings.note(UNMARKED);
  if (open.length < adds.length) findings.hasChecked = true;
  if (isSum(value - sum)) return;
  const others =
    open.length === 0 ? "" : `, and no choice of ${counted(open.length, "other add")} explains it`;
  const which = read.isFinal ? "a final read" : "the last read";
  const why = `${which} returned ${value}, but the acknowledged adds sum to ${sum}${others}`;
  // Only a mark says that the replicas had converged; an unmarked read may lack any of the adds.
  if (!read.isFinal && subsetSums(adds.map(amountOf), budget)?.(value) !== false)
    findings.undecided = `${why}; it may be stale, since it is not marked as final`;
  else findings.report("impossible-sum", () => [why, [...adds, read]]);
};

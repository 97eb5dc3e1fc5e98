/**
 * Checks Jepsen's bank: transfers only move money, so every read shows the same total.
 * `balances.ts` compares each account with its transfers.
 */
import { UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import { historyCaveat } from "../../results/history-caveats.ts";
import type { Json } from "../../results/trace.ts";
import type { Operation } from "../linearizability/history.ts";
import { byKey, sortedJson } from "../linearizability/values.ts";
import { compareBalances } from "./balances.ts";
import { successfulReads } from "./elements.ts";
import { type InvariantChecker, type CheckerFindings, valueExcerpt } from "./findings.ts";

type Balances = Readonly<Record<string, number | null>>;

const ANOMALIES = [
  "wrong-total",
  "wrong-accounts",
  "nil-balance",
  "negative-balance",
  "wrong-balance",
] as const;
type Name = (typeof ANOMALIES)[number];

/**
 * A value that every read must show, such as the total. If it was inferred rather than given by the
 * user, `reads` holds the read that it came from.
 */
interface Expected<T> {
  readonly value: T;
  readonly reads: readonly Operation[];
}

const isTransfer = ({ call, end }: Operation): boolean => call.do === "transfer" && end !== null;

/** Whether some successful transfer may lie between two of the reads, so that they test it. */
const spansTransfer = (reads: readonly Operation[], operations: readonly Operation[]): boolean => {
  const first = reads.reduce((earliest, { start }) => Math.min(earliest, start), Infinity);
  const last = reads.reduce((latest, { end }) => Math.max(latest, end!), -Infinity);
  const isBetween = ({ start, end }: Operation): boolean => first < end! && start < last;
  return reads.length > 1 && operations.filter(isTransfer).some(isBetween);
};

export const bankChecker: InvariantChecker<Name> = {
  anomalies: ANOMALIES,
  vacuity: "no read returned a balance, or none showed a transfer",
  check(operations, findings, options) {
    const { initial, negativeBalances = false, failed = [], marksFinalReads = false } = options;
    const isMarked = marksFinalReads || [...operations, ...failed].some(({ isFinal }) => isFinal);
    const balances = initialBalances(initial);
    const givenTotal = typeof initial === "number" ? initial : balances && totalOf(balances);

    for (const part of byKey(operations)) {
      const reads = successfulReads(part);
      if (reads.length === 0) continue;
      const accounts = balances
        ? given(Object.keys(balances))
        : mostCommon(reads, (readBalances) => Object.keys(readBalances).toSorted());
      const completeReads = reads.filter((read) => checkAccounts(read, accounts, findings));
      if (completeReads.length === 0) continue;

      const total = givenTotal === null ? mostCommon(completeReads, totalOf) : given(givenTotal);
      findings.hasChecked ||= accounts.value.length > 0;
      if (givenTotal === null) {
        if (completeReads.length > 1)
          findings.note(`no initial total is given: ${total.value} was inferred from the reads`);
        const kind = spansTransfer(completeReads, part) ? "initial-total" : "uncompared-total";
        findings.assume(historyCaveat(kind, String(total.value)));
      }

      const balancedReads = completeReads.filter((read) =>
        checkBalances(read, total, negativeBalances, findings),
      );
      if (typeof initial === "number") findings.assume(historyCaveat("only-total"));
      else compareBalances(part, balancedReads, balances, { isMarked, negativeBalances }, findings);
    }

    // If the balances never change, the pass is vacuous: a bank that ignored all transfers would
    // keep its total too.
    const seen = new Set(successfulReads(operations).map(({ answer }) => sortedJson(answer!)));
    if (balances !== null) seen.add(sortedJson(balances));
    if (seen.size > 1) return;
    if (!operations.some(isTransfer)) findings.assume(historyCaveat("no-transfers"));
    else if (balances !== null) findings.hasChecked = false;
  },
};

const given = <T>(value: T): Expected<T> => ({ value, reads: [] });

/** The balances in the `initial` option; null if the option is absent or gives only a total. */
const initialBalances = (initial: Json | undefined): Readonly<Record<string, number>> | null => {
  if (initial === undefined || typeof initial === "number") return null;
  if (!isRecord(initial) || !Object.values(initial).every((balance) => typeof balance === "number"))
    throw new UsageError(
      `the initial value of a bank is a total or a map of balances, actual ${valueExcerpt(initial)}`,
    );
  return initial as Record<string, number>;
};

const balancesOf = ({ answer }: Operation): Balances => answer as Balances;

/**
 * Sums the balances. A fractional sum is rounded, because floating-point addition depends on order.
 */
const totalOf = (balances: Balances): number => {
  const sum = Object.values(balances).reduce<number>((a, b) => a + b!, 0);
  return Number.isInteger(sum) ? sum : Number(sum.toFixed(6));
};

/**
 * Infers the expected result of `measure` as the most frequent one among the reads, so that the
 * minority is reported as wrong. A tie goes to the earliest read.
 */
const mostCommon = <T>(
  reads: readonly Operation[],
  measure: (balances: Balances) => T,
): Expected<T> => {
  const groups = Map.groupBy(reads, (read) => JSON.stringify(measure(balancesOf(read))));
  const [read] = [...groups.values()].reduce((a, b) => (b.length > a.length ? b : a));
  return { value: measure(balancesOf(read!)), reads: [read!] };
};

/**
 * Reports a read that lacks an account, or has an unknown account or a null balance. Returns true
 * if the read has none of these defects.
 */
const checkAccounts = (
  read: Operation,
  accounts: Expected<readonly string[]>,
  findings: CheckerFindings<Name>,
): boolean => {
  const balances = balancesOf(read);
  const names = Object.keys(balances);
  const missing = accounts.value.find((name) => !Object.hasOwn(balances, name));
  if (missing !== undefined || names.length > accounts.value.length) {
    findings.report("wrong-accounts", () => {
      const known = new Set(accounts.value);
      const account = missing ?? names.find((name) => !known.has(name))!;
      const what = missing === undefined ? "has the unknown" : "lacks the";
      return [`a read ${what} account ${valueExcerpt(account)}`, [...accounts.reads, read]];
    });
    return false;
  }

  const nil = names.find((name) => balances[name] === null);
  if (nil !== undefined)
    findings.report("nil-balance", () => [
      `the account ${valueExcerpt(nil)} has no balance`,
      [read],
    ]);
  return nil === undefined;
};

/** Reports a wrong total or a forbidden negative balance. Returns whether the total is right. */
const checkBalances = (
  read: Operation,
  total: Expected<number>,
  mayBeNegative: boolean,
  findings: CheckerFindings<Name>,
): boolean => {
  const balances = balancesOf(read);
  const sum = totalOf(balances);
  if (sum !== total.value)
    findings.report("wrong-total", () => [
      `the balances of a read sum to ${sum} instead of ${total.value}`,
      [...total.reads, read],
    ]);

  const debtor = Object.keys(balances).find((name) => balances[name]! < 0);
  if (debtor !== undefined && !mayBeNegative)
    findings.report("negative-balance", () => [
      `the account ${valueExcerpt(debtor)} has the balance ${balances[debtor]}`,
      [read],
    ]);
  return sum === total.value;
};

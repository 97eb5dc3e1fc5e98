/**
 * Compares a bank's balances with its transfers. This finds what the total cannot: a transfer that is
 * lost, is applied twice, or takes effect although it failed.
 *
 * A final read must show all acknowledged transfers, and some of the others. Any other read may be
 * stale, so it must only show some of the transfers that have begun. If these are not the transfers of
 * one moment, or a client's reads go back in time, the result is open (`snapshots.ts`).
 */
import { gcd } from "../../base/values.ts";
import { historyCaveat } from "../../results/history-caveats.ts";
import { byInvocation, type Operation } from "../linearizability/history.ts";
import { keyText } from "../linearizability/values.ts";
import { type CheckerFindings, closingReads, valueExcerpt } from "./findings.ts";
import { type BankRead, BankSnapshots, type TimedTransfer } from "./snapshots.ts";
import { type Addend, GrowingSums, SUMS_STEPS, sumsFor } from "./subset-sums.ts";
import { someTransfersMake } from "./transfer-choice.ts";

type Amounts = Readonly<Record<string, number>>;
type Findings = Pick<
  CheckerFindings<"wrong-balance" | "negative-balance">,
  "report" | "assume" | "count"
>;

interface Rules {
  /** Whether the history marks its final reads. Otherwise its last reads are compared. */
  readonly isMarked: boolean;
  readonly negativeBalances: boolean;
}

/** Fractional amounts are compared in millionths. */
const FRACTION_SCALE = 1e6;

const amountsOf = ({ answer }: Operation): Amounts => answer as Amounts;
const amountOf = ({ call }: Operation): number => call["amount"] as number;

/**
 * Reports the reads of a bank whose balances its transfers cannot explain.
 * @param part the calls on one bank.
 * @param reads its reads that have the right accounts and the right total.
 * @param stated the initial balances; null to take them from a read that precedes all transfers.
 */
export const compareBalances = (
  part: readonly Operation[],
  reads: readonly Operation[],
  stated: Amounts | null,
  { isMarked, negativeBalances }: Rules,
  findings: Findings,
): void => {
  const giveUp = (reason: string) => findings.assume(historyCaveat("uncompared-balances", reason));
  const transfers = byInvocation(part.filter(({ call }) => call.do === "transfer"));
  const opening = reads.find(({ end }) => end! < (transfers[0]?.start ?? Infinity));
  const initial = stated ?? (opening && amountsOf(opening));
  if (reads.length === 0) return;
  if (initial === undefined) return giveUp("no read ends before the first transfer");

  const ledger = new Ledger(initial, transfers, stated === null ? [opening!] : [], findings);
  if (!ledger.isExact) return giveUp("some amounts are too large");

  const finals = reads.filter(({ isFinal }) => isFinal);
  const others = reads.filter(({ isFinal }) => !isFinal);
  if (transfers.length > 0) ledger.checkStaleReads(others);
  if (isMarked && finals.length === 0) return giveUp("no final read has succeeded");

  const lastReads = isMarked ? finals : [...closingReads(part, reads, false), reads.at(-1)!];
  for (const read of new Set(lastReads))
    if (!ledger.checkLastRead(read)) return giveUp("too many have an unknown outcome");

  if (transfers.length > 0) ledger.checkSnapshots(reads);
  if (!negativeBalances) ledger.checkOverdrafts(opening ?? reads[0]!);

  const { start } = lastReads.at(-1)!;
  if (transfers.some(({ end }) => end !== null && end >= start))
    findings.assume(
      isMarked || stated !== null
        ? historyCaveat("no-final-read", "transfers")
        : historyCaveat("unread-transfers"),
    );
};

/** What one transfer does to one account, in the ledger's units. */
interface Change extends Addend {
  readonly account: string;
}

class Ledger {
  /** Whether all sums are safe integers. */
  readonly isExact: boolean;
  readonly #initial: Amounts;
  readonly #transfers: readonly Operation[];
  readonly #opening: readonly Operation[];
  readonly #findings: Findings;
  readonly #scale: number;
  readonly #changes: readonly Change[];
  readonly #byAccount: ReadonlyMap<string, readonly Change[]>;
  readonly #budget = { steps: SUMS_STEPS };
  /** Whether some read does not match the transfers, and whether that is certainly a violation. */
  #hasDifference = false;
  #isRefuted = false;

  /**
   * @param transfers in the order of their invocations.
   * @param opening the read that has shown the initial balances, if any.
   */
  constructor(
    initial: Amounts,
    transfers: readonly Operation[],
    opening: readonly Operation[],
    findings: Findings,
  ) {
    this.#initial = initial;
    this.#transfers = transfers;
    this.#opening = opening;
    this.#findings = findings;

    const amounts = [...transfers.map(amountOf), ...Object.values(initial)];
    this.#scale = amounts.every(Number.isInteger) ? 1 : FRACTION_SCALE;
    this.isExact = Number.isSafeInteger(
      amounts.reduce((sum, amount) => sum + Math.abs(this.#unitsOf(amount)), 0),
    );
    this.#changes = transfers.flatMap((operation) => {
      const amount = this.#unitsOf(amountOf(operation));
      return [
        { account: keyText(operation.call["from"]!), amount: -amount, operation },
        { account: keyText(operation.call["to"]!), amount, operation },
      ];
    });
    this.#byAccount = Map.groupBy(this.#changes, ({ account }) => account);
  }

  /** Reports each read with a balance that no choice of the transfers before its end explains. */
  checkStaleReads(reads: readonly Operation[]): void {
    const changes = this.#changes;
    const unit = changes.map(({ amount }) => Math.abs(amount)).reduce(gcd, 0) || 1;
    const sums = new Map<string, GrowingSums>();
    const sumsOf = (account: string) => sums.getOrInsertComputed(account, () => new GrowingSums());
    let begun = 0;

    for (const read of reads.toSorted((a, b) => a.end! - b.end!)) {
      for (; begun < changes.length && changes[begun]!.operation.start <= read.end!; begun++)
        sumsOf(changes[begun]!.account).add(changes[begun]!.amount / unit);

      const account = Object.keys(this.#initial).find(
        (name) => !sumsOf(name).mayHave(this.#changeIn(read, name) / unit),
      );
      if (account !== undefined)
        this.#reportRead(
          read,
          `a read shows ${amountsOf(read)[account]} in the account ${account}, which no choice of its transfers leaves`,
        );
    }
  }

  /** Compares all accounts of each read at once, and each read with the previous one of its client. */
  checkSnapshots(reads: readonly Operation[]): void {
    if (this.#isRefuted) return;

    const accounts = Object.keys(this.#initial);
    const snapshots = new BankSnapshots(accounts.length, this.#indexed(this.#transfers, accounts));
    const previous = new Map<Operation["client"], BankRead>();
    let doubt: string | undefined;

    for (const operation of byInvocation(reads)) {
      const { client } = operation;
      const read = { operation, changes: accounts.map((name) => this.#changeIn(operation, name)) };
      const defect = snapshots.defectOf(read, previous.get(client));
      const subject = () => `client ${client} read ${valueExcerpt(amountsOf(operation))}`;

      if (defect === null) previous.set(client, read);
      else if (defect === "fractured")
        this.#reportRead(operation, "no choice of the transfers explains all accounts of a read");
      else if (defect === "undecided")
        this.#findings.count("read", "compared only account by account, to save time");
      else if (defect === "backwards")
        doubt ??= `${subject()}, which lacks a transfer that it had read before`;
      else doubt ??= `${subject()}, which matches the transfers of no moment`;
    }
    if (doubt !== undefined && !this.#hasDifference)
      this.#findings.assume(historyCaveat("unordered-balances", doubt));
  }

  /**
   * Reports an account whose acknowledged debits exceed all that it can have received by then.
   * @param first a read for the conflict, which is then a history that can be checked by itself.
   */
  checkOverdrafts(first: Operation): void {
    // After a difference, the acknowledged transfers no longer say what the balances were.
    if (this.#hasDifference) return;

    const timeOf = ({ amount, operation }: Change): number =>
      amount > 0 ? operation.start : (operation.end ?? Infinity);

    for (const [account, balance] of Object.entries(this.#initial)) {
      const changes = (this.#byAccount.get(account) ?? [])
        .filter((change) => timeOf(change) < Infinity)
        .toSorted((a, b) => timeOf(a) - timeOf(b) || b.amount - a.amount);
      let most = this.#unitsOf(balance);
      const at = changes.findIndex(({ amount }) => (most += amount) < 0 && amount < 0);
      if (at >= 0)
        this.#findings.report("negative-balance", () => [
          `acknowledged transfers overdraw the account ${account}, and leave at most ${most / this.#scale}`,
          [
            first,
            ...this.#transfers.filter(({ start }) => start <= first.end!),
            ...changes.slice(0, at + 1).map(({ operation }) => operation),
          ],
        ]);
    }
  }

  #reportRead(read: Operation, explanation: string): void {
    this.#hasDifference = this.#isRefuted = true;
    this.#findings.report("wrong-balance", () => [
      explanation,
      [...this.#opening, ...this.#transfers.filter(({ start }) => start <= read.end!), read],
    ]);
  }

  /** The transfers among these accounts, which they name by their indices. */
  #indexed(transfers: readonly Operation[], accounts: readonly string[]): TimedTransfer[] {
    const indices = new Map(accounts.map((account, at) => [account, at]));
    return transfers.flatMap((transfer) => {
      const { call, start, end } = transfer;
      const from = indices.get(keyText(call["from"]!));
      const to = indices.get(keyText(call["to"]!));
      const amount = this.#unitsOf(amountOf(transfer));
      return from === undefined || to === undefined ? [] : [{ from, to, amount, start, end }];
    });
  }

  /** Checks that a read shows all acknowledged transfers. Returns false if that costs too much. */
  checkLastRead(read: Operation): boolean {
    const missing = new Map<string, number>();
    for (const [account, balance] of Object.entries(amountsOf(read))) {
      const sums = sumsFor(read, this.#byAccount.get(account) ?? [], this.#budget);
      if (sums === null) return false;

      const { begun, done, sum } = sums;
      const change = this.#changeIn(read, account);
      missing.set(account, change - sum);
      if (sums.allows(change)) continue;

      const expected = (this.#unitsOf(this.#initial[account]!) + sum) / this.#scale;
      const difference =
        `the account ${account} ends with ${balance}, but its transfers leave ${expected}` +
        (done === begun.length
          ? ""
          : ", and those of unknown outcome do not explain the difference");
      this.#reportDifference(read, difference, begun);
      return true;
    }

    this.#checkOneChoice(read, missing);
    return true;
  }

  /**
   * Checks that one choice of the transfers of unknown outcome explains all accounts of a read at
   * once: a transfer counts for both of its accounts, or for neither.
   */
  #checkOneChoice(read: Operation, missing: ReadonlyMap<string, number>): void {
    const begun = this.#transfers.filter(({ start }) => start <= read.end!);
    const uncertain = this.#indexed(
      begun.filter(({ end }) => end === null || end >= read.start),
      [...missing.keys()],
    );

    const isExplained = someTransfersMake([...missing.values()], uncertain);
    if (isExplained === null) this.#findings.assume(historyCaveat("unknown-transfers"));
    else if (!isExplained) {
      const difference = "no choice of the transfers of unknown outcome explains all accounts";
      this.#reportDifference(read, difference, begun);
    }
  }

  #reportDifference(read: Operation, difference: string, transfers: readonly Operation[]): void {
    const calls = [...this.#opening, ...transfers, read];
    this.#hasDifference = true;
    this.#isRefuted ||= read.isFinal === true;
    if (read.isFinal) this.#findings.report("wrong-balance", () => [difference, calls]);
    else this.#findings.assume(historyCaveat("stale-balances", difference));
  }

  /** By how many units an account in a read differs from its initial balance. */
  #changeIn(read: Operation, account: string): number {
    return this.#unitsOf(amountsOf(read)[account]!) - this.#unitsOf(this.#initial[account]!);
  }

  #unitsOf(amount: number): number {
    return this.#scale === 1 ? amount : Math.round(amount * this.#scale);
  }
}

/**
 * A bank's accounts, with escrow instead of locks: a prepared transfer reserves its amount, so that
 * transfers on one account run concurrently, and none waits for another.
 */
import type { Balances, Objection, Transfer } from "./values.ts";

interface Account {
  balance: number;
  /** The sums of the prepared transfers from and to this account. */
  reserved: number;
  expected: number;
}

/** Its methods ignore the end of a transfer that is at another bank. */
export class Accounts {
  readonly #accounts: ReadonlyMap<number, Account>;

  constructor(balances: Balances) {
    this.#accounts = new Map(
      balances.map(([number, balance]) => [number, { balance, reserved: 0, expected: 0 }]),
    );
  }

  get balances(): Balances {
    return Array.from(this.#accounts, ([number, { balance }]) => [number, balance]);
  }

  has(account: number): boolean {
    return this.#accounts.has(account);
  }

  /** Null if the payer can pay however the prepared transfers end. */
  objectionTo({ from, amount }: Transfer): Objection | null {
    const payer = this.#accounts.get(from);
    if (payer === undefined || amount <= payer.balance - payer.reserved) return null;
    return amount > payer.balance + payer.expected ? "insufficient-funds" : "conflict";
  }

  prepare(transfer: Transfer): void {
    this.#change(transfer, transfer.amount, 0);
  }

  finish(transfer: Transfer, isCommitted: boolean): void {
    this.#change(transfer, -transfer.amount, isCommitted ? transfer.amount : 0);
  }

  #change({ from, to }: Transfer, held: number, paid: number): void {
    const payer = this.#accounts.get(from);
    const payee = this.#accounts.get(to);
    if (payer !== undefined) {
      payer.reserved += held;
      payer.balance -= paid;
    }
    if (payee !== undefined) {
      payee.expected += held;
      payee.balance += paid;
    }
  }
}

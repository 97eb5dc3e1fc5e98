/** What the worlds of SQL clients share: an account of 100, from which two calls each take 60. */
import type { Host, WorldBuilder } from "strategos/sim";

export interface Account {
  id: number;
  balance: number;
}

export const AMOUNT = 60;

const SCHEMA = `
  CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL);
  INSERT INTO accounts VALUES (1, 100)`;

/** Resolves to whether the account had the amount. */
type Withdraw = () => Promise<boolean>;

/** @param open sets up a client in a host. */
export function withdrawTwice(
  w: WorldBuilder,
  open: (host: Host, url: string) => Promise<Withdraw>,
): void {
  const db = w.postgres({ schema: SCHEMA });
  const outcomes: boolean[] = [];
  w.host("api", async (host) => {
    const withdraw = await open(host, db.url);
    for (const start of [0, 5])
      host
        .sleep(start)
        .then(withdraw)
        .then((isPaid) => outcomes.push(isPaid))
        // A long delay may exceed a timeout.
        .catch((error) => host.note(`fails with ${error}`));
  });
  const balance = () => db.query<Account>("SELECT balance FROM accounts")[0]?.balance;
  w.always("at most one is paid", () => outcomes.filter(Boolean).length <= 1);
  w.always("a payment is booked", () => !outcomes.includes(true) || balance() === 100 - AMOUNT);
  w.sometimes("one is paid, and one refused", () => new Set(outcomes).size === 2);
}

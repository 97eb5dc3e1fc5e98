/** Two withdrawals from one account. A transaction alone does not prevent a lost update. */
import { world } from "strategos/sim";
import type { Database } from "./database.ts";

const schema = `CREATE TABLE accounts (id int PRIMARY KEY, balance int);
  INSERT INTO accounts VALUES (1, 100)`;

const readThenWrite = (db: Database, amount: number) =>
  db.transaction(async (tx) => {
    const { rows } = await tx.query("SELECT balance FROM accounts WHERE id = 1");
    const left = rows[0].balance - amount;
    if (left >= 0) await tx.query("UPDATE accounts SET balance = $1 WHERE id = 1", [left]);
    return left >= 0;
  });

/** An update that has waited for a row's lock evaluates its condition again. */
const conditionalUpdate = async (db: Database, amount: number) => {
  const { rowCount } = await db.query(
    "UPDATE accounts SET balance = balance - $1 WHERE id = 1 AND balance >= $1",
    [amount],
  );
  return rowCount === 1;
};

const withdrawing = (withdraw: typeof readThenWrite) =>
  world((w) => {
    const db = w.postgres({ schema });
    let [paid, refused] = [0, 0];
    for (const [name, start] of Object.entries({ app1: 0, app2: 30 }))
      w.host(name, { start }, async (host) => {
        const { Database } = await host.import<typeof import("./database.ts")>("./database.ts");
        if (await withdraw(new Database(db.url), 60)) paid += 60;
        else refused++;
      });
    const balance = () => db.query("SELECT balance FROM accounts")[0]?.["balance"];
    w.always("no money is created", () => paid + balance() <= 100);
    w.sometimes("one is paid and one refused", () => paid === 60 && refused === 1);
  });

export default withdrawing(readThenWrite);

export const fixed = withdrawing(conditionalUpdate);

/** Two withdrawals from one account. A transaction alone does not prevent a lost update. */
import { world } from "strategos/sim";
import type { Database } from "./database.ts";

const schema = `CREATE TABLE accounts (id int PRIMARY KEY, balance int);
  INSERT INTO accounts VALUES (1, 100)`;

const readThenWrite = (db: Database, amount: number) =>
  db.transaction(async (sql) => {
    const [account] = await sql("SELECT balance FROM accounts WHERE id = 1");
    if (account?.["balance"] < amount) return false;
    await sql("UPDATE accounts SET balance = $1 WHERE id = 1", account?.["balance"] - amount);
    return true;
  });

/** An update that has waited for a row's lock evaluates its condition again. */
const conditionalUpdate = async (db: Database, amount: number) => {
  const rows = await db.sql(
    "UPDATE accounts SET balance = balance - $1 WHERE id = 1 AND balance >= $1 RETURNING balance",
    amount,
  );
  return rows.length === 1;
};

const withdrawing = (withdraw: typeof readThenWrite) =>
  world((w) => {
    const db = w.postgres({ schema });
    let [paid, refused] = [0, 0];
    for (const [name, start] of Object.entries({ app1: 0, app2: 30 }))
      w.host(name, { start }, async (host) => {
        const { connect } = await host.import<typeof import("./database.ts")>("./database.ts");
        if (await withdraw(connect(db.url), 60)) paid += 60;
        else refused++;
      });
    const balance = () => db.query("SELECT balance FROM accounts")[0]?.["balance"];
    w.always("no money is created", () => paid + balance() <= 100);
    w.sometimes("one is paid and one refused", () => paid === 60 && refused === 1);
  });

export default withdrawing(readThenWrite);

export const fixed = withdrawing(conditionalUpdate);

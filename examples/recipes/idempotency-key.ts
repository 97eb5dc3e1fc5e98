/** A payment is retried after an error. If the reply to a commit was lost, it has already happened. */
import { world } from "strategos/sim";
import type { Database } from "./database.ts";

const schema = `CREATE TABLE payments (id serial PRIMARY KEY, amount int);
  CREATE TABLE requests (key text PRIMARY KEY)`;

const PAY = "INSERT INTO payments (amount) VALUES (100)";
const RECORD = "INSERT INTO requests VALUES ($1) ON CONFLICT DO NOTHING";

/** Returns "paid", or "repeated" if an earlier attempt has used the key. */
type Pay = (db: Database, key: string) => Promise<string>;

const withoutKey: Pay = (db) =>
  db.transaction(async (tx) => {
    await tx.query(PAY);
    return "paid";
  });

/** Still wrong: the key may be committed without the payment. */
const keyThenPayment: Pay = async (db, key) => {
  if ((await db.query(RECORD, [key])).rowCount === 0) return "repeated";
  await db.query(PAY);
  return "paid";
};

const keyWithPayment: Pay = (db, key) =>
  db.transaction(async (tx) => {
    if ((await tx.query(RECORD, [key])).rowCount === 0) return "repeated";
    await tx.query(PAY);
    return "paid";
  });

const paying = (pay: Pay) =>
  world(
    (w) => {
      const db = w.postgres({ schema });
      let answer: string | void;
      const payments = () => db.query("SELECT * FROM payments").length;
      w.host("app", async (host) => {
        const { Database } = await host.import<typeof import("./database.ts")>("./database.ts");
        const database = new Database(db.url);
        while (!answer)
          answer = await pay(database, "order-1").catch((error) => host.note(String(error)));
      });
      w.always("paid at most once", () => payments() <= 1);
      w.always("what is confirmed was paid", () => !answer || payments() > 0);
      w.eventually("confirmed", () => Boolean(answer));
      w.sometimes("a retry finds its key", () => answer === "repeated");
    },
    { faults: { disconnect: 1 } },
  );

export default paying(withoutKey);

export const withSeparateKey = paying(keyThenPayment);

export const fixed = paying(keyWithPayment);

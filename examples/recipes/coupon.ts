/** Two customers redeem a coupon that has one use left. Counting and then inserting is write skew. */
import type { ClientBase, DatabaseError } from "pg";
import { world } from "strategos/sim";
import type { Database } from "./database.ts";

const schema = `CREATE TABLE coupons (code text PRIMARY KEY, uses int);
  CREATE TABLE redemptions (code text, customer text);
  INSERT INTO coupons VALUES ('SPRING', 1)`;

async function redeem(tx: ClientBase, customer: string, lock = ""): Promise<boolean> {
  const coupon = await tx.query(`SELECT uses FROM coupons WHERE code = 'SPRING' ${lock}`);
  const earlier = await tx.query("SELECT customer FROM redemptions WHERE code = 'SPRING'");
  if (earlier.rows.length >= coupon.rows[0].uses) return false;
  await tx.query("INSERT INTO redemptions VALUES ('SPRING', $1)", [customer]);
  return true;
}

const inSnapshot = (db: Database, customer: string) =>
  db.transaction((tx) => redeem(tx, customer), "REPEATABLE READ");

/** Still wrong: the snapshot is taken before the wait for the lock. At read committed it works. */
const lockedInSnapshot = (db: Database, customer: string) =>
  db.transaction((tx) => redeem(tx, customer, "FOR UPDATE"), "REPEATABLE READ");

/** The server aborts one of two conflicting transactions, which then has to start again. */
const serializable = (db: Database, customer: string): Promise<boolean> =>
  db
    .transaction((tx) => redeem(tx, customer), "SERIALIZABLE")
    .catch((error: DatabaseError) => {
      if (error.code !== "40001") throw error;
      return serializable(db, customer);
    });

const redeeming = (tryToRedeem: typeof inSnapshot) =>
  world((w) => {
    const db = w.postgres({ schema });
    const answers: boolean[] = [];
    for (const [name, start] of Object.entries({ ann: 0, bob: 30 }))
      w.host(name, { start }, async (host) => {
        const { Database } = await host.import<typeof import("./database.ts")>("./database.ts");
        answers.push(await tryToRedeem(new Database(db.url), name));
      });
    w.always("redeemed at most once", () => db.query("SELECT * FROM redemptions").length <= 1);
    w.eventually("both get an answer", () => answers.length === 2);
    w.sometimes("one redeems and one is refused", () => new Set(answers).size === 2);
  });

export default redeeming(inSnapshot);

export const withLock = redeeming(lockedInSnapshot);

export const fixed = redeeming(serializable);

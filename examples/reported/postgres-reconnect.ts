/**
 * postgres.js 3.4.9: the server ends a transaction that waits too long for another service. The
 * pool reconnects for the next query, and the rest of the transaction runs on the new connection,
 * where each statement commits by itself.
 * https://github.com/porsager/postgres/pull/1155
 */
import type postgres from "postgres";
import { world } from "strategos/sim";

const schema = `
  CREATE TABLE accounts (name text PRIMARY KEY, balance int);
  INSERT INTO accounts VALUES ('ann', 100), ('bob', 0)`;

const transferring = (version: string, { survives }: { survives: boolean }) =>
  world((w) => {
    const db = w.postgres({ schema });
    let outcome = "";
    w.host("app", async (host) => {
      const { default: connect } = await host.import<{ default: typeof postgres }>(version);
      if (survives) process.on("uncaughtException", (error) => host.note(`survives ${error}`));
      const connection = { idle_in_transaction_session_timeout: 1_000 };
      const sql = connect(db.url, { max: 1, connection });
      const audit = host.remote("audit", { approve: async () => {} });
      const transfer = async () => {
        try {
          await sql.begin(async (tx) => {
            await tx`UPDATE accounts SET balance = balance - 10 WHERE name = 'ann'`;
            await audit.approve();
            await tx`UPDATE accounts SET balance = balance + 10 WHERE name = 'bob'`;
          });
          outcome = "committed";
        } catch (error) {
          outcome = "failed";
          host.note(`fails with ${String(error)}`);
        }
      };
      const report = () =>
        sql`SELECT count(*) FROM accounts`.catch((error) => host.note(String(error)));
      await Promise.all([transfer(), report()]);
    });
    const total = () => db.query("SELECT sum(balance) FROM accounts")[0]!["sum"];
    w.always("a transfer is atomic", () => total() === 100);
    w.sometimes("a transfer commits", () => outcome === "committed");
    w.sometimes("a transfer fails", () => outcome === "failed");
  });

/** The service logs uncaught errors and goes on, as many do. */
export default transferring("postgres-faulty", { survives: true });

/** The report's other symptom: a write to the closed socket throws outside of any promise. */
export const withoutHandler = transferring("postgres-faulty", { survives: false });

/** 4.4.0 has neither. */
export const fixed = transferring("postgres", { survives: false });

/** Withdraws twice at once from a pool, over TLS, with `FOR UPDATE`. */
import { world } from "strategos/sim";
import { type Account, AMOUNT, withdrawTwice } from "./account.ts";

const bank = (locks: boolean) =>
  world((w) =>
    withdrawTwice(w, async (host, url) => {
      const { Pool } = await host.import<typeof import("pg")>("pg");
      const pool = new Pool({ connectionString: url, ssl: true });
      const select = `SELECT balance FROM accounts WHERE id = 1 ${locks ? "FOR UPDATE" : ""}`;
      return async () => {
        const client = await pool.connect();
        try {
          await client.query("BEGIN");
          const { rows } = await client.query<Account>(select);
          const balance = rows[0]!.balance - AMOUNT;
          if (balance >= 0)
            await client.query("UPDATE accounts SET balance = $1 WHERE id = 1", [balance]);
          await client.query("COMMIT");
          return balance >= 0;
        } finally {
          client.release();
        }
      };
    }),
  );

export default bank(true);
export const withoutLock = bank(false);

/** Withdraws twice at once in `transaction`, with `forUpdate`. */
import { world } from "strategos/sim";
import { type Account, AMOUNT, withdrawTwice } from "./account.ts";

const bank = (locks: boolean) =>
  world((w) =>
    withdrawTwice(w, async (host, url) => {
      const { Kysely, PostgresDialect } = await host.import<typeof import("kysely")>("kysely");
      const { Pool } = await host.import<typeof import("pg")>("pg");
      const dialect = new PostgresDialect({ pool: new Pool({ connectionString: url }) });
      const db = new Kysely<{ accounts: Account }>({ dialect });
      return () =>
        db.transaction().execute(async (tx) => {
          const select = tx.selectFrom("accounts").select("balance").where("id", "=", 1);
          const account = await (locks ? select.forUpdate() : select).executeTakeFirstOrThrow();
          const balance = account.balance - AMOUNT;
          if (balance >= 0)
            await tx.updateTable("accounts").set({ balance }).where("id", "=", 1).execute();
          return balance >= 0;
        });
    }),
  );

export default bank(true);
export const withoutLock = bank(false);

/** Withdraws twice at once in `transaction`, with `for("update")`. */
import type * as Orm from "drizzle-orm";
import type * as Driver from "drizzle-orm/node-postgres";
import type * as Core from "drizzle-orm/pg-core";
import { world } from "strategos/sim";
import { AMOUNT, withdrawTwice } from "./account.ts";

const bank = (locks: boolean) =>
  world((w) =>
    withdrawTwice(w, async (host, url) => {
      const { eq } = await host.import<typeof Orm>("drizzle-orm");
      const { drizzle } = await host.import<typeof Driver>("drizzle-orm/node-postgres");
      const { integer, pgTable } = await host.import<typeof Core>("drizzle-orm/pg-core");
      const accounts = pgTable("accounts", {
        id: integer().primaryKey(),
        balance: integer().notNull(),
      });
      const db = drizzle(url);
      return () =>
        db.transaction(async (tx) => {
          const select = tx.select().from(accounts).where(eq(accounts.id, 1));
          const [account] = await (locks ? select.for("update") : select);
          const balance = account!.balance - AMOUNT;
          if (balance >= 0) await tx.update(accounts).set({ balance }).where(eq(accounts.id, 1));
          return balance >= 0;
        });
    }),
  );

export default bank(true);
export const withoutLock = bank(false);

/** Withdraws twice at once in `transaction`, with `forUpdate`. */
import type { knex as Knex } from "knex";
import { world } from "strategos/sim";
import { type Account, AMOUNT, withdrawTwice } from "./account.ts";

const bank = (locks: boolean) =>
  world((w) =>
    withdrawTwice(w, async (host, url) => {
      const { knex } = await host.import<{ knex: typeof Knex }>("knex");
      const db = knex({ client: "pg", connection: url });
      return () =>
        db.transaction(async (tx) => {
          const select = tx<Account>("accounts").where({ id: 1 });
          const [account] = await (locks ? select.forUpdate() : select);
          const balance = account!.balance - AMOUNT;
          if (balance >= 0) await tx("accounts").where({ id: 1 }).update({ balance });
          return balance >= 0;
        });
    }),
  );

export default bank(true);
export const withoutLock = bank(false);

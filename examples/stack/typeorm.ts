/** Withdraws twice at once in `transaction`, with the lock `pessimistic_write`. */
import { world } from "strategos/sim";
import { type Account, AMOUNT, withdrawTwice } from "./account.ts";

const bank = (locks: boolean) =>
  world((w) =>
    withdrawTwice(w, async (host, url) => {
      const { DataSource, EntitySchema } = await host.import<typeof import("typeorm")>("typeorm");
      const accounts = new EntitySchema<Account>({
        name: "accounts",
        columns: { id: { type: "integer", primary: true }, balance: { type: "integer" } },
      });
      const db = await new DataSource({ type: "postgres", url, entities: [accounts] }).initialize();
      const lock = locks ? ({ lock: { mode: "pessimistic_write" } } as const) : {};
      return () =>
        db.transaction(async (tx) => {
          const account = await tx.findOneOrFail(accounts, { where: { id: 1 }, ...lock });
          const balance = account.balance - AMOUNT;
          if (balance >= 0) await tx.update(accounts, { id: 1 }, { balance });
          return balance >= 0;
        });
    }),
  );

export default bank(true);
export const withoutLock = bank(false);

/** Withdraws twice at once in `sql.begin`, over TLS, with `FOR UPDATE`. */
import type Postgres from "postgres";
import { world } from "strategos/sim";
import { type Account, AMOUNT, withdrawTwice } from "./account.ts";

const bank = (locks: boolean) =>
  world((w) =>
    withdrawTwice(w, async (host, url) => {
      const { default: postgres } = await host.import<{ default: typeof Postgres }>("postgres");
      const sql = postgres(url, { ssl: "require" });
      return () =>
        sql.begin(async (tx) => {
          const lock = locks ? tx`FOR UPDATE` : tx``;
          const [account] = await tx<Account[]>`SELECT balance FROM accounts WHERE id = 1 ${lock}`;
          const balance = account!.balance - AMOUNT;
          if (balance >= 0) await tx`UPDATE accounts SET balance = ${balance} WHERE id = 1`;
          return balance >= 0;
        });
    }),
  );

export default bank(true);
export const withoutLock = bank(false);

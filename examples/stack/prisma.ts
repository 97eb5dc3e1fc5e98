/** Withdraws twice at once in `$transaction` through `@prisma/adapter-pg`, after a raw `FOR UPDATE`. */
import { world } from "strategos/sim";
import { AMOUNT, withdrawTwice } from "./account.ts";

const bank = (locks: boolean) =>
  world((w) =>
    withdrawTwice(w, async (host, url) => {
      const { PrismaPg } = await host.import("@prisma/adapter-pg");
      const { PrismaClient } =
        await host.import<typeof import("./prisma/client.ts")>("./prisma/client.ts");
      const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: url }) });
      return () =>
        prisma.$transaction(async (tx) => {
          if (locks) await tx.$queryRaw`SELECT id FROM accounts WHERE id = 1 FOR UPDATE`;
          const account = await tx.account.findUniqueOrThrow({ where: { id: 1 } });
          const balance = account.balance - AMOUNT;
          if (balance >= 0) await tx.account.update({ where: { id: 1 }, data: { balance } });
          return balance >= 0;
        });
    }),
  );

export default bank(true);
export const withoutLock = bank(false);

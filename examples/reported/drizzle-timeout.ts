/**
 * Drizzle 0.45.4 with pg's `query_timeout`: a statement is slow, so the `ROLLBACK` that waits
 * behind it times out too, and is never sent. The connection returns to the pool with its
 * transaction open, and the next request's write succeeds there without being committed.
 * https://github.com/drizzle-team/drizzle-orm/issues/6114
 */
import type { PoolConfig } from "pg";
import { world } from "strategos/sim";

const ordering = (timeout: PoolConfig) =>
  world(
    (w) => {
      const db = w.postgres({ schema: "CREATE TABLE orders (item text)" });
      const confirmed: string[] = [];
      let hasFailed = false;
      w.host("app", async (host) => {
        const { drizzle } = await host.import<typeof import("drizzle-orm/node-postgres")>(
          "drizzle-orm/node-postgres",
        );
        const orm = drizzle({ connection: { connectionString: db.url, max: 1, ...timeout } });
        const order = async (item: string, write: () => Promise<unknown>) => {
          try {
            await write();
            confirmed.push(item);
          } catch (error) {
            hasFailed = true;
            host.note(`fails with ${String((error as Error).cause)}`);
          }
        };
        await order("tea", () =>
          orm.transaction((tx) => tx.execute("INSERT INTO orders VALUES ('tea')")),
        );
        await order("jam", () => orm.execute("INSERT INTO orders VALUES ('jam')"));
      });
      const isStored = (item: string) =>
        db.query("SELECT item FROM orders WHERE item = $1", [item]).length > 0;
      w.always("a confirmed order is stored", () => confirmed.every(isStored));
      w.sometimes("an order follows a timeout", () => hasFailed && confirmed.includes("jam"));
    },
    // Longer than two timeouts, but shorter than the third, which is that of the next write.
    { faults: { slowStatement: 1 }, outages: [2_500] },
  );

export default ordering({ query_timeout: 1_000 });

/** The server's own timeout ends the statement, so that the `ROLLBACK` is sent. */
export const withStatementTimeout = ordering({ statement_timeout: 1_000 });

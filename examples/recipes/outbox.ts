/** An order is committed, and another service has to ship it. The shop may crash in between. */
import { type Remote, world } from "strategos/sim";
import type { Database } from "./database.ts";

const schema = `CREATE TABLE orders (id int PRIMARY KEY);
  CREATE TABLE outbox (id int PRIMARY KEY)`;

type Warehouse = Remote<{ ship: (id: number) => void }>;

interface Shop {
  readonly order: (db: Database, warehouse: Warehouse, id: number) => Promise<void>;
  readonly relay?: (db: Database, warehouse: Warehouse) => Promise<void>;
}

const commitThenSend: Shop = {
  async order(db, warehouse, id) {
    await db.transaction((tx) => tx.query("INSERT INTO orders VALUES ($1)", [id]));
    await warehouse.ship(id);
  },
};

/** The message is committed with the order, and deleted once it is delivered: at least once. */
const withOutbox: Shop = {
  order: (db, _, id) =>
    db.transaction(async (tx) => {
      await tx.query("INSERT INTO orders VALUES ($1)", [id]);
      await tx.query("INSERT INTO outbox VALUES ($1)", [id]);
    }),
  // One pass after a restart is not enough: the COMMIT of the crashed process may arrive later.
  async relay(db, warehouse) {
    for (;;) {
      for (const { id } of (await db.query("SELECT id FROM outbox ORDER BY id")).rows) {
        await warehouse.ship(id);
        await db.query("DELETE FROM outbox WHERE id = $1", [id]);
      }
      await new Promise((resolve) => setTimeout(resolve, 1_000));
    }
  },
};

const ordering = (shop: Shop, { isIdempotent }: { isIdempotent: boolean }) =>
  world(
    (w) => {
      const db = w.postgres({ schema });
      const shipped: number[] = [];
      let messages = 0;
      const ship = (id: number) => {
        messages++;
        if (!isIdempotent || !shipped.includes(id)) shipped.push(id);
      };
      w.host("shop", async (host) => {
        const { Database } = await host.import<typeof import("./database.ts")>("./database.ts");
        const [database, warehouse] = [new Database(db.url), host.remote("warehouse", { ship })];
        // The customer orders once. A restart only runs the relay.
        if (host.life === 0) await shop.order(database, warehouse, 1);
        void shop.relay?.(database, warehouse);
      });
      const orders = () => db.query("SELECT id FROM orders").length;
      w.always("no more shipments than orders", () => shipped.length <= orders());
      w.eventually("every order is shipped", () => shipped.length >= orders());
      w.sometimes("a message is repeated", () => messages > 1);
    },
    { faults: { crash: { shop: 1 } }, duration: 1_500 },
  );

export default ordering(commitThenSend, { isIdempotent: true });

export const withoutDeduplication = ordering(withOutbox, { isIdempotent: false });

export const fixed = ordering(withOutbox, { isIdempotent: true });

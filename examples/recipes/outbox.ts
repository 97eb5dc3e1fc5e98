/** An order is committed, and another service has to ship it. The shop may crash in between. */
import { type Remote, world } from "strategos/sim";
import type { Database } from "./database.ts";

const schema = `CREATE TABLE orders (id int PRIMARY KEY);
  CREATE TABLE outbox (id int PRIMARY KEY)`;

interface Shop {
  readonly order: (db: Database, warehouse: Warehouse, id: number) => Promise<void>;
  /** Delivers pending messages. */
  readonly relay?: (db: Database, warehouse: Warehouse) => Promise<void>;
}

type Warehouse = Remote<{ ship: (id: number) => void }>;

const commitThenSend: Shop = {
  async order({ sql }, warehouse, id) {
    await sql("INSERT INTO orders VALUES ($1)", id);
    await warehouse.ship(id);
  },
};

/** The message is committed with the order, and deleted once it is delivered: at least once. */
const withOutbox: Shop = {
  order: (db, _, id) =>
    db.transaction(async (sql) => {
      await sql("INSERT INTO orders VALUES ($1)", id);
      await sql("INSERT INTO outbox VALUES ($1)", id);
    }),
  async relay({ sql }, warehouse) {
    for (const { id } of await sql("SELECT id FROM outbox ORDER BY id")) {
      await warehouse.ship(id);
      await sql("DELETE FROM outbox WHERE id = $1", id);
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
        const { connect } = await host.import<typeof import("./database.ts")>("./database.ts");
        const [database, warehouse] = [connect(db.url), host.remote("warehouse", { ship })];
        // The customer orders once. A restart only runs the relay.
        if (host.life === 0) await shop.order(database, warehouse, 1);
        await shop.relay?.(database, warehouse);
      });
      const orders = () => db.query("SELECT id FROM orders").length;
      w.always("no more shipments than orders", () => shipped.length <= orders());
      w.eventually("every order is shipped", () => shipped.length >= orders());
      w.sometimes("a message is repeated", () => messages > 1);
    },
    { faults: { crash: { shop: 1 } } },
  );

export default ordering(commitThenSend, { isIdempotent: true });

export const withoutDeduplication = ordering(withOutbox, { isIdempotent: false });

export const fixed = ordering(withOutbox, { isIdempotent: true });

/**
 * Knex 3.3.0: two replicas migrate a new database. Both find the lock table empty, and insert a
 * row. Taking the lock must update exactly one row, so from then on every migration fails.
 * https://github.com/knex/knex/issues/3538
 */
import type { Knex, knex as connect } from "knex";
import { world } from "strategos/sim";

const PLANS = "CREATE TABLE plans (name text)";

/** Knex's own tables, as its first migration leaves them. */
const PREPARED = `
  CREATE TABLE knex_migrations (id serial, name text, batch int, migration_time timestamptz);
  CREATE TABLE knex_migrations_lock (index serial PRIMARY KEY, is_locked int);
  INSERT INTO knex_migrations_lock (is_locked) VALUES (0)`;

const migrating = (schema: readonly string[]) =>
  world(
    (w) => {
      const db = w.postgres({ schema });
      for (const [name, start] of Object.entries({ a: 0, b: 40 }))
        w.host(name, { start }, async (host) => {
          const { knex } = await host.import<{ knex: typeof connect }>("knex");
          const migrationSource: Knex.MigrationSource<string> = {
            getMigrations: async () => ["add the free plan"],
            getMigrationName: (migration) => migration,
            getMigration: async () => ({
              up: (tx) => tx("plans").insert({ name: "free" }),
              down: (tx) => tx("plans").delete(),
            }),
          };
          const client = knex({ client: "pg", connection: db.url });
          await client.migrate
            .latest({ migrationSource })
            .catch((error) => host.note(`fails with ${String(error)}`));
          await client.destroy();
        });
      const plans = () => db.query("SELECT name FROM plans").length;
      w.eventually("the migration runs once", () => plans() === 1);
      w.sometimes("the migration has run", () => plans() === 1);
    },
    // After a long delay Knex rightly gives up connecting.
    { delays: [5, 40, 100] },
  );

export default migrating([PLANS]);

/** The lock works once a single process has created its row. */
export const withLockRow = migrating([PLANS, PREPARED]);

/**
 * Kysely 0.28.17: the migrator's advisory lock lasts until the end of the transaction. With
 * `disableTransactions` that is the end of the statement, so two replicas run the same migration.
 * https://github.com/kysely-org/kysely/issues/1894
 */
import type { Kysely as Database } from "kysely";
import { world } from "strategos/sim";

const schema = `
  CREATE TABLE prices (amount int);
  INSERT INTO prices VALUES (5);
  CREATE TABLE kysely_migration (name text PRIMARY KEY, timestamp text NOT NULL);
  CREATE TABLE kysely_migration_lock (id text PRIMARY KEY, is_locked int NOT NULL DEFAULT 0);
  INSERT INTO kysely_migration_lock VALUES ('migration_lock')`;

const migrating = (version: string, migration = version) =>
  world((w) => {
    const db = w.postgres({ schema });
    let finished = 0;
    for (const [name, start] of Object.entries({ a: 0, b: 20 }))
      w.host(name, { start }, async (host) => {
        const { Kysely, PostgresDialect, sql } =
          await host.import<typeof import("kysely")>(version);
        const { Migrator } = await host.import<typeof import("kysely/migration")>(migration);
        const { Pool } = await host.import<typeof import("pg")>("pg");
        const pool = new Pool({ connectionString: db.url });
        const up = async (client: Database<unknown>) => {
          await sql`UPDATE prices SET amount = amount * 100`.execute(client);
        };
        const { error } = await new Migrator({
          db: new Kysely({ dialect: new PostgresDialect({ pool }) }),
          provider: { getMigrations: async () => ({ "prices in cents": { up } }) },
          disableTransactions: true,
        }).migrateToLatest();
        if (error === undefined) finished++;
        await pool.end();
      });
    const amount = () => db.query<{ amount: number }>("SELECT amount FROM prices")[0]!.amount;
    w.always("no migration runs twice", () => amount() <= 500);
    w.sometimes("both find the database migrated", () => finished === 2 && amount() === 500);
  });

export default migrating("kysely-faulty");

/** In 0.29.10 the lock belongs to the session. */
export const fixed = migrating("kysely", "kysely/migration");

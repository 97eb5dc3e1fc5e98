/** The little that the recipes put on top of `pg`. It knows nothing of the simulator. */
import pg from "pg";

/** Runs a statement, and returns its rows. */
export type Sql = (text: string, ...parameters: unknown[]) => Promise<pg.QueryResultRow[]>;

export interface Database {
  /** Outside of a transaction: each statement commits by itself. */
  readonly sql: Sql;
  readonly transaction: <T>(body: (sql: Sql) => Promise<T>, level?: string) => Promise<T>;
}

export function connect(connectionString: string): Database {
  const pool = new pg.Pool({ connectionString });
  // Without these listeners, a broken connection would end the process.
  pool.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));
  const sqlOn =
    (client: pg.Pool | pg.PoolClient): Sql =>
    async (text, ...parameters) =>
      (await client.query(text, parameters)).rows;
  return {
    sql: sqlOn(pool),
    async transaction(body, level) {
      const client = await pool.connect();
      try {
        await client.query(level === undefined ? "BEGIN" : `BEGIN ISOLATION LEVEL ${level}`);
        const result = await body(sqlOn(client));
        await client.query("COMMIT");
        client.release();
        return result;
      } catch (error) {
        // Closing the connection rolls back, and works on a broken one too.
        client.release(true);
        throw error;
      }
    },
  };
}

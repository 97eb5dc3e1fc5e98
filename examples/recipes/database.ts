/** A pool of `pg` with transactions. It knows nothing of the simulator. */
import pg from "pg";

export class Database extends pg.Pool {
  constructor(connectionString: string) {
    super({ connectionString });
    // Without these listeners, a broken connection would end the process.
    this.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));
  }

  async transaction<T>(body: (tx: pg.ClientBase) => Promise<T>, level?: string): Promise<T> {
    const client = await this.connect();
    try {
      await client.query(level === undefined ? "BEGIN" : `BEGIN ISOLATION LEVEL ${level}`);
      const result = await body(client);
      await client.query("COMMIT");
      client.release();
      return result;
    } catch (error) {
      // Closing the connection rolls back, and works on a broken one too.
      client.release(true);
      throw error;
    }
  }
}

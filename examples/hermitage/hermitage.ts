/** Runs the requests of one anomaly at one isolation level, each on a host of its own. */
import type { Client, DatabaseError } from "pg";
import { world } from "strategos/sim";
import { ANOMALIES, type Anomaly, SCHEMA } from "./anomalies.ts";

/** The control, in which each statement commits by itself. */
const NO_TRANSACTION = "no transaction";
const SERIALIZATION_FAILURE = "40001";

/** In the fault-free run, a request has ended before the next one starts. */
const GAP_MS = 30;

/** A transaction has a lock on the table from its first statement to its end. */
const OPEN_TRANSACTIONS = `SELECT DISTINCT pid FROM pg_locks
  WHERE relation = 'items'::regclass AND mode <> 'SIReadLock'`;

/** Returns the request's result, or undefined if it was rolled back. */
async function perform(client: Client, level: string, request: Anomaly["requests"][number]) {
  const isAtomic = level !== NO_TRANSACTION;
  let isAborted = false;
  try {
    if (isAtomic) await client.query(`BEGIN ISOLATION LEVEL ${level.toUpperCase()}`);
    const result = await request({
      sql: async (text) => (await client.query(text)).rows.map((row) => row.value),
      abort: async (compensation) => {
        isAborted = true;
        await client.query(isAtomic ? "ROLLBACK" : compensation);
      },
    });
    if (isAborted) return undefined;
    if (isAtomic) await client.query("COMMIT");
    return result ?? [];
  } catch (error) {
    if ((error as DatabaseError).code !== SERIALIZATION_FAILURE) throw error;
    return undefined;
  } finally {
    await client.end();
  }
}

export const hermitage = (name: string, level: string) => {
  const anomaly = ANOMALIES[name];
  if (anomaly === undefined) throw new Error(`no anomaly is named ${name}`);
  const { requests, occurred } = anomaly;
  return world(
    (w) => {
      const db = w.postgres({ schema: SCHEMA });
      const results: (number[] | undefined)[] = [];
      let [started, ended] = [0, 0];
      for (const at of requests.keys())
        w.host(`t${at + 1}`, { start: at * GAP_MS }, async (host) => {
          const pg = await host.import<typeof import("pg")>("pg");
          const own = await host.import<typeof import("./anomalies.ts")>("./anomalies.ts");
          const client = new pg.Client(db.url);
          await client.connect();
          started++;
          results[at] = await perform(client, level, own.ANOMALIES[name]!.requests[at]!);
          ended++;
        });
      const values = () =>
        db.query("SELECT value FROM items ORDER BY id").map((row) => row["value"]);
      w.always(`no ${name}`, () => ended < requests.length || !occurred(results, values()));
      w.eventually("all requests end", () => ended === requests.length);
      w.sometimes(
        "transactions overlap",
        () => started - ended > 1 && db.query(OPEN_TRANSACTIONS).length > 1,
      );
    },
    { name: `${name}, ${level}` },
  );
};

export default hermitage(
  process.env["ANOMALY"] ?? "G2-item",
  process.env["LEVEL"] ?? "repeatable read",
);

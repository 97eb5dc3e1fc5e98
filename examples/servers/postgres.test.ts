// What PostgreSQL's isolation levels allow. Set POSTGRES_URL to test a server of your own.
import { DatabaseError, Pool, type QueryResult } from "pg";
import { assertPassed, Failed, type Level, listAppend, runWorkload } from "strategos/harness";
import { afterAll, beforeEach, expect, test } from "vitest";
import { startPostgres } from "./start-postgres.ts";

const url = process.env["POSTGRES_URL"];
const server = url ? { url, stop: async () => {} } : await startPostgres();
// An idle connection that breaks is replaced, and affects no call.
const pool = new Pool({ connectionString: server.url }).on("error", () => {});
afterAll(() => pool.end().then(server.stop));
beforeEach(async () => {
  await pool.query("DROP TABLE IF EXISTS strategos_lists");
  await pool.query("CREATE TABLE strategos_lists (key int PRIMARY KEY, list int[])");
});

// The sleep makes transactions overlap. Keys and values are integers, so they need no quoting.
const read = (key: number) =>
  `SELECT (SELECT list FROM strategos_lists WHERE key = ${key}), pg_sleep(0.003)`;
const append = (key: number, value: number) =>
  `INSERT INTO strategos_lists AS old VALUES (${key}, ARRAY[${value}])
    ON CONFLICT (key) DO UPDATE SET list = old.list || excluded.list`;

/** After a serialization failure or a deadlock, the transaction has certainly had no effect. */
const isAbort = (error: unknown): error is DatabaseError =>
  error instanceof DatabaseError && (error.code === "40001" || error.code === "40P01");

const run = (isolation: string, level: Level) =>
  runWorkload({
    workload: listAppend({ levels: [level] }),
    seconds: 1,
    rate: 500,
    async invoke({ value: steps }) {
      const sql = steps.map(([f, key, value]) => (f === "r" ? read(key) : append(key, value)));
      // The statements of one query are one transaction, and each has a result.
      const query = `SET TRANSACTION ISOLATION LEVEL ${isolation}; ${sql.join("; ")}`;
      const results = (await pool.query(query).catch((error: unknown) => {
        throw isAbort(error) ? new Failed(error.message) : error;
      })) as unknown as QueryResult[];
      return steps.map(([f, key, value], at) => [f, key, value ?? results[at + 1]!.rows[0].list]);
    },
  });

test.for([
  ["READ COMMITTED", "read-committed"],
  ["REPEATABLE READ", "snapshot-isolation"],
  ["SERIALIZABLE", "serializable"],
] as const)("%s satisfies %s", async ([isolation, level]) => {
  assertPassed(await run(isolation, level));
});

// An anomaly needs a race, so these tests may try again. Those above must not: one failure counts.
test.for([
  ["READ COMMITTED", "G-single"],
  ["REPEATABLE READ", "write-skew"],
] as const)("%s is not serializable: it allows %s", { retry: 30 }, async ([isolation, name]) => {
  const { report } = await run(isolation, "serializable");
  expect(report.verdict).toBe("violated");
  expect(report.transactions[0]?.anomalies).toContainEqual(expect.objectContaining({ name }));
});

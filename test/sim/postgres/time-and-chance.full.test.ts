import { describe, expect, it } from "vitest";
import { saying, type Scene, type Script, search, seenIn } from "./clients.ts";

const valuesOf = (seen: readonly string[]) => seen.map((line) => line.replace(/^\w+ \d+ /, ""));
const namedIn = (assumptions: readonly string[]) =>
  assumptions.filter((text) => text.includes("needs no simulation"));

/** Runs statements in one session, and compares each result. Returns what the verdict names. */
const expectResults = async (
  schema: string,
  rows: readonly (readonly [sql: string, result: string, values?: unknown[]])[],
) => {
  const a = async ({ sql, see }: Script) => {
    for (const [text, , values] of rows) see(`${text}: ${String(await sql(text, values))}`);
  };
  const { problem, seen, assumptions } = await search({ schema, hosts: { a } }, { replay: "1" });
  expect(problem).toBeNull();
  expect(valuesOf(seen)).toEqual(rows.map(([text, result]) => `${text}: ${result}`));
  return namedIn(assumptions);
};

describe("a relative time", () => {
  const schema = `CREATE DOMAIN moment AS timestamptz;
    CREATE TABLE t (at moment, date text, made timestamp(3) with time zone NOT NULL DEFAULT 'now()',
      live timestamptz DEFAULT ('now'::text)::timestamptz);
    INSERT INTO t VALUES ('yesterday')`;

  it("follows the simulated clock, wherever its type comes from", async () => {
    const named = await expectResults(schema, [
      ["SELECT 'tomorrow 09:00'::timestamptz::text", "2024-01-02 09:00:00+00"],
      ["SELECT CAST('9:30 pm Yesterday' AS timestamp)::text", "2023-12-31 21:30:00"],
      ["SELECT (timestamptz 'today 09:00 Asia/Tokyo')::text", "2024-01-01 00:00:00+00"],
      ["SELECT '09:00 tomorrow'::timestamp::text", "2024-01-02 09:00:00"],
      ["SELECT 'today-05'::timestamptz::text", "2024-01-01 05:00:00+00"],
      ["SELECT date::text FROM (SELECT 'now'::text::date) named", "2024-01-01"],
      ["SELECT '[today,tomorrow)'::daterange::text", "[2024-01-01,2024-01-02)"],
      ["SELECT 'é' || $${today}$$::date[]::text", "é{2024-01-01}"],
      ["SELECT ' NOW '::time = localtime", "true"],
      ["SELECT at::text FROM t WHERE at BETWEEN 'yesterday' AND 'now'", "2023-12-31 00:00:00+00"],
      ["UPDATE t SET date = $1, at = 'now()' RETURNING at = now()", "true", ["a"]],
      ["UPDATE t SET date = $1, at = $2 RETURNING at = now()", "true", [null, "now()"]],
      ["ALTER TABLE t ALTER at SET DEFAULT 'tomorrow'", "ALTER"],
      ["CREATE INDEX ON t (at) WHERE made > 'today'::timestamptz", "CREATE"],
      ["INSERT INTO t DEFAULT VALUES RETURNING at::text", "2024-01-02 00:00:00+00"],
      ["SET TIME ZONE 'America/St_Johns'", "SET"],
      ["SELECT 'today'::timestamptz::text", "2023-12-31 00:00:00-03:30"],
      ["SELECT 'now' = now() AND 'now' = localtimestamp", "true"],
      ["SET TIME ZONE INTERVAL '+02:00' HOUR TO MINUTE", "SET"],
      ["BEGIN", "BEGIN"],
      ["SELECT 'now' = now() AND 'now' = localtimestamp", "true"],
    ]);
    expect(named).toEqual([]);
  });

  it("stays fixed in a default, unless it is cast from text", async () => {
    await expectResults(schema, [
      ["INSERT INTO t DEFAULT VALUES RETURNING made::text", "2024-01-01 00:00:00+00"],
      ["INSERT INTO t DEFAULT VALUES RETURNING live = now()", "true"],
      ["ALTER TABLE t ADD added timestamp(3) DEFAULT 'now()'", "ALTER"],
      ["INSERT INTO t DEFAULT VALUES RETURNING added::text", "2024-01-01 00:00:00.009"],
    ]);
  });

  it("is left alone and named if it is text, or its type is unknown", async () => {
    const named = await expectResults(schema, [
      ["SELECT 'Now' AS date", "Now"],
      ["SELECT replace('2020-01-01today', 'today', '')::date::text", "2020-01-01"],
      ["UPDATE t SET date = $1 RETURNING date", "today 9:00", ["today 9:00"]],
      ["BEGIN; LOCK t", "LOCK"],
      ["SELECT count(*) FROM t WHERE at < 'tomorrow 09:00'", "1"],
    ]);
    expect(named.join()).toMatch(/'now' needs.*'today 9:00' needs.*'tomorrow 09:00' needs/);
  });

  it("is named in the rows of a COPY, from the schema or a client", async () => {
    const dump = "CREATE TABLE t (n int, at date);\nCOPY t FROM stdin;\n1\tyesterday\n\\.\n";
    const a = async ({ client, sql }: Script) => {
      // `pg` has no API for COPY, and calls this method when the server asks for rows.
      const sendCopyFail = () =>
        client.connection.stream.write("d\0\0\0\x092,tomd\0\0\0\x0aorrow\nc\0\0\0\x04");
      Object.assign(client.connection, { sendCopyFail });
      await sql("COPY t FROM STDIN CSV");
    };
    const { assumptions } = await search({ schema: dump, hosts: { a } }, { replay: "1" });
    for (const word of ["'yesterday'", "'tomorrow'"])
      expect(namedIn(assumptions).join()).toContain(word);
  });

  it("follows the clock in a routine's cast and in a property", async () => {
    const routine =
      "CREATE FUNCTION f() RETURNS text LANGUAGE sql AS 'SELECT ''today''::date::text'";
    const properties: Scene["properties"] = (w, db) =>
      w.always(
        "early",
        () => db.query("SELECT WHERE 'now' < timestamp '2024-01-01 00:00:05'").length > 0,
      );
    const a = async ({ sql, see, host }: Script) => {
      see(await sql("SELECT f()"));
      await host.sleep(6_000);
    };
    const { seen, property } = await search(
      { schema: routine, hosts: { a }, properties },
      { replay: "1" },
    );
    expect([valuesOf(seen), property]).toEqual([["2024-01-01"], "early"]);
  });
});

describe("the system's entropy", () => {
  const CRYPTO = "CREATE SCHEMA ext; CREATE EXTENSION pgcrypto SCHEMA ext";
  const DRAWS = ["gen_random_uuid()", "ext.gen_random_bytes(8)::text", "ext.gen_salt('bf')"];

  it.for([
    ["SELECT setseed(0.5)", ""],
    ["SET seed = 0.5", ""],
    ["ROLLBACK; BEGIN READ ONLY; SELECT set_config('seed', '0.5', false)", ""],
    ["SELECT f()", "CREATE FUNCTION f() RETURNS void LANGUAGE sql AS 'SELECT setseed(0.5)'"],
  ])("does not repeat after %s", async ([seeding, routine]) => {
    const script = saying(...[...DRAWS, ...DRAWS].map((draw) => `${seeding}; SELECT ${draw}`));
    const seen = await seenIn({ schema: `${CRYPTO}; ${routine}`, hosts: { a: script, b: script } });
    expect(new Set(valuesOf(seen)).size).toBe(12);
  });

  it("leaves a seeded random() as it is, also in the schema", async () => {
    const insert = "SELECT setseed(0.5); INSERT INTO t VALUES (gen_random_uuid(), random())";
    await expectResults(`CREATE TABLE t (id uuid PRIMARY KEY, n float); ${insert}; ${insert}`, [
      [insert, "INSERT"],
      ["SELECT setseed(0.5); SELECT count(*) FROM t WHERE n = (SELECT random())", "3"],
    ]);
  });

  it("gives salts that pgcrypto accepts, and that depend on the seed", async () => {
    const hashes = ["'bf'", "'BF', 4", "'md5'", "'xdes'", "'des'", "'none'", "'bf', 1"].map(
      (settings) => `SELECT hash FROM ext.gen_salt(${settings}) salt, ext.crypt('x', salt) hash
        WHERE starts_with(hash, salt) AND hash = ext.crypt('x', hash)`,
    );
    const scene = { schema: CRYPTO, hosts: { a: saying(...hashes) } };
    const first = valuesOf(await seenIn(scene));
    expect(first.join(" ")).toMatch(
      /^\$2a\$06\S{54} \$2a\$04\S{54} \$1\S{32} _J9\S{17} \S{13} 22023 22023$/,
    );
    expect(valuesOf(await seenIn(scene, { replay: "2" }))[0]).not.toBe(first[0]);
  });
});

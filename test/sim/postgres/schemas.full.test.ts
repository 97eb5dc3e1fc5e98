/** The schemas of real applications load, and their runs repeat. */
import { execFileSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { world } from "../../../checks/sim.ts";
import type { Backend } from "../../../checks/sim/postgres/backend.ts";
import { Cluster, postgresFolder } from "../../../checks/sim/postgres/cluster.ts";
import { ROWS, saying, type Scene, type Script, search, seenIn } from "./clients.ts";

/** A server that the simulator has no part in. */
let cluster: Cluster;
let plain: Backend;
const plainUser = () => ({ url: `postgres://ci@/postgres?host=${cluster.scratch.host}` });

beforeAll(async () => {
  cluster = await Cluster.open(null);
  await cluster.createDatabase();
  plain = await cluster.connect({});
  await plain.run("CREATE ROLE ci LOGIN CREATEDB");
});

afterAll(async () => {
  plain.close();
  await cluster.close();
});

/** Runs statements in several runs, and expects each run to give the same results. */
const repeat = async (scene: Partial<Scene>, ...texts: string[]) => {
  const runs: unknown[][] = [];
  const a = async ({ sql }: Script) => {
    const results = [];
    for (const text of texts) results.push(await sql(text));
    runs.push(results);
  };
  const { problem, assumptions } = await search({ ...scene, hosts: { a } }, { replay: "1" });

  expect(problem).toBeNull();
  expect(runs[1]).toEqual(runs[0]);
  return { results: runs[0]!, assumptions: assumptions.join("\n") };
};

const problemOf = async (scene: Partial<Scene>) =>
  (await search({ ...scene, hosts: {} }, { replay: "1" })).problem?.message;

describe("the default output of pg_dump", () => {
  const SEED = "INSERT INTO notes (body) VALUES ('seed')";
  const CONTENTS = "SELECT string_agg((id, body)::text, '' ORDER BY id) || hint() FROM notes";
  const RIGHTS = "SELECT (relowner::regrole, relacl)::text FROM pg_class WHERE relname = 'notes'";
  let dump: string;
  let expected: unknown[];

  beforeAll(async () => {
    await plain.run(String.raw`CREATE ROLE "Shop owner"; CREATE ROLE reader;
      CREATE TABLE notes (id serial PRIMARY KEY, body text, at date DEFAULT now());
      CREATE TABLE empty (note int REFERENCES notes);
      CREATE TABLE lines AS SELECT unnest(ARRAY[E'\restrict x', '\.', '']) AS line;
      INSERT INTO notes (body) VALUES ('it''s; /* é😀'), (E'a\tb\n\\.\n'), (NULL), ('now()');
      ALTER TABLE notes ADD CHECK (body <> 'now()') NOT VALID;
      CREATE FUNCTION hint() RETURNS text LANGUAGE sql AS $$ SELECT '
COPY notes FROM stdin;
' || string_agg(line, '|') FROM lines $$;
      ALTER TABLE notes OWNER TO "Shop owner"; GRANT SELECT ON notes TO reader;
      ALTER DEFAULT PRIVILEGES FOR ROLE "Shop owner" GRANT SELECT ON TABLES TO reader`);
    const { host, database } = cluster.scratch;
    const program = join(realpathSync(join(postgresFolder()!, "postgres")), "../pg_dump");
    dump = execFileSync(program, ["-h", host, "-p5432", "-Upostgres", database]).toString();
    expected = (await plain.run([SEED, CONTENTS, RIGHTS].join(";"))).flat();
  });

  it("gives the rows, owners and grants of its source, before a seed script", async () => {
    const insert = `${SEED} RETURNING id || ' ' || at`;
    const { results, assumptions } = await repeat(
      { schema: [dump, SEED] },
      CONTENTS,
      RIGHTS,
      insert,
    );
    expect(results).toEqual([...expected, "6 2024-01-01"]);
    expect(assumptions).toContain("the role reader, which the schema does not create");
  });

  it.for([
    ["as a plain user", plainUser],
    ["on PGlite", () => ({ embedded: true })],
  ] as const)("loads without its owners %s", async ([, server]) => {
    const { results, assumptions } = await repeat(
      { ...server(), schema: dump + SEED },
      CONTENTS,
      SEED,
    );
    expect(results).toEqual([expected[0], "INSERT"]);
    expect(assumptions).not.toContain("skipped owners");
  });

  it("leaves the result open if a host logs in as a role whose grants were skipped", async () => {
    const config = { connectionString: "postgres://reader@postgres/postgres" };
    const scene = { ...plainUser(), schema: dump, config, hosts: { a: saying("SELECT 1") } };
    const { refused } = await search(scene, { replay: "1" });
    expect(refused?.map(({ kind }) => kind)).toContain("skipped-grants");
  });

  it.for([
    ["\\connect shop\nSELECT 1", "\\connect is a command of psql, and not SQL"],
    ["COPY empty FROM stdin;\nx\n\\.", 'invalid input syntax for type integer: "x"'],
  ])("has its rows counted in the line of mistake %#", async ([more, message]) => {
    expect(await problemOf({ schema: dump + more })).toBe(
      `the schema fails at line ${dump.split("\n").length}: ${message}`,
    );
  });
});

it("a script's own search path lasts into the next script", async () => {
  const schema = ["CREATE SCHEMA app; SET search_path = app", ROWS];
  expect((await repeat({ schema }, "SELECT count(*) FROM app.t")).results).toEqual(["2"]);
});

describe("the locale", () => {
  const SORT = "SELECT string_agg(lower(x), '' ORDER BY x) FROM unnest('{a,É,Z}'::text[]) x";

  it.for([
    [{}, "zaÉ"],
    [{ locale: "C.UTF-8" }, "zaé"],
    [{ locale: "C" }, "zaÉ"],
    [{ locale: "en_US.UTF-8" }, "aéz"],
  ] as const)("%o gives %s", async ([scene, text]) => {
    expect((await repeat(scene, SORT)).results).toEqual([text]);
  });

  it("knows the case of all letters by default, except in the run of an old token", async () => {
    const { seen, assumptions } = await search({ hosts: { a: saying(SORT) } }, { replay: "v6; 1" });
    expect([seen, assumptions]).toEqual([["a 6 zaé"], []]);
    expect((await repeat({}, SORT)).assumptions).toContain("as in the locale C");
  });

  it("must exist", async () => {
    expect(await problemOf({ locale: "nowhere" })).toContain("has no locale nowhere");
    expect(await problemOf({ locale: "it's" })).toContain("expected the name of a locale");
  });
});

describe("a start date", () => {
  it("holds for the schema, the server, the hosts and their disks", async () => {
    const schema = "CREATE TABLE t AS SELECT now() AS at";
    const a = async ({ host, sql, see }: Script) => {
      see(await sql("SELECT at || ' ' || current_date FROM t"));
      see(new Date().toISOString());
      see((await host.import("node:fs")).statSync("/tmp").mtime.toISOString());
    };
    const defaults = { startDate: "2031-03-01T09:30+01:00" };
    expect(await seenIn({ schema, defaults, hosts: { a } })).toEqual([
      "a 6 2031-03-01 08:30:00+00 2031-03-01",
      "a 6 2031-03-01T08:30:00.006Z",
      "a 6 2031-03-01T08:30:00.000Z",
    ]);
  });

  it.for(["2026-02-30", "2026-13-01", "2026-03-01T09:30", "1969-12-31", "today"])(
    "cannot be %s",
    (startDate) => {
      expect(() => world(() => {}, { startDate })).toThrow("startDate: expected");
    },
  );
});

it("clock readings, time-based UUIDs and moddatetime follow the simulation", async () => {
  const schema = `CREATE EXTENSION moddatetime; CREATE EXTENSION "uuid-ossp";
    CREATE TABLE t (at timestamp, n int); INSERT INTO t VALUES (NULL, 1);
    CREATE TRIGGER touch BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION public.moddatetime('at')`;
  const isBuiltIn = (await plain.run("SELECT FROM pg_proc WHERE proname = 'uuidv7'")).length > 0;
  const { results, assumptions } = await repeat(
    { schema },
    "SELECT uuid_generate_v1mc()",
    `SELECT ${isBuiltIn ? "" : "strategos."}uuidv7()`,
    "SELECT string_agg(to_char(clock_timestamp(), 'US'), ' ') FROM generate_series(1, 3)",
    "UPDATE t SET n = 2 RETURNING at || ' ' || n",
    "BEGIN READ ONLY; SELECT clock_timestamp() >= now()",
  );

  expect(results).toEqual([
    // 2024-01-01 is b4cc8000-a838-11ee in version 1, and 018cc251-f400 in version 7.
    expect.stringMatching(/^b4cd4350-a838-11ee-a/),
    expect.stringMatching(/^018cc251-f407-701c-a/),
    "009015 009016 009017",
    "2024-01-01 00:00:00.011023 2",
    true,
  ]);
  expect(assumptions).not.toContain("needs no simulation");
});

describe("transaction ids", () => {
  const schema = `${ROWS};
    CREATE TABLE events (tx xid8 DEFAULT pg_current_xact_id()); INSERT INTO events DEFAULT VALUES;
    CREATE FUNCTION version_of(int) RETURNS xid LANGUAGE plpgsql AS $$ DECLARE k int; x xid;
      BEGIN SELECT id, t.xmin INTO k, x FROM t WHERE id = $1; RETURN x; END $$`;

  it("repeat, and relate to each other as on a plain server", async () => {
    const texts = [
      "INSERT INTO events DEFAULT VALUES RETURNING xmin = tx::xid AND xmax = 0 AND age(xmin) = 0",
      "SELECT string_agg(pg_xact_status(tx), ' ') FROM events",
      "SELECT bool_and(pg_visible_in_snapshot(tx, pg_current_snapshot())) FROM events",
      "SELECT txid_current_if_assigned() IS NULL",
      "INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET n = 1 RETURNING xmax = 0",
      `SELECT xmin = version_of(1) FROM (SELECT "t"."xmin" FROM t WHERE id = 1) s`,
      "SELECT count(*) FROM t GROUP BY xmin",
      "SELECT xmax AS xmin FROM (SELECT 1.5 AS xmax) box ORDER BY xmin",
    ].map((text) => `WITH r AS (${text}) SELECT json_agg(r)::text FROM r`);
    await plain.run(schema);
    const expected = [];
    for (const text of texts) expected.push((await plain.run(text))[0]![0]);

    const ids =
      "SELECT concat(now(), array_agg(xmin), txid_current(), pg_current_snapshot()) FROM t";
    const { results, assumptions } = await repeat({ schema }, ...texts, ids);
    expect(results.slice(0, -1)).toEqual(expected);
    expect(assumptions.match(/\w+(?= needs no simulation)/g)).toEqual(["age"]);
  });

  it("show an open transaction in a snapshot", async () => {
    const insert = "INSERT INTO events DEFAULT VALUES RETURNING tx";
    const hosts = {
      a: saying(`BEGIN; ${insert}`),
      b: saying(insert, "SELECT pg_current_snapshot()"),
    };
    const [open, done, snapshot] = (await seenIn({ schema, hosts })).map(
      (line) => line.split(" ")[2],
    );
    expect(snapshot).toBe(`${open}:${Number(done) + 1}:${open}`);
  });

  it.for([
    ["xmin = $2", null],
    ["$2::xid IS NOT NULL", "no lost update"],
  ] as const)("decide an optimistic lock with %s", async ([condition, violated]) => {
    const increment = async ({ client, host, see }: Script) => {
      if (host.name === "a") await host.sleep(100);
      const [{ n, xmin }] = (await client.query("SELECT n, xmin FROM t WHERE id = 1")).rows;
      const update = `UPDATE t SET n = $1 WHERE id = 1 AND ${condition} RETURNING xmin`;
      if ((await client.query(update, [n + 1, xmin])).rowCount === 1) see("done");
    };
    const properties: Scene["properties"] = (w, db, seen) =>
      w.eventually(
        "no lost update",
        () => db.query("SELECT FROM t WHERE n = $1", [seen.length]).length === 1,
      );
    const report = await search(
      { hosts: { a: increment, b: increment }, properties },
      { runs: 20 },
    );
    expect([report.problem, report.property]).toEqual([null, violated]);
  });

  it("are named where they stay real", async () => {
    const { assumptions } = await repeat(plainUser(), "SELECT txid_current() > 0");
    expect(assumptions).toContain("txid_current needs no simulation");

    const dynamic =
      "DO $$ DECLARE q text := 'SELECT xmin, txid_current() FROM t'; BEGIN EXECUTE q; END $$";
    expect((await repeat({}, dynamic)).assumptions).toMatch(/^txid_current needs.*\nxmin needs/m);
  });
});

describe("a reset", () => {
  const schema = `${ROWS}; ALTER TABLE t ADD CHECK (n > 0) NOT VALID;
    CREATE TABLE child (id int REFERENCES t ON DELETE SET NULL); INSERT INTO child VALUES (1);
    CREATE TABLE unused (id int REFERENCES t);
    CREATE RULE kept AS ON INSERT TO t DO INSTEAD NOTHING`;

  it("leaves referring tables alone, and constraints and rules in force", async () => {
    const { results } = await repeat(
      { schema },
      "SELECT relfilenode FROM pg_class WHERE relname = 'unused'",
      "UPDATE t SET n = n + 1 RETURNING n",
      "UPDATE t SET n = 0",
      "UPDATE t SET id = 3 WHERE id = 1",
      "INSERT INTO t VALUES (4, 1); SELECT count(*) FROM t",
    );
    expect(results.slice(1)).toEqual([1, "23514", "23503", "2"]);
  });

  it("removes the dead rows that a foreign key has written", async () => {
    const { results } = await repeat({ schema }, "BEGIN; DELETE FROM t; SELECT ctid FROM child");
    expect(results).toEqual(["(0,2)"]);
  });

  it("restores a table that dynamic SQL has truncated and filled again", async () => {
    const refilling = `CREATE TABLE u AS SELECT 1 AS n;
      CREATE PROCEDURE refill(name text) LANGUAGE plpgsql
        AS $$ BEGIN EXECUTE format('TRUNCATE %1$I; INSERT INTO %1$I VALUES (7)', name); END $$`;
    const { results } = await repeat({ schema: refilling }, "TABLE u", "CALL refill('u')");
    expect(results).toEqual([1, "CALL"]);
  });

  const DEFINITIONS = `CREATE EXTENSION IF NOT EXISTS "uuid-ossp";
    CREATE TABLE IF NOT EXISTS t (n int); CREATE INDEX IF NOT EXISTS i ON t (n);
    ALTER TABLE t ADD IF NOT EXISTS at date; ALTER TABLE t ALTER at SET DEFAULT now();
    CREATE OR REPLACE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
    DROP TRIGGER IF EXISTS g ON t; CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION f();
    CREATE OR REPLACE VIEW v AS SELECT 1 AS n; COMMENT ON TABLE t IS 'rows'`;

  it("keeps the database after DDL that changes nothing", async () => {
    const { results } = await repeat(
      { schema: [ROWS, DEFINITIONS] },
      DEFINITIONS,
      "SELECT 't'::regclass::oid",
    );
    expect(results).toEqual(["COMMENT", expect.any(Number)]);
  });

  it.for([
    ["CREATE OR REPLACE VIEW v AS SELECT 2 AS n", "TABLE v", 1],
    [
      "ALTER TABLE t ALTER at SET DEFAULT '2000-01-01'",
      "INSERT INTO t VALUES (3) RETURNING at::text",
      "2024-01-01",
    ],
    ["ALTER TABLE u ALTER n TYPE int USING n + 1", "TABLE u", 1],
  ] as const)("undoes %s", async ([change, query, value]) => {
    const scripts = [ROWS, DEFINITIONS, "CREATE TABLE u AS SELECT 1 AS n"];
    expect((await repeat({ schema: scripts }, query, change)).results).toEqual([
      value,
      change.split(" ")[0],
    ]);
  });
});

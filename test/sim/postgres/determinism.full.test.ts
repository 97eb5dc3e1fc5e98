import { describe, expect, it } from "vitest";
import { type Postgres, simulate } from "../../../checks/sim.ts";
import { ROWS, saying, type Scene, type Script, search, seenIn } from "./clients.ts";

const problemOf = async (scene: Partial<Scene>, ...texts: string[]) => {
  const { problem, verdict } = await search(
    { hosts: { a: saying(...texts) }, ...scene },
    { replay: "1" },
  );
  expect(verdict).toBe("invalid-model");
  return problem!;
};

describe("every run starts from the same data", () => {
  const schema = `
    CREATE TABLE parent (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, "Twice" int GENERATED ALWAYS AS (2 * id) STORED);
    CREATE TABLE child (id serial, parent int REFERENCES parent DEFERRABLE INITIALLY DEFERRED);
    CREATE TABLE audit (id serial);
    CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO audit DEFAULT VALUES; RETURN NEW; END $$;
    CREATE TRIGGER note AFTER INSERT ON child FOR EACH ROW EXECUTE FUNCTION note();
    CREATE TABLE parts (k int PRIMARY KEY) PARTITION BY LIST (k);
    CREATE TABLE part PARTITION OF parts DEFAULT;
    CREATE SCHEMA "Other"; CREATE TABLE "Other"."A b" AS SELECT 1 AS n;
    INSERT INTO parent DEFAULT VALUES; INSERT INTO child (parent) VALUES (1); INSERT INTO parts VALUES (1)`;
  const tables = ["parent", "child", "audit", "part", '"Other"."A b"'];
  const dump = `SELECT ${tables.map((name) => `(SELECT string_agg(ctid || x::text, '') FROM ${name} x)`).join(" || ")}`;

  it.for([
    ["inserts", "INSERT INTO parent DEFAULT VALUES; INSERT INTO child (parent) VALUES (2)"],
    [
      "updates and deletes",
      `UPDATE "Other"."A b" SET n = 2; UPDATE parts SET k = 2; DELETE FROM child`,
    ],
    [
      "a write that is rolled back",
      "BEGIN; INSERT INTO parts VALUES (2); ROLLBACK; BEGIN; INSERT INTO parts VALUES (3)",
    ],
    [
      "a change of the schema",
      "ALTER TABLE audit ADD extra int DEFAULT 1; CREATE TYPE mood AS ENUM ('ok')",
    ],
    ["a dynamic one", "DO $$ BEGIN EXECUTE 'CRE' || 'ATE TABLE more ()'; END $$"],
    [
      "a session's own state",
      "CREATE TEMP TABLE mine (); PREPARE p AS SELECT 1; SET search_path = public, x",
    ],
  ])("after %s", async ([, change]) => {
    const runs = new Set<string>();
    const a = async ({ sql }: Script) => {
      const seen = [
        await sql(dump),
        await sql(change!),
        await sql(dump),
        await sql("SHOW search_path"),
      ];
      runs.add(seen.join(" "));
    };
    await seenIn({ schema, hosts: { a } });
    expect([...runs]).toEqual([expect.stringMatching(/^\(0,1\)\(1,2\)\(0,1\)\(1,1\)\S* [A-Z]+ /)]);
  });
});

it("every run starts without the refresh or the custom settings of the one before", async () => {
  const schema = `${ROWS}; CREATE MATERIALIZED VIEW v AS SELECT * FROM t; CREATE UNIQUE INDEX ON v (id)`;
  const change = "SET app.n = 1; DELETE FROM t; REFRESH MATERIALIZED VIEW CONCURRENTLY v";
  const a = saying("SELECT count(*) FROM v", "SHOW app.n", change);
  expect(await seenIn({ schema, hosts: { a } })).toEqual(["a 6 2", "a 8 42704", "a 10 REFRESH"]);
  expect(await seenIn({ hosts: { a: saying("SHOW app.n", "SET app.n = 1") } })).toEqual([
    "a 6 42704",
    "a 8 SET",
  ]);
});

describe("the server", () => {
  it("notifies a session that listens in a function, and has a new now() in a chained transaction", async () => {
    const schema = "CREATE FUNCTION f() RETURNS void LANGUAGE sql AS 'LISTEN c'";
    const a = async ({ sql, client, see }: Script) => {
      client.on("notification", () => see("notified"));
      for (const text of ["SELECT f()", "BEGIN", "COMMIT AND CHAIN"]) await sql(text);
      see(await sql("SELECT to_char(now(), 'MS')"));
      await sql("COMMIT");
    };
    const hosts = { a, b: ({ sql }: Script) => sql("NOTIFY c") };
    expect(await seenIn({ schema, hosts })).toEqual(["a 12 009", "a 106 notified"]);
  });

  it("has the verdict name a parameter or a property that reads the real time", async () => {
    const hosts = {
      a: ({ sql }: Script) => sql("SELECT $1::text::date > '2020-01-01'", ["NOW()"]),
    };
    const properties: Scene["properties"] = (w, db) =>
      w.always("p", () => db.query("SELECT age(now())").length === 1);
    const { assumptions } = await search({ hosts, properties }, { replay: "1" });
    const subjects = assumptions.slice(0, 2).map((text) => text.split(" ")[0]);
    expect(new Set(subjects)).toEqual(new Set(["age", "'NOW()'"]));
  });

  it("takes its time and its random numbers from the simulation", async () => {
    const schema = `CREATE TABLE t (id uuid DEFAULT gen_random_uuid(), at timestamptz DEFAULT CURRENT_TIMESTAMP(3));
      CREATE FUNCTION today() RETURNS text LANGUAGE sql AS 'SELECT current_date::text'; INSERT INTO t DEFAULT VALUES`;
    const insert = "INSERT INTO t DEFAULT VALUES RETURNING id || ' ' || random()";
    const a = saying("SELECT today()", insert, "SELECT string_agg(at::text, ', ') FROM t");
    const seenWith = (replay: string) => seenIn({ schema, hosts: { a } }, { replay });
    const [one, other] = [await seenWith("1"), await seenWith("2")];
    expect(one).toEqual([
      "a 6 2024-01-01",
      expect.stringMatching(/^a 8 \w{8}-\w{4}-4\w{3}-a\w{3}-\w{12} 0\.\d+$/),
      "a 10 2024-01-01 00:00:00+00, 2024-01-01 00:00:00.007+00",
    ]);
    expect(other[1]).not.toEqual(one[1]);
  });

  it("is caught, with the statement, if its rows differ between runs", async () => {
    const sql = "SELECT repeat('x', 999) || lower('now')::timestamp FROM t";
    const { message, source } = await problemOf({}, "UPDATE t SET n = 1", sql);
    expect(message).toContain(`in reply to "#1 ${sql}"`);
    expect(source).toMatch(/clients\.ts:\d+$/);
  });

  it("has the verdict name a statement that reads the real time", async () => {
    const sql = "SELECT lower('Now')::date > '2020-01-01'";
    const { assumptions } = await search({ hosts: { a: saying(sql) } }, { replay: "1" });
    expect(assumptions).toContain(`'now' needs no simulation in: ${sql}`);
  });

  it("logs a client in as a role of the schema", async () => {
    const schema = `${ROWS}; CREATE ROLE app LOGIN; GRANT SELECT ON t TO app`;
    const config = { connectionString: "postgres://app:secret@postgres/any" };
    const a = saying("SELECT current_user || count(now()) FROM t", "DELETE FROM t");
    for (const _ of [1, 2])
      expect(await seenIn({ schema, config, hosts: { a } })).toEqual(["a 6 app2", "a 8 42501"]);
  });
});

describe("a property", () => {
  const a = saying(
    "BEGIN; UPDATE t SET n = 1",
    "ROLLBACK",
    "UPDATE t SET n = 2",
    "UPDATE t SET n = 0",
  );
  const checking = (holds: (db: Postgres) => boolean, hosts = { a }) =>
    search({ hosts, properties: (w, db) => w.always("p", () => holds(db)) }, { replay: "1" });
  const never = (n: number) => (db: Postgres) =>
    db.query("SELECT id FROM t WHERE n = $1", [n]).length === 0;

  it("sees each committed state, and no other", async () => {
    expect((await checking(never(1))).property).toBeNull();
    const { counterexample, subject, schedule } = await checking(never(2));
    const steps = counterexample!.steps.map(({ text }) => text);
    expect(steps.slice(-2)).toEqual([
      "a → postgres: #1 UPDATE t SET n = 2",
      "postgres: #1 commits",
    ]);
    expect(counterexample!.why!.seen).toEqual([
      { node: "n", value: 2 },
      { node: "SELECT id FROM t WHERE n = $1 [2]", value: [{ id: 1 }, { id: 2 }] },
    ]);
    expect((await simulate(subject, { replay: schedule!.token })).property).toBe("p");
  });

  it("cannot pass by catching the wait for its query", async () => {
    const catching = (db: Postgres) => {
      try {
        return never(2)(db);
      } catch {
        return true;
      }
    };
    expect((await checking(catching)).property).toBe("p");
  });

  it("sees the commit of a procedure that has yet to end", async () => {
    const body = "UPDATE t SET n = 3; COMMIT; PERFORM pg_sleep(1); UPDATE t SET n = 0";
    expect((await checking(never(3), { a: saying(`DO $$ BEGIN ${body}; END $$`) })).property).toBe(
      "p",
    );
  });

  it("tells large integers apart", async () => {
    const sql = "SELECT 1000000000000000001 AS large, 1.5 AS small";
    const isExact = (db: Postgres) =>
      JSON.stringify(db.query(sql)) === '[{"large":"1000000000000000001","small":1.5}]';
    expect((await checking(isExact)).verdict).toBe("nothing-found");
  });

  it("sees time pass in a view, and shows its last rows", async () => {
    const view = "CREATE VIEW late AS SELECT 1 AS n WHERE now() > '2024-01-01 00:00:05'";
    const properties: Scene["properties"] = (w, db) => {
      w.always("p", () => db.query("TABLE late").length === 0);
      w.sometimes("never", () => db.query("SELECT FROM late WHERE false").length > 0);
    };
    const hosts = { a: ({ host }: Script) => host.sleep(6_000) };
    const { counterexample } = await search(
      { schema: `DO $$ BEGIN ${view}; END $$`, hosts, properties },
      { replay: "1" },
    );
    expect(counterexample!.why!.seen).toEqual([{ node: "TABLE late", value: [{ n: 1 }] }]);
  });

  it("sees time pass", async () => {
    const early = (db: Postgres) =>
      db.query("SELECT now() < '2024-01-01 00:00:05' AS early;")[0]!["early"];
    const { property } = await checking(early, { a: ({ host }) => host.sleep(6_000) });
    expect(property).toBe("p");
  });

  it("names the assumption if a lock hides a table", async () => {
    const { assumptions } = await checking(never(1), { a: saying("BEGIN; LOCK t", "COMMIT") });
    expect(assumptions).toContain(
      "the properties hold while a lock in postgres blocks their queries",
    );
  });

  it.for([
    [(db: Postgres) => db.query("SELECT * FROM t FOR UPDATE"), "read-only transaction"],
    [(db: Postgres) => db.query("SELECT 1; DELETE FROM t"), "a query is one statement"],
    [(db: Postgres) => db.query("SELECT * FROM none"), 'relation "none" does not exist'],
    [(db: Postgres) => db.query(`SELECT ${Math.random()}`), "different queries in one state"],
    [async (db: Postgres) => db.query("SELECT 1"), "must return a boolean, not a promise"],
  ] as const)("with mistake %# makes the world invalid", async ([holds, message]) => {
    expect((await checking(holds as never)).problem?.message).toContain(message);
  });
});

describe("a world is invalid", () => {
  it("with the line at which its schema fails", async () => {
    const { message, source } = await problemOf({
      schema: [ROWS, "\uFEFF-- 日本語日本語日本語\r\nSELECT 1;\r\nCREATE TABEL\nx"],
    });
    expect(message).toBe('the schema fails at line 3 of script 2: syntax error at or near "TABEL"');
    expect(source).toMatch(/clients\.ts:\d+$/);
  });

  it.for([
    ["schema.sql", 'schema: expected SQL, as of readFileSync("schema.sql", "utf8")'],
    [Buffer.from(ROWS), "schema: expected SQL, or a list of scripts, actual bytes"],
  ] as const)("if its schema is no SQL: %#", async ([schema, message]) => {
    expect((await problemOf({ schema: schema as string })).message).toContain(message);
  });

  it("if a statement leaves its database", async () => {
    const { message } = await problemOf({}, "DROP DATABASE postgres");
    expect(message).toBe(
      "this statement reaches beyond the world's database: DROP DATABASE postgres",
    );
  });

  it("if a statement writes to a catalog that the server has", async () => {
    const { message } = await problemOf({}, "DELETE FROM pg_description WHERE false");
    expect(message).toContain("reaches beyond the world's database");
  });

  it("if a statement does not end", async () => {
    const hosts = { a: saying("DO $$ BEGIN LOOP END LOOP; END $$") };
    const { problem } = await search({ hosts }, { stepTimeout: 2 });
    expect(problem?.message).toMatch(/^a step has not ended after \d+ s/);
  });
});

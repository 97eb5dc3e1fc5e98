import { describe, expect, it } from "vitest";
import { simulate } from "../../../checks/sim.ts";
import type { JobRunner } from "../../../checks/sim/search/simulate.ts";
import { IS_NIGHTLY } from "../../support/tiers.ts";
import { ROWS, saying, type Scene, search, seenIn } from "./clients.ts";

const SEATS = "CREATE TABLE seats (guest text)";
const LOCK = "PERFORM pg_advisory_xact_lock(1);";

const oneSeat: Scene["properties"] = (w, db) =>
  w.always("ok", () => db.query("SELECT * FROM seats").length <= 1);
const never =
  (result: string): NonNullable<Scene["properties"]> =>
  (w, _, seen) =>
    w.always("ok", () => !seen.some((line) => line.endsWith(` ${result}`)));
const valuesIn = async (scene: Scene) =>
  (await seenIn(scene)).map((line) => line.replace(/^\w+ \d+ /, ""));

const deferred = (lock: string): Scene => {
  const book = saying("BEGIN", "INSERT INTO seats VALUES ('guest')", "COMMIT");
  const schema = `${SEATS}; CREATE FUNCTION one_seat() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      ${lock} IF (SELECT count(*) FROM seats) > 1 THEN RAISE 'full'; END IF;
      RETURN NULL; END $$;
    CREATE CONSTRAINT TRIGGER one_seat AFTER INSERT ON seats INITIALLY DEFERRED
      FOR EACH ROW EXECUTE FUNCTION one_seat()`;
  return { schema, hosts: { a: book, b: book }, properties: oneSeat };
};
const procedure = (lock: string): Scene => ({
  schema: `${SEATS}; CREATE PROCEDURE book() LANGUAGE plpgsql AS $$ BEGIN ${lock}
    INSERT INTO seats SELECT 'guest' WHERE NOT EXISTS (SELECT FROM seats);
    COMMIT; END $$`,
  hosts: { a: saying("CALL book()"), b: saying("CALL book()") },
  properties: oneSeat,
});
const transfers = (order: string): Scene => ({
  schema: `${ROWS}; CREATE FUNCTION pay(a int, b int) RETURNS void LANGUAGE sql AS
    'UPDATE t SET n = n - 1 WHERE id = a; UPDATE t SET n = n + 1 WHERE id = b'`,
  hosts: { a: saying("SELECT pay(1, 2)"), b: saying(`SELECT pay(${order})`) },
  properties: never("40P01"),
});
const upsert = (rows: string) =>
  `INSERT INTO t VALUES ${rows} ON CONFLICT (id) DO UPDATE SET n = 1`;
const upserts = (rows: string): Scene => ({
  hosts: { a: saying(upsert("(1), (2)")), b: saying(upsert(rows)) },
  properties: never("40P01"),
});
const TOTAL = `DECLARE a int; b int; BEGIN SELECT n INTO a FROM t WHERE id = 1;
  SELECT n INTO b FROM t WHERE id = 2; RETURN a + b; END`;
const createTotal = (volatility = "") =>
  `CREATE FUNCTION total() RETURNS int LANGUAGE plpgsql ${volatility} AS $$${TOTAL}$$`;
const MOVE = "UPDATE t SET n = CASE id WHEN 1 THEN -10 ELSE 10 END";
const totals = (volatility: string): Scene => ({
  schema: [ROWS, createTotal(volatility)],
  hosts: { a: saying("SELECT total()"), b: saying(MOVE) },
  properties: never("10"),
});

const TRY = "pg_try_advisory_xact_lock(1)";
const BOOK = "INSERT INTO seats SELECT 'guest' WHERE NOT EXISTS (SELECT FROM seats)";
const booking = (book: Scene["hosts"][string]): Scene => ({
  schema: `${SEATS}; CREATE FUNCTION try() RETURNS bool LANGUAGE sql AS 'SELECT pg_try_advisory_xact_lock(1, 2)'`,
  hosts: { a: book, b: book },
  properties: oneSeat,
});
const lockingFirst = (isolation: string): Scene =>
  booking(async ({ sql }) => {
    await sql(`BEGIN ISOLATION LEVEL ${isolation}`);
    if ((await sql(`SELECT ${TRY}`)) === true) await sql(BOOK);
    await sql("COMMIT");
  });
const AT_LOCK = "between its snapshot and its advisory lock";

const onlyPreemptions: JobRunner = async function* (jobs, searcher, afterRun) {
  const preempts = (index: number) => searcher.branches[index]!.site.startsWith("preempt ");
  const hasPoints = searcher.singles.some((_, index) => preempts(index));
  for (const job of jobs)
    if (job.kind !== "systematic" || !hasPoints) yield searcher.run(job, afterRun);
    else yield searcher.run({ ...job, firsts: job.firsts.filter(preempts) }, afterRun);
};

/** Tries each single preemption. If there is none, and in the soak, it tries each single deviation. */
const searchPreemptions = (scene: Scene) =>
  search(scene, { deviations: 1 }, IS_NIGHTLY ? undefined : onlyPreemptions);

describe.for([
  [
    "an insert that tries a lock",
    booking(saying(`${BOOK} AND ${TRY}`)),
    lockingFirst("READ COMMITTED"),
    AT_LOCK,
  ],
  [
    "a lock that takes its transaction's snapshot",
    lockingFirst("REPEATABLE READ"),
    lockingFirst("SERIALIZABLE"),
    AT_LOCK,
  ],
  ["a deferred trigger", deferred(""), deferred(LOCK), "at line 3 of one_seat()"],
  ["a procedure that commits", procedure(""), procedure(LOCK), "at line 3 of book()"],
  ["a function that locks", transfers("2, 1"), transfers("1, 2"), "after statement 1 of pay"],
  ["an upsert of two rows", upserts("(2), (1)"), upserts("(1), (2)"), "after row 1"],
  ["a function that reads twice", totals(""), totals("STABLE"), "at line 2 of total()"],
] as const)("the race within %s", ([, wrong, fixed, place]) => {
  it("is found, shown in the trace, and replayed", async () => {
    const report = await searchPreemptions(wrong);
    expect([report.verdict, report.property]).toEqual(["violated", "ok"]);
    expect(JSON.stringify(report.counterexample)).toContain(`is preempted ${place}`);
    expect((await simulate(report.subject, { replay: report.schedule!.token })).verdict).toBe(
      "violated",
    );
  });

  it("is gone after the fix", async () => {
    expect((await searchPreemptions(fixed)).verdict).toBe("holds-within-bounds");
  });
});

describe("preemption points", () => {
  const preempting = (point: number) => ({ replay: `v2; 1; preempt postgres #${point}=200` });

  it("are in the routines and tables that a host creates", async () => {
    const migration = `DO $do$ BEGIN ${createTotal()}; END $do$`;
    const reads = { a: saying(migration, "SELECT total()"), b: saying(MOVE) };
    expect((await seenIn({ hosts: reads }, preempting(3))).at(-1)).toMatch(/^a \d+ 10$/);

    const writes = {
      a: saying("CREATE TABLE t (id int PRIMARY KEY, n int)", upsert("(1), (2)")),
      b: saying(upsert("(2), (1)")),
    };
    expect((await seenIn({ schema: "", hosts: writes }, preempting(1))).join()).toContain("40P01");
  });

  it("can put an earlier write between two reads, with one deviation", async () => {
    const scene = { ...totals(""), hosts: { a: saying(MOVE), b: saying("SELECT total()") } };
    const { verdict } = await search(scene, { replay: "v2; 1; preempt postgres #1=200 back" });
    expect(verdict).toBe("violated");
  });

  it("skip writes of one row, and all but the first 16 rows of a statement", async () => {
    const a = saying(
      "UPDATE t SET n = 1 WHERE id = 1",
      "INSERT INTO t SELECT generate_series(3, 5000)",
      "DELETE FROM t",
    );
    const seen = await seenIn({ hosts: { a } }, preempting(17));
    expect(seen).toEqual(["a 6 UPDATE", "a 8 INSERT", "a 210 DELETE"]);
  });

  it("precede a lock that a function tries", async () => {
    const replay = "v2; 1; preempt postgres>lock #1=200";
    expect((await search(booking(saying(`${BOOK} AND try()`)), { replay })).property).toBe("ok");
  });

  it("keep their numbers in tokens if a statement tries a lock", async () => {
    const a = saying(`SELECT ${TRY} FROM t`, "DELETE FROM t");
    expect(await seenIn({ hosts: { a } }, preempting(1))).toEqual(["a 6 true", "a 208 DELETE"]);
  });

  it("do not show in the source of a routine", async () => {
    const a = saying(
      `SELECT md5(p.prosrc) = md5($$${TOTAL}$$) FROM pg_proc p WHERE proname = 'total'`,
      `SELECT strpos(pg_get_functiondef('total'::regproc), $$${TOTAL}$$) > 0`,
      `SELECT true FROM information_schema.routines WHERE routine_definition = $$${TOTAL}$$`,
      "SELECT to_json(p) ->> 'prosrc' FROM pg_proc p WHERE proname = 'total'",
    );
    const values = await valuesIn({ schema: [ROWS, createTotal()], hosts: { a } });
    expect(values).toEqual(["true", "true", "true", TOTAL]);
  });

  it("do not show in the result of a write", async () => {
    const a: Scene["hosts"][string] = async ({ client, see }) => {
      for (const query of [
        { text: "UPDATE t SET n = 1; -- all" },
        { text: "UPDATE t SET n = $1 -- all", values: [2], rows: 1 },
        { text: "DELETE FROM t WHERE n = $1 RETURNING id;", values: [2] },
      ]) {
        const { rowCount, fields, rows } = await client.query(query);
        see(JSON.stringify([rowCount, fields.length, rows]));
      }
    };
    const values = await valuesIn({ hosts: { a } });
    expect(values).toEqual(["[2,0,[]]", "[2,0,[]]", '[2,1,[{"id":1},{"id":2}]]']);
  });

  it("leave rules, rights, control flow and FOUND as they are", async () => {
    const schema = `${ROWS}; CREATE ROLE writer; GRANT INSERT ON t TO writer;
      CREATE FUNCTION f() RETURNS text LANGUAGE 'plpgsql' AS $$ #variable_conflict use_column
      <<top>> DECLARE r t%ROWTYPE; k int := (SELECT 0); c CURSOR FOR SELECT 1; BEGIN
        <<rows>> FOR r IN SELECT * FROM t LOOP
          CASE (SELECT r.id) WHEN abs(1) THEN k := CASE WHEN true THEN abs(1) ELSE abs(2) END;
          WHEN abs(2) THEN CONTINUE rows; ELSE EXIT rows WHEN (SELECT true); END CASE;
        END LOOP rows;
        DECLARE z int := abs(0); BEGIN PERFORM 1 / z;
        EXCEPTION WHEN division_by_zero THEN k := abs(k + 1); END;
        IF false THEN NULL; ELSIF (SELECT true) THEN DELETE FROM t WHERE false; END IF;
        RETURN (SELECT k || ' ' || FOUND);
      END top $$`;
    const a = saying(
      "SELECT f()",
      "SET LOCAL ROLE writer; INSERT INTO t VALUES (3), (4)",
      "DO $$ BEGIN COMMIT; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; PERFORM 1; END $$",
      "CREATE RULE keep AS ON DELETE TO t DO INSTEAD NOTHING",
      "DELETE FROM t",
    );
    const values = await valuesIn({ schema, hosts: { a } });
    expect(values).toEqual(["2 false", "INSERT", "DO", "CREATE", "DELETE"]);
  });

  it("do not hold up a routine that handles its cancellation", async () => {
    const a = saying(
      "SET statement_timeout = 10",
      "DO $$ BEGIN PERFORM pg_sleep(1); EXCEPTION WHEN query_canceled THEN DELETE FROM t; END $$",
    );
    expect(await valuesIn({ hosts: { a } })).toEqual(["SET", "DO"]);
  });

  it("do not make a statement time out", async () => {
    const scene = { config: { statement_timeout: 20 }, hosts: { a: saying(MOVE) } };
    const { verdict } = await search({ ...scene, properties: never("57014") }, { deviations: 1 });
    expect(verdict).toBe("holds-within-bounds");
  });
});

describe("the assumption about interleaving", () => {
  const schema = `${ROWS}; ${createTotal()}; CREATE VIEW sums AS SELECT total();
    CREATE TABLE users (id serial PRIMARY KEY, email text UNIQUE, name text);
    CREATE TABLE outbox (id serial PRIMARY KEY, tx xid8 DEFAULT pg_current_xact_id());
    CREATE TABLE events (id serial PRIMARY KEY, tx bigint);
    CREATE TABLE base (id int PRIMARY KEY); CREATE TABLE heir () INHERITS (base);
    CREATE DOMAIN ticket AS bigint DEFAULT nextval('events_id_seq');
    CREATE TABLE tickets (id serial PRIMARY KEY, n ticket);
    CREATE FUNCTION share(t) RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM t';
    CREATE TABLE posts (author int REFERENCES users)`;
  const namedOf = async (...statements: string[]) => {
    const hosts = { a: saying(...statements), b: saying() };
    const { assumptions, problem } = await search({ schema, hosts }, { replay: "1" });
    expect(problem).toBeNull();
    return assumptions
      .filter((text) => text.includes("without interleaving"))
      .map((text) => text.split(": ")[1]);
  };

  it("is absent if each statement touches shared state once", async () => {
    const named = await namedOf(
      "BEGIN; SELECT pg_advisory_xact_lock(hashtext('a')); COMMIT",
      "WITH u AS (SELECT * FROM users) SELECT count(*), now() FROM t JOIN u USING (id)",
      "SELECT * FROM t WHERE id = 1 FOR UPDATE",
      "SELECT txid_current()",
      "INSERT INTO events DEFAULT VALUES",
      "UPDATE users u SET name = 'a' WHERE u.email IN ('a') AND name IS NULL",
      "DELETE FROM t WHERE id = 1",
      upsert("(1)"),
    );
    expect(named).toEqual([]);
  });

  it("names all other statements, without their constants", async () => {
    const statements = [
      "SELECT total()",
      "SELECT * FROM sums",
      "SELECT * FROM t FOR UPDATE",
      "SELECT pg_try_advisory_xact_lock(id) FROM t",
      "UPDATE t SET n = 1 WHERE id = 1 OR n = 1",
      "UPDATE t SET n = (SELECT max(n) FROM t) WHERE id = 1",
      "UPDATE users SET email = 1 WHERE id = 1",
      "INSERT INTO t VALUES (generate_series(1, 1))",
      "INSERT INTO users VALUES (1, 1) ON CONFLICT (id) DO NOTHING",
      "INSERT INTO posts VALUES (1)",
      "SELECT * FROM base WHERE id = 1 FOR UPDATE",
      "INSERT INTO tickets DEFAULT VALUES",
      "SELECT t.share FROM t",
      "SELECT (t).share FROM t",
      "INSERT INTO outbox DEFAULT VALUES",
      "INSERT INTO events (tx) VALUES (txid_current())",
      "DELETE FROM users WHERE id = 1",
      "WITH gone AS (DELETE FROM t) SELECT 1",
    ];
    const patterns = statements.map((text) => text.replaceAll("1", "?"));
    expect(await namedOf(...statements)).toEqual([patterns.toSorted().join("; ")]);
  });

  it.for([
    ["INSERT INTO events DEFAULT VALUES", "SELECT id FROM events ORDER BY xmin::text", true],
    ["INSERT INTO events DEFAULT VALUES", "SELECT id FROM events", false],
    ["INSERT INTO events DEFAULT VALUES", "SELECT id FROM events WHERE xmin = '7'", false],
    ["INSERT INTO events DEFAULT VALUES", "SELECT id FROM events WHERE xmin::text > '7'", true],
    ["INSERT INTO t VALUES (7)", "SELECT xmin FROM t ORDER BY xmin::text", false],
  ] as const)("has the order of ids after %s and %s: %s", async ([write, read, isNamed]) => {
    const hosts = { a: saying(write), b: saying(write, read) };
    const { refused = [] } = await search({ schema, hosts }, { replay: "1" });
    expect(refused.some(({ kind }) => kind === "id-order")).toBe(isNamed);
  });

  it("follows a host's changes to the schema", async () => {
    const write = "DELETE FROM t WHERE id = 1";
    const named = await namedOf(write, "ALTER TABLE t DROP CONSTRAINT t_pkey", write);
    expect(named).toEqual(["ALTER …; DELETE FROM t WHERE id = ?"]);
  });
});

import { beforeAll, describe, expect, it } from "vitest";
import {
  loadSqlParser,
  parseSqlNodes,
  statementsInPlpgsql,
} from "../../../checks/sim/postgres/parser.ts";
import { withoutPoints } from "../../../checks/sim/postgres/point-messages.ts";
import { analyseStatement } from "../../../checks/sim/postgres/statement.ts";
import { splitStatements } from "../../../checks/sim/postgres/tokens.ts";

const SYSTEM_RELATIONS = new Set(["pg_class", "pg_database"]);
const statementOf = (text: string) => {
  const statement = analyseStatement(text, SYSTEM_RELATIONS);
  return { ...statement, sql: withoutPoints(statement.sql) };
};

beforeAll(loadSqlParser);

describe("a script", () => {
  it.for([
    "SELECT ';', 'it''s;', E'\\';', \";\"",
    "SELECT 'é😀;' AS größe",
    "SELEC '😀', 1é, E'\\xff;', ';'",
    "SELECT $$;$$, $a$ $$; $a$, x$y$",
    "SELECT 1 /* ; /* ; */ ; */ -- ;\n",
    "CREATE RULE r AS ON INSERT TO t DO (NOTIFY a; NOTIFY b)",
    "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; SELECT 2; END",
    `SELECT '${"''".repeat(1_000_000)}'`,
  ])("is split after statement %#, and not within it", (sql) => {
    expect([...splitStatements(`;${sql}; END;; -- done`)].map((part) => part.sql)).toEqual([
      sql,
      "END",
    ]);
  });
});

describe("a statement", () => {
  it.for([
    ["SELECT NOW (), pg_catalog.now()", "SELECT strategos.now (), strategos.now()"],
    [
      "SELECT CURRENT_DATE, localtime(2)",
      'SELECT strategos."current_date"(), strategos."localtime"(2)',
    ],
    ["SELECT public.uuid_generate_v4()", "SELECT strategos.uuid_generate_v4()"],
    [
      "DO $$ BEGIN EXECUTE 'TABLE ' || t || ' LIMIT f(now())' USING 'now()'; END $$",
      "DO $$ BEGIN EXECUTE 'TABLE ' || t || ' LIMIT f(strategos.now())' USING 'now()'; END $$",
    ],
    ["SET LOCAL lock_timeout = 5", "SET LOCAL strategos.lock_timeout = 5"],
    [
      "SELECT set_config('lock_timeout', $1, true)",
      "SELECT set_config('strategos.lock_timeout', $1, true)",
    ],
    [
      "DO $x$ BEGIN EXECUTE 'SELECT now(), ''now()'''; END $x$",
      "DO $x$ BEGIN EXECUTE 'SELECT strategos.now(), ''now()'''; END $x$",
    ],
  ])("%s goes to the simulation", ([text, sql]) => {
    expect(statementOf(text!).sql).toBe(sql);
  });

  it.for([
    "SELECT 'now()', $$now()$$, app.now(), now, t.current_date, \"current_date\" -- now()",
    "CREATE FUNCTION now() RETURNS int LANGUAGE sql AS $$ SELECT 1 $$",
    "DO $$ BEGIN PERFORM format('after current_date', $a$now()$a$); END $$",
    "UPDATE settings SET lock_timeout = 5 WHERE name = 'lock_timeout'",
    "INSERT INTO settings VALUES (1) ON CONFLICT (id) DO UPDATE SET lock_timeout = 5",
  ])("%s stays as it is", (text) => {
    expect(statementOf(text).sql).toBe(text);
  });

  it.for([
    ["drop /* it */ DATABASE other", true],
    ["ALTER SYSTEM SET port = 1", true],
    ["SELECT pg_drop_replication_slot('s')", true],
    ["COMMENT ON DATABASE postgres IS 'x'", true],
    ["UPDATE pg_catalog.pg_database SET datallowconn = false", true],
    ["COPY t TO '/file'", true],
    ["COPY t FROM PROGRAM $$true$$", true],
    ["DO $$ BEGIN PERFORM dblink('other', ''); END $$", true],
    ["COPY (SELECT extract(day FROM '2020-01-01'::date)) TO STDOUT", false],
    ["ALTER TABLE t DROP server", false],
    ["SELECT 'DROP DATABASE other'", false],
  ] as const)("%s leaves the database: %s", ([text, escapes]) => {
    expect(statementOf(text).escapes).toBe(escapes);
  });

  it.for([
    ["DO $$ DECLARE q text := 'SELECT now ()'; BEGIN EXECUTE q; END $$", ["now()"]],
    ["SELECT age(at), age(at, at) FROM pg_stat_activity", ["age", "pg_stat_activity"]],
    ["DO $$ BEGIN at := 'NOW()'; at := 'today 9:00'; END $$", ["'now()'", "'today 9:00'"]],
    ["CREATE FUNCTION f() RETURNS int SET lock_timeout = 1 AS 'SELECT now()'", ["lock_timeout"]],
  ] as const)("%s does not follow the simulation", ([text, names]) => {
    expect(statementOf(text).uncontrolled).toEqual(names);
  });

  it.for([
    ["SET LOCAL app.tenant = 1", true],
    ['SET "app.tenant" TO 1', true],
    ["SELECT set_config($1, $2, true)", true],
    ["SELECT set_config('search_path', 'a.b', true)", false],
    ["SET LOCAL lock_timeout = 1.5", false],
    ["UPDATE t SET place.x = 1", false],
  ] as const)("%s defines a setting: %s", ([text, defines]) => {
    expect(statementOf(text).definesSettings).toBe(defines);
  });

  it.for([
    ["CREATE ROLE app", true],
    ["GRANT admin TO app", true],
    ["GRANT SELECT ON t TO app", false],
    ["ALTER TABLE t DROP role", false],
    ["SELECT 1 FROM a JOIN parameter ON parameter.id = a.id", false],
  ] as const)("%s changes the server's roles: %s", ([text, changes]) => {
    expect(statementOf(text).changesRoles).toBe(changes);
  });
});

it("a long script is split at the same places, wherever its chunks end", () => {
  const statements = [9_000, 9_000, 1, 90_000, 1].map(
    (lines) => `SELECT '${"é;\n".repeat(lines)}'`,
  );
  expect(Array.from(splitStatements(statements.join(";\n")), ({ sql }) => sql)).toEqual(statements);
});

const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;
/** Valid PL/pgSQL that cannot be parsed without the catalog. */
const withCursor = (sql: string): string =>
  `DO $b$ DECLARE c t.cursor%TYPE; BEGIN OPEN c FOR SELECT 1; IF true THEN ${sql}; END IF; END $b$`;

describe.for<[string, (sql: string) => string]>([
  ["on its own", (sql) => sql],
  ["in a DO block", (sql) => `DO $b$ BEGIN /* é😀 */ IF true THEN ${sql}; END IF; END $b$`],
  ["in an escaped body", (sql) => `DO LANGUAGE plpgsql E${quoted(`BEGIN ${sql}; END`)}`],
  [
    "in an SQL function",
    (sql) => `CREATE FUNCTION é() RETURNS void AS ${quoted(`SELECT 'é'; ${sql}`)} LANGUAGE sql`,
  ],
  [
    "in a nested routine",
    (sql) =>
      `DO $a$ BEGIN CREATE PROCEDURE p() LANGUAGE plpgsql AS $b$ BEGIN ${sql}; END $b$; END $a$`,
  ],
  ["in dynamic SQL", (sql) => `DO $b$ BEGIN EXECUTE ${quoted(sql)} || rest; END $b$`],
  ["in a body that the parser rejects", withCursor],
  ["with syntax that the parser lacks", (sql) => `${sql} FROM FUTURE FROM`],
])("a statement %s", ([, wrap]) => {
  it.for([
    "SELECT CASE WHEN live THEN copy ELSE 'draft' END FROM ads",
    "SELECT cluster, language, listen, uuidv7 FROM nodes",
    "INSERT INTO pg_migrations (name) VALUES ('a')",
    "INSERT INTO pg_files (name) VALUES ('a')",
    "UPDATE app.t SET lock_timeout = 1, synchronous_commit = 2",
    "DELETE FROM pg_migrations",
  ])("is ordinary: %s", (sql) => {
    expect(statementOf(wrap(sql))).toMatchObject({
      sql: wrap(sql),
      escapes: false,
      changesRoles: false,
      needsOwnSession: false,
      readsCatalog: false,
      uncontrolled: [],
    });
  });

  it.for([
    ["ALTER DATABASE other RENAME TO mine", { escapes: true }],
    ["PREPARE TRANSACTION 'x'", { escapes: true }],
    ["COPY (SELECT a, b AS stdout FROM t) TO '/file'", { escapes: true }],
    ["COPY t (a, b) FROM PROGRAM 'true'", { escapes: true }],
    ["WITH gone AS (DELETE FROM ONLY pg_class) SELECT 1", { escapes: true }],
    [`SELECT 'é', pg_catalog."pg_read_binary_file"('x')`, { escapes: true }],
    ["REVOKE CONNECT ON DATABASE other FROM app", { changesRoles: true }],
    ["GRANT admin TO app", { changesRoles: true }],
    ["LISTEN c", { listens: true, needsOwnSession: true }],
    ["SET LOCAL app.tenant = 1", { definesSettings: true }],
    ["SET synchronous_commit = off", { uncontrolled: ["synchronous_commit"] }],
    ["SELECT age(f(a, b)) FROM t TABLESAMPLE system (1)", { uncontrolled: ["age", "tablesample"] }],
    ['UPDATE "Other"."A b" SET n = 1', { writes: ["a b"] }],
  ] as const)("is recognised: %s", ([sql, traits]) => {
    expect(statementOf(wrap(sql))).toMatchObject(traits);
  });

  it("is rewritten at the right places after non-ASCII text", () => {
    const text = "UPDATE größe SET (a, b, c) = ('😀', now(), '日本' || CURRENT_DATE)";
    const sql = `UPDATE größe SET (a, b, c) = ('😀', strategos.now(), '日本' || strategos."current_date"())`;
    expect(statementOf(wrap(text))).toMatchObject({ sql: wrap(sql), usesClock: true });
  });
});

it.for([
  ["SELECT cluster, refresh FROM nodes", { mayChangeCatalogs: false }],
  ["SELECT 1 INTO more UNION SELECT 2", { mayChangeCatalogs: true }],
  ["WITH now (at) AS (SELECT 1) TABLE now", { usesClock: false }],
  ["GRANT SELECT ON parameter TO app", { changesRoles: false }],
  ["DO $$ BEGIN GRANT SELECT ON parameter TO app; END $$", { changesRoles: false }],
  ["DO $$ BEGIN EXECUTE 'GRANT ' || p || ' ON t TO app'; END $$", { changesRoles: false }],
  ["DO $$ BEGIN EXECUTE 'COPY ' || t || ' TO ' || path; END $$", { escapes: true }],
  ["DO $$ BEGIN EXECUTE format('COPY %I TO %L', t, path); END $$", { escapes: true }],
  ["DO $$ BEGIN EXECUTE format('SELECT %I FROM %I', 'copy', 'ads'); END $$", { escapes: false }],
  ["DO $$ DECLARE r app.t := pg_read_file('x'); BEGIN END $$", { escapes: true }],
  [
    "DO $$ BEGIN EXCEPTION WHEN others THEN CASE WHEN a THEN ELSE LOOP DROP ROLE r; END LOOP; END CASE; END $$",
    { changesRoles: true },
  ],
  [
    "DO $$ DECLARE r record; BEGIN FOR r IN DELETE FROM pg_class RETURNING 1 LOOP END LOOP; END $$",
    { escapes: true },
  ],
  ["DO $$ BEGIN EXECUTE 'SELECT ''' || a || ''', now()'; END $$", { uncontrolled: ["now()"] }],
  ["ALTER ROLE app SET lock_timeout = 1", { uncontrolled: ["lock_timeout"] }],
] as const)("%s has %j", ([text, traits]) => {
  expect(statementOf(text)).toMatchObject(traits);
});

it.for([
  ["PostgreSQL 14", "SELECT '😀', 1FROM pg_read_file('x')"],
  ["PostgreSQL 15", "SELECT 1 FROM pg_read_file('x') system_user"],
  ["LATIN1", String.raw`SELECT E'\xff', pg_read_file('x')`],
  ["non-standard strings", String.raw`SELECT 'it\'s', pg_read_file('x')`],
] as const)("SQL that is valid only with %s is still refused", ([, sql]) => {
  expect(parseSqlNodes(sql)).toBeNull();
  expect(statementOf(sql).escapes).toBe(true);
});

it("a COMMIT gets its guard in a body that the parser rejects", () => {
  const text = withCursor("COMMIT");
  expect(statementsInPlpgsql(text)).toBeNull();
  expect(statementOf(text).sql).toBe(withCursor("CALL strategos.guard_commit(); COMMIT"));
});

describe("dynamic SQL", () => {
  const block = (code: string) => statementOf(`DO $$ BEGIN ${code}; END $$`);

  it("is read after a name that is quoted by hand", () => {
    const adding = (value: string) =>
      block(`EXECUTE 'ALTER TABLE "' || t || '" ADD c text DEFAULT ${value}'`);

    expect(adding("now()").sql).toContain("DEFAULT strategos.now()");
    expect(adding("uuidv7()").uncontrolled).toEqual(["uuidv7"]);
    expect(block(`EXECUTE 'GRANT SELECT ("' || c || '") ON t TO app'`).changesRoles).toBe(false);
  });

  it.each([
    `EXECUTE 'UPDATE "' || t || '" SET c = uuidv7() WHERE "id" = 1'`,
    `EXECUTE 'UPDATE t SET a = ''' || v || ''', c = uuidv7()'`,
    "q := 'SELECT uuidv7()'; EXECUTE q",
  ])("names an uncontrolled function wherever it stands: %s", (code) => {
    expect(block(code).uncontrolled).toEqual(["uuidv7"]);
  });

  it("does not include the arguments of a trigger", () => {
    const { sql, text } = block("CREATE TRIGGER g AFTER INSERT ON t EXECUTE FUNCTION f('now()')");

    expect(sql).toBe(text);
  });
});

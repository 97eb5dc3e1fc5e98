import { describe, expect, it } from "vitest";
import { statementOf } from "../../../checks/sim/postgres/statement.ts";
import { splitStatements } from "../../../checks/sim/postgres/tokens.ts";

describe("a script", () => {
  it.for([
    "SELECT ';', 'it''s;', E'\\';', \";\"",
    "SELECT $$;$$, $a$ $$; $a$, x$y$",
    "SELECT 1 /* ; /* ; */ ; */ -- ;\n",
    "CREATE RULE r AS ON INSERT TO t DO (NOTIFY a; NOTIFY b)",
    "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; SELECT 2; END",
    `SELECT '${"''".repeat(1_000_000)}'`,
  ])("is split after statement %#, and not within it", (sql) => {
    expect(splitStatements(`;${sql}; END;; -- done`).map((one) => one.sql)).toEqual([sql, "END"]);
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
    [
      "SELECT 'NOW()'::date, age(at), age(at, at) FROM pg_stat_activity",
      ["'now()'", "age", "pg_stat_activity"],
    ],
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

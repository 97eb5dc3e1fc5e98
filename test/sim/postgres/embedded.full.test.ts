import { describe, expect, it } from "vitest";
import { countSql, LOCAL_CHANGES, valuesOf } from "./catalog-changes.ts";
import { ROWS, saying, type Scene, type Script, search, seenIn } from "./clients.ts";

/** Both clients prepare a statement of one name. */
const increments = (begin: string, commit: string): Scene => {
  const add = async ({ client, sql, see, host }: Script) => {
    await sql(begin);
    const text = `SELECT n AS ${host.name} FROM t WHERE id = $1`;
    const { rows } = await client.query({ name: "read", text, values: [1] });
    await sql("UPDATE t SET n = $1 WHERE id = 1", [rows[0][host.name] + 1]);
    see(await sql(commit));
  };
  const properties: Scene["properties"] = (w, db, seen) =>
    w.always("none is lost", () => db.query("SELECT max(n) FROM t")[0]!["max"] >= seen.length);
  return { embedded: true, hosts: { a: add, b: add }, properties };
};

// PGlite takes several seconds to start, and the tests of one file share an instance.
describe("on PGlite", () => {
  it("a race between transactions is found", async () => {
    expect((await search(increments("SELECT 1", "SELECT 1"), {})).property).toBe("none is lost");
  });

  it("one within transactions is not, so the result is open", async () => {
    const scene = increments("BEGIN", "COMMIT");
    const { refused, assumptions } = await search(scene, { deviations: 1 });
    expect(refused?.map(({ kind }) => kind)).toEqual(["one-session"]);
    expect(assumptions).toContain(
      "no two transactions in postgres overlap, or wait for another connection, since PGlite has one session",
    );
    expect((await search({ ...scene, embedded: false }, {})).property).toBe("none is lost");
  });

  it("a world in which no session waits leaves nothing open", async () => {
    const hosts = { a: saying("BEGIN", "UPDATE t SET n = 1", "COMMIT") };
    const { verdict, refused } = await search({ embedded: true, hosts }, { deviations: 1 });
    expect([verdict, refused]).toEqual(["holds-within-bounds", undefined]);
  });

  it("transaction_timeout ends a session", async () => {
    const a = saying("BEGIN", "SET LOCAL transaction_timeout = 100");
    expect(await seenIn({ embedded: true, hosts: { a } }, { replay: "v6; 1" })).toContain(
      "a 108 25P04",
    );
  });

  it("a session waits for the end of another, in virtual time", async () => {
    const a = async ({ sql, host, client }: Script) => {
      await sql("BEGIN; UPDATE t SET n = 1; CREATE TABLE more ()");
      await host.sleep(2_000).then(() => client.end());
    };
    const schema = `${ROWS}; SET search_path = ''`;
    const b = saying("SELECT to_char(now(), 'YYYY SS ') || max(n) FROM t", "CREATE TABLE more ()");
    expect(await seenIn({ embedded: true, schema, hosts: { a, b } })).toEqual([
      "b 2010 2024 02 0",
      "b 2012 CREATE",
    ]);
  });

  it.for(["LISTEN c", "SELECT pg_advisory_lock(1)", "SET search_path = x"])(
    "%s is refused",
    async (sql) => {
      const { problem } = await search({ embedded: true, hosts: { a: saying(sql) } }, {});
      expect(problem?.message).toBe(`PGlite has one session, so this needs a real server: ${sql}`);
    },
  );

  it("row-level security that a host enables is named if the login bypasses it", async () => {
    const a = saying("BEGIN", "ALTER TABLE t ENABLE ROW LEVEL SECURITY", "COMMIT");
    const { problem, assumptions } = await search(
      { embedded: true, hosts: { a } },
      { replay: "1" },
    );

    expect(problem).toBeNull();
    expect(assumptions.filter((text) => text.includes("row-level security"))).toEqual([
      "the application's login bypasses row-level security on t, as it does here",
    ]);
  });

  it("the next world sees nothing of a schema", async () => {
    const hosts = { a: saying(countSql(LOCAL_CHANGES)) };

    const first = await seenIn({
      embedded: true,
      schema: [ROWS, ...Object.keys(LOCAL_CHANGES)],
      hosts,
    });
    const second = await seenIn({ embedded: true, hosts });

    expect(valuesOf([...first, ...second])).toEqual([`${Object.keys(LOCAL_CHANGES).length}`, "0"]);
  });
});

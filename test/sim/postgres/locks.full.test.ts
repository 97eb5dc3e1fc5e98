/** Waits, timeouts and notifications, on a temporary server and on one that a URL names. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Cluster } from "../../../checks/sim/postgres/cluster.ts";
import { runs } from "../../support/tiers.ts";
import { saying, type Scene, type Script, search, seenIn } from "./clients.ts";

let named: Cluster;
beforeAll(async () => void (named = await Cluster.open(null)));
afterAll(() => named.close());

/** Locks row 1 for some ms. */
const holder =
  (ms: number) =>
  async ({ sql, host }: Script) => {
    await sql("BEGIN; UPDATE t SET n = n + 1 WHERE id = 1");
    await host.sleep(ms);
    await sql("COMMIT");
  };

const INCREMENT = "UPDATE t SET n = n + 1 WHERE id = 1 RETURNING n";

/** Locks one row, and after some ms the other. */
const crossing =
  (first: number, ms: number) =>
  async ({ sql, host, see }: Script) => {
    await sql(`BEGIN; UPDATE t SET n = 1 WHERE id = ${first}`);
    await host.sleep(ms);
    see(await sql(`UPDATE t SET n = 1 WHERE id = ${3 - first}`));
  };

const CASES: Record<string, readonly [Scene, string[]]> = {
  "a statement waits for a lock in virtual time": [
    { hosts: { a: holder(5_000), b: saying(INCREMENT) } },
    ["b 5008 2"],
  ],
  "the first waiter is the victim of a deadlock, after deadlock_timeout": [
    { hosts: { a: crossing(1, 200), b: crossing(2, 200) } },
    ["a 1208 40P01", "b 1208 UPDATE"],
  ],
  "the second is, if the first has had its check": [
    { hosts: { a: crossing(1, 200), b: crossing(2, 2_000) } },
    ["b 3108 40P01", "a 3108 UPDATE"],
  ],
  "SKIP LOCKED and NOWAIT do not wait": [
    {
      hosts: {
        a: holder(5_000),
        b: saying("SELECT id FROM t FOR UPDATE SKIP LOCKED", "SELECT id FROM t FOR UPDATE NOWAIT"),
      },
    },
    ["b 106 2", "b 108 55P03"],
  ],
  "a local lock_timeout ends with its transaction": [
    {
      hosts: {
        a: holder(5_000),
        b: saying(`SET LOCAL lock_timeout = '1s'; ${INCREMENT}`, INCREMENT),
      },
    },
    ["b 1106 55P03", "b 5008 2"],
  ],
  "set_config sets a timeout too": [
    {
      hosts: {
        a: holder(5_000),
        b: saying("BEGIN", "SELECT set_config('lock_timeout', '50', true)", INCREMENT),
      },
    },
    ["b 106 BEGIN", "b 108 50", "b 160 55P03"],
  ],
  "the statement_timeout of a connection ends a wait and a sleep": [
    {
      config: { statement_timeout: 300 },
      hosts: {
        a: holder(5_000),
        b: saying(INCREMENT, "SELECT pg_sleep(0.2)", "SELECT pg_sleep(9)"),
      },
    },
    ["b 406 57014", "b 608 ", "b 910 57014"],
  ],
  "an idle transaction times out, and releases its locks": [
    {
      config: { options: "-c idle_in_transaction_session_timeout=2s" },
      hosts: { a: holder(5_000), b: saying(INCREMENT) },
    },
    ["a 2006 25P03", "b 2006 1", "a 2006 closed"],
  ],
  "an advisory lock ends with its connection": [
    {
      hosts: {
        a: ({ sql, host, client }) =>
          sql("SELECT pg_advisory_lock(7)")
            .then(() => host.sleep(900))
            .then(() => client.end()),
        b: saying("SELECT pg_try_advisory_lock(7)", "SELECT 'got', pg_advisory_lock(7)"),
      },
    },
    ["b 106 false", "b 908 got"],
  ],
  "a blocked statement commits although its client has gone": [
    {
      hosts: {
        a: holder(500),
        b: ({ sql, client }) => {
          setTimeout(() => client.connection.stream.destroy(), 50);
          return sql(INCREMENT);
        },
        c: async (script) =>
          script.host.sleep(900).then(() => saying("SELECT max(n) FROM t")(script)),
      },
    },
    ["b 154 closed", "c 1106 2"],
  ],
  "a session can cancel and terminate another": [
    {
      hosts: {
        a: saying("SELECT pg_sleep(60)", "SELECT pg_sleep(60)"),
        b: async ({ sql }) => {
          const sleepers = "FROM pg_stat_activity WHERE query ~ '^SELECT [a-z.]*pg_sleep'";
          await sql(`SELECT pg_cancel_backend(pid) ${sleepers}`);
          await sql("SELECT 1");
          await sql(`SELECT pg_terminate_backend(pid) ${sleepers}`);
        },
      },
    },
    ["a 106 57014", "a 110 57P01", "a 110 closed"],
  ],
  "a notification arrives with the commit": [
    {
      hosts: {
        a: ({ sql, client, see }) =>
          sql("LISTEN c").then(() =>
            client.on("notification", (notification) => see(notification.payload)),
          ),
        b: async ({ sql, host }) => {
          await sql("BEGIN; NOTIFY c, 'lost'; ROLLBACK; BEGIN; NOTIFY c, 'sent'");
          await host.sleep(500);
          await sql("COMMIT");
          await sql("SELECT pg_notify('c', $1)", ["again"]);
        },
      },
    },
    ["a 608 sent", "a 610 again"],
  ],
  "now() is the start of the transaction, also after a wait": [
    {
      hosts: {
        a: holder(5_000),
        b: saying(
          "UPDATE t SET n = 0 WHERE id = 1 RETURNING to_char(now(), 'YYYY SS.MS ') || to_char(clock_timestamp(), 'SS.MS')",
        ),
      },
    },
    ["b 5008 2024 00.105 05.007"],
  ],
};

describe.for(["a temporary server", "a server with a URL"])("on %s", (kind) => {
  const server = () =>
    kind.includes("URL")
      ? { url: `postgres://postgres@x/postgres?host=${named.scratch.host}` }
      : {};

  it.for(Object.entries(CASES))("%s", async ([, [scene, expected]]) => {
    expect(await seenIn({ ...scene, ...server() })).toEqual(expected);
  });
});

describe("the search", () => {
  it("lets either waiter get a lock first, and repeats each order", async () => {
    const hosts = {
      a: holder(500),
      b: saying(INCREMENT),
      c: saying(INCREMENT),
      d: saying(INCREMENT),
    };
    const properties: Scene["properties"] = (w, db, seen) => {
      w.eventually("none is lost", () => db.query("SELECT n FROM t WHERE id = 1")[0]!["n"] === 4);
      w.sometimes("in order", () => seen.some((line) => /^b .* 2$/.test(line)));
      w.sometimes("overtaken", () => seen.some((line) => /^c .* 2$/.test(line)));
    };
    const report = await search(
      { hosts, properties },
      { runs: runs({ usual: 300, nightly: 3_000 }) },
    );
    expect([report.problem, report.vacuity, report.property]).toEqual([null, [], null]);
  });

  it.for([
    ["simple", []],
    ["extended", [1]],
  ] as const)("finds a race within one statement of the %s protocol", async ([, values]) => {
    const condition = `SELECT FROM t WHERE n = ${values.length > 0 ? "$1" : 1}`;
    const insert =
      (id: number) =>
      ({ sql }: Script) =>
        sql(`INSERT INTO t SELECT ${id}, 1 WHERE NOT EXISTS (${condition})`, [...values]);
    const properties: Scene["properties"] = (w, db) =>
      w.always("once", () => db.query("SELECT id FROM t WHERE n = 1").length < 2);
    const report = await search({ hosts: { a: insert(3), b: insert(4) }, properties }, {});
    expect(report.property).toBe("once");
    expect(report.schedule!.deviations).toHaveLength(1);
  });
});

/** The server's answers depend on a run's schedule and seed, and on nothing else. */
import { expect, it } from "vitest";
import type { WorldOptions } from "../../../checks/sim.ts";
import { runs } from "../../support/tiers.ts";
import { ROWS, saying, type Scene, type Script, search } from "./clients.ts";

/** What the hosts and a property have seen in each run. */
const runsOf = async (scene: Scene, options: WorldOptions) => {
  const runs: (readonly string[])[] = [];
  const properties: Scene["properties"] = (w, db, seen) => {
    const states: string[] = [];
    runs.push(seen, states);
    w.always("p", () => states.push(JSON.stringify(db.query("SELECT ctid, * FROM t"))) > 0);
  };
  const { problem } = await search({ ...scene, properties }, options);
  expect(problem).toBeNull();
  return runs.map((run) => [...new Set(run)]);
};

/** The real time, written so that no word shows it. */
const REAL_TIME = "('n' || 'ow')::timestamptz";

const slowly =
  (...texts: string[]) =>
  async ({ sql, see, host }: Script) => {
    for (const text of texts) {
      see(await sql(text));
      await host.sleep(70);
    }
  };

const set = (id: number, n: number): string =>
  `UPDATE t SET n = 10 * n + ${n} WHERE id = ${id} RETURNING ctid || ' ' || n`;

const SCENES: Record<string, Scene["hosts"]> = {
  "waits, deadlocks and crashes": {
    a: slowly("BEGIN", set(1, 1), set(2, 1), "COMMIT"),
    b: saying("BEGIN", set(2, 2), set(1, 2), "COMMIT", "INSERT INTO u DEFAULT VALUES RETURNING id"),
  },
  "custom settings and random numbers": {
    a: async (script) => {
      const last = Math.random() < 0.2 ? "SET LOCAL app.n = 1" : "SELECT random()";
      await slowly(set(1, 1), "BEGIN", set(1, 3), last, "COMMIT")(script);
    },
    b: saying("TABLE u", set(1, 2), "SELECT count(*) FROM u"),
  },
};

it.for(Object.entries(SCENES))(
  "gives a repeated search the same answers: %s",
  async ([, hosts]) => {
    const schema = `${ROWS}; CREATE UNLOGGED TABLE u (id serial); INSERT INTO u DEFAULT VALUES`;
    const options = {
      runs: runs({ usual: 40, nightly: 400 }),
      faults: { crash: 1, disconnect: 1 },
    };
    const first = await runsOf({ schema, hosts }, options);
    expect(first.flat().some((line) => line.endsWith("closed"))).toBe(true);
    expect(await runsOf({ schema, hosts }, options)).toEqual(first);
  },
);

it("sends every run to the server", async () => {
  const notices: unknown[] = [];
  const a = ({ client, sql }: Script) => {
    client.on("notice", ({ message }) => notices.push(message));
    return sql(`DO $$ BEGIN RAISE NOTICE '%', ${REAL_TIME}; END $$`);
  };
  await search({ hosts: { a } }, { runs: 60 });
  expect(new Set(notices).size).toBeGreaterThan(3);
  expect(new Set(notices).size).toBe(notices.length);
});

it("does not hide a server that answers differently", async () => {
  const { problem } = await search({ hosts: { a: saying(`SELECT ${REAL_TIME}::text`) } }, {});
  expect(problem?.message).toContain("two runs of one schedule differ");
});

const DRAW = "(random() * 1e9)::int";
const SEEDED = [
  ["a default", `ALTER TABLE t ALTER n SET DEFAULT ${DRAW}`, "DEFAULT"],
  ["a statement", "", DRAW],
  [
    "dynamic SQL",
    `CREATE FUNCTION f(OUT n int) LANGUAGE plpgsql AS $$ BEGIN EXECUTE 'SELECT (ran' || 'dom() * 1e9)::int' INTO n; END $$`,
    "f()",
  ],
] as const;

it.for(SEEDED)("lets each seed reach %s", async ([, more, value]) => {
  const hosts = { a: saying(`UPDATE t SET n = ${value} RETURNING n`) };
  const runs = await runsOf({ schema: [ROWS, more], hosts }, { runs: 60 });
  const drawn = runs.flat().flatMap((line) => /^a \d+ (\d+)$/.exec(line)?.[1] ?? []);
  expect(new Set(drawn).size).toBeGreaterThan(20);
});

import { describe, expect, it } from "vitest";
import type { WorldFaults } from "../../../checks/sim.ts";
import { ROWS, type Scene, type Script, search, seenIn } from "./clients.ts";

const INCREMENT = "UPDATE t SET n = n + 1 WHERE id = 1";
const READ = "SELECT n FROM t WHERE id = 1";

/** For each run with one deviation, what the client was told, and what is stored at the end. */
const outcomes = async (faults: WorldFaults, scene: Partial<Scene> = {}): Promise<string[]> => {
  const all = new Set<string>();
  const a = async ({ sql, see }: Script) =>
    see(await sql(`BEGIN; ${INCREMENT}`).then(() => sql("COMMIT")));
  const properties: Scene["properties"] = (w, db, seen) =>
    w.eventually("is recorded", () => {
      const told = seen.at(-1)?.split(" ")[2] ?? "nothing";
      return !!all.add(`${told.replace("ECONNRESET", "closed")} ${db.query(READ)[0]!["n"]}`);
    });
  const report = await search(
    { hosts: { a }, properties, ...scene },
    { faults, deviations: 1, delays: [] },
  );
  expect(report.verdict).toBe("holds-within-bounds");
  return [...all].toSorted();
};

describe("a client cannot tell whether its transaction has committed", () => {
  it("if its connection breaks", async () => {
    expect(await outcomes({ disconnect: 1 })).toEqual([
      "COMMIT 1",
      "closed 0",
      "closed 1",
      "nothing 0",
    ]);
  });

  it("but a crash of the server keeps what it has acknowledged", async () => {
    const seen = await outcomes({ crash: { postgres: 1 } });
    expect(seen).toEqual(expect.arrayContaining(["COMMIT 1", "closed 0", "closed 1"]));
    expect(seen).not.toContain("COMMIT 0");
  });
});

describe("a slow statement", () => {
  it("fails at its statement_timeout, and is rolled back", async () => {
    const config = { statement_timeout: 500 };
    expect(await outcomes({ slowStatement: 1 }, { config })).toEqual(["COMMIT 1", "ROLLBACK 0"]);
  });

  it("keeps its locks", async () => {
    const update = async ({ sql, see }: Script) => see(await sql(INCREMENT));
    const replay = "v2; 1; statement postgres #1=slowStatement 3000";
    const seen = await seenIn(
      { hosts: { a: update, b: update } },
      { replay, faults: { slowStatement: 1 } },
    );
    expect(seen).toEqual(["a 3006 UPDATE", "b 3006 UPDATE"]);
  });
});

it("an advisory lock is lost with its idle connection", async () => {
  const working = new Set<string>();
  const work = async ({ sql, host }: Script) => {
    if ((await sql("SELECT pg_try_advisory_lock(1)")) === true) working.add(host.name);
    await host.sleep(300);
    working.delete(host.name);
  };
  const properties: Scene["properties"] = (w) => {
    working.clear();
    w.always("one worker", () => working.size <= 1);
  };
  const { schedule } = await search(
    { hosts: { a: work, b: work }, properties },
    { faults: { disconnect: 1 } },
  );
  expect(schedule?.deviations).toEqual(["an idle connection of a to postgres breaks"]);
});

it("a crash of the server empties its unlogged tables", async () => {
  const schema = `${ROWS}; CREATE UNLOGGED TABLE cache AS SELECT 1`;
  const count = "SELECT (SELECT count(*) FROM t) || ' ' || (SELECT count(*) FROM cache)";
  const hosts = { a: () => {}, b: async ({ sql, see }: Script) => see(await sql(count)) };
  const options = { replay: "1; after postgres #1=crash 50", faults: { crash: 1 } };
  expect(await seenIn({ schema, hosts }, options)).toEqual(["b 106 2 0"]);
});

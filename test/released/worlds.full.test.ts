/** Worlds and replay tokens of earlier versions keep their results. */
import { describe, expect, it } from "vitest";
import { simulate, world } from "../../checks/sim.ts";
import { saying, type Scene, search, seenIn } from "../sim/postgres/clients.ts";

const DELAY = "1; net a>postgres #1=5";
const COUNT_TIMES = "SELECT count(DISTINCT clock_timestamp()) FROM generate_series(1, 3)";

describe("as in earlier versions", () => {
  it.for([DELAY, `v2; ${DELAY}`])("PostgreSQL gives the same values for %s", async (replay) => {
    const schema = `CREATE EXTENSION "uuid-ossp";
      CREATE TABLE t AS SELECT clock_timestamp() at, uuid_generate_v1() FROM generate_series(1, 3)`;
    const a = saying(
      COUNT_TIMES,
      "SELECT timeofday() = timeofday()",
      "SELECT count(DISTINCT at) FROM t",
      "SELECT lower('É')",
      `SELECT setseed(0); CREATE TEMP TABLE first AS SELECT random();
        SELECT setseed(0), uuid_generate_v1() IS NULL; SELECT random() = random FROM first`,
    );
    const seen = await seenIn({ schema, hosts: { a } }, { replay });
    expect(seen.map((line) => line.split(" ")[2])).toEqual(["1", "true", "1", "É", "true"]);
  });

  it("a token replays the mishandling of a connect timeout", async () => {
    const subject = world((w) => {
      let hasGivenUp = false;
      w.host("api", async (host) => {
        const http = await host.import<typeof import("node:http")>("node:http");
        http.createServer((_, response) => response.end()).listen(80);
        setTimeout(() => {}, 10_000);
      });
      w.host("ann", { start: 100 }, () => fetch("http://api").catch(() => (hasGivenUp = true)));
      w.always("patient", () => !hasGivenUp);
    });
    for (const replay of ["1; net ann>api #1=race", "v4; 1; net ann>api #1=race"])
      expect((await simulate(subject, { replay })).verdict).toBe("violated");
  });
});

it("a violation that needs an advancing clock replays from version 3 on", async () => {
  const scene: Scene = {
    hosts: { a: saying(COUNT_TIMES) },
    properties: (w, _, seen) => w.always("early", () => !/^a \d\d+ 3$/.test(seen.join())),
  };
  const { token } = (await search(scene, { deviations: 1 })).schedule!;
  const verdictIn = async (version: string) =>
    (await search(scene, { replay: token.replace("v6", version) })).verdict;

  expect(token).toMatch(/^v6; /);
  expect(await verdictIn("v2")).toBe("nothing-found");
  expect(await verdictIn("v3")).toBe("violated");
  expect(await verdictIn("v4")).toBe("violated");
});

it.for(["E", "É"])("the locale C is named only if %s is beyond ASCII", async (letter) => {
  const scene: Scene = { hosts: { a: ({ sql }) => sql("SELECT lower($1)", [letter]) } };
  const { assumptions } = await search(scene, { replay: "1" });
  expect(assumptions.join().includes("the locale C")).toBe(letter === "É");
});

it("in version 4, an ignored connect timeout does not hide an invariant that its step violates", async () => {
  const subject = world((w) => {
    let isLost = false;
    w.host("api", async (host) => {
      const http = await host.import<typeof import("node:http")>("node:http");
      http.createServer((_, response) => response.end()).listen(80);
      setTimeout(() => {}, 10_000);
    });
    w.host("ann", { start: 100 }, () =>
      fetch("http://api").catch((error: unknown) => {
        isLost = true;
        throw error;
      }),
    );
    w.always("kept", () => !isLost);
  });
  const { verdict, property } = await simulate(subject, { replay: "v4; 1; net ann>api #1=race" });
  expect([verdict, property]).toEqual(["violated", "kept"]);
});

import { describe, expect, it } from "vitest";
import { simulate, type WorldFaults } from "../../../../checks/sim.ts";
import { runs } from "../../../support/tiers.ts";
import { repliesTo, saying, type Scene, type Script, search, seenIn } from "./worlds.ts";

const RUNS = runs({ usual: 300, nightly: 3_000 });

describe("the search", () => {
  const counting = (increment: (script: Script) => Promise<unknown>, runs: number) => {
    const one = async (script: Script) => script.see(String(await increment(script)));
    const properties: Scene["properties"] = (w, cache, seen) =>
      w.always("counts both", () => seen.length < 2 || cache.query("GET", "n") === "2");
    return search({ hosts: { a: one, b: one }, properties }, { runs });
  };
  const next = async ({ ask }: Script) => 1 + Math.max(0, Number((await ask("GET n")).slice(1)));

  it("finds a lost update, and shows its commands and replies", async () => {
    const { counterexample, subject, schedule } = await counting(
      async (script) => script.ask(`SET n ${await next(script)}`),
      1_000,
    );
    expect(counterexample!.steps.map(({ text }) => text)).toEqual(
      expect.arrayContaining([
        "a → redis: #1 GET n",
        "redis → b: #2 nil",
        "b → redis: #2 SET n 1",
        "redis → a: #1 OK",
      ]),
    );
    expect((await simulate(subject, { replay: schedule!.token })).property).toBe("counts both");
  });

  it("finds none with WATCH", async () => {
    const { verdict } = await counting(async (script) => {
      do {
        await script.ask("WATCH n");
        for (const command of [`MULTI`, `SET n ${await next(script)}`]) await script.ask(command);
      } while ((await script.ask("EXEC")) === "*-1");
    }, RUNS);
    expect(verdict).toBe("holds-within-bounds");
  });

  const interleaving = async (commands: string) => {
    const hosts = { a: ({ ask }: Script) => ask(commands), b: saying("GET n") };
    const properties: Scene["properties"] = (w, _, seen) =>
      w.always("is hidden", () => !seen.includes("$1"));
    return (await search({ hosts, properties }, { deviations: 2, runs: 150 })).verdict;
  };

  it("puts another client's command into a pipeline", async () => {
    expect(await interleaving("INCR n\r\nDECR n")).toBe("violated");
  });

  it("puts none into a transaction", async () => {
    expect(await interleaving("MULTI\r\nINCR n\r\nDECR n\r\nEXEC")).toBe("holds-within-bounds");
  });

  it("lets a lock expire under its holder, from a lifetime that only a script knows", async () => {
    const lock = `EVAL "return redis.call('set', 'lock', 1, 'nx', 'px', 7000)" 0`;
    const properties: Scene["properties"] = (w, _, seen) =>
      w.always("still holds it", () => !seen.includes(":0"));
    const hosts = { a: saying(`${lock}; DEL lock`) };
    const { property, times } = await search({ hosts, properties }, { runs: 200 });
    expect([property, times.at(-1)! > 7_000]).toEqual(["still holds it", true]);
  });
});

describe("a fault", () => {
  const SCRIPT = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";

  it.for([
    [false, "$-1"],
    [true, "$v"],
  ] as const)("loses scripts, and with persistent: %s leaves %s", async ([persistent, value]) => {
    const a = async (script: Script) =>
      saying(`SETEX k 5 v; SCRIPT LOAD "return 1"; BLPOP l 0`)(script).catch(() => {});
    const b = saying(`1000; GET k; SCRIPT EXISTS ${SCRIPT}; RPUSH l x; LLEN l; 5000; GET k`);
    const { seen } = await seenIn(
      { persistent, hosts: { a, b } },
      { replay: "1; after redis #5=crash 50", faults: { crash: 1 } },
    );
    expect(seen).toContain(`$${SCRIPT}`);
    expect(seen.slice(-5)).toEqual([value, "[:0]", ":1", ":1", "$-1"]);
  });

  it("delays a reply, but not the command", async () => {
    const faults: WorldFaults = { slowStatement: 1 };
    const { seen, times } = await seenIn(
      { hosts: { a: saying("INCR n"), b: saying("INCR n") } },
      { replay: "v2; 1; statement redis #1=slowStatement 3000", faults },
    );
    expect([seen, times]).toEqual([
      [":2", ":1"],
      [204, 3_104],
    ]);
  });
});

describe("every run", () => {
  it("starts with no keys, scripts, changed settings or state of a connection", async () => {
    const runs = new Set<string>();
    const a = async ({ ask }: Script) => {
      const seen = [];
      for (const command of [
        "INCR n",
        "SCRIPT EXISTS e0e1f9fabfc9d4800c877a703b823ac0578ff8db",
        "CONFIG GET maxmemory-policy",
        "CLIENT ID",
        "CLIENT GETNAME",
        "CLIENT SETNAME me",
        'EVAL "return 1" 0',
        "CONFIG SET maxmemory-policy allkeys-lru",
        "AUTH anybody anything",
        "SUBSCRIBE news",
      ])
        seen.push(await ask(command));
      runs.add(seen.join());
    };
    await search({ hosts: { a } }, { runs: 3 });
    expect([...runs]).toEqual([
      ":1,*1,:0,*2,$maxmemory-policy,$noeviction,:1,$-1,+OK,:1,+OK,+OK,*3,$subscribe,$news,:1",
    ]);
  });

  const MEMBERS = Array.from({ length: 50 }, (_, at) => `m${at}`);
  const FEW = MEMBERS.slice(0, 12);
  /** A long value makes the server's default encoding a hash table. */
  const LONG = "x".repeat(100);
  const UNORDERED = `
    SADD s ${FEW.join(" ")}; MSET ${FEW.join(" ")}; HSET h ${FEW.join(" 1 ")} ${LONG}
    ZADD z 1 ${FEW.join(" 1 ")} 1 ${LONG}; ZRANDMEMBER z 3; ZSCAN z 0
    SMEMBERS s; SUNION s; KEYS *; HGETALL h; SCAN 0; SSCAN s 0; HSCAN h 0; SORT s BY nosort
    SPOP s 3; SRANDMEMBER s -3; RANDOMKEY; HRANDFIELD h 3; CONFIG GET maxm*; CLIENT LIST; HELLO
    EVAL "return {math.random(1e9), redis.call('spop', 's'), redis.call('keys', 'm1*')}" 0; INFO
    PSUBSCRIBE * a* ?; <; <; SUBSCRIBE ${MEMBERS.slice(0, 9).join(" ")}; ${"<; ".repeat(8)} UNSUBSCRIBE; ${"<; ".repeat(8)} <; <; <`;

  it("is the same on two servers, whose hash tables differ, and follows its seed", async () => {
    const hosts = { a: saying(UNORDERED), b: saying("500; PUBLISH a 1") };
    // Searches that overlap have a server each.
    const [one, same, other] = await Promise.all(
      ["1", "1", "2"].map(async (replay) => (await seenIn({ hosts }, { replay })).seen),
    );
    expect(one!.filter((reply) => reply.startsWith("[$pmessage"))).toHaveLength(3);
    expect(same).toEqual(one);
    expect(one!.filter((reply, at) => reply !== other![at]).length).toBeGreaterThan(4);
  });

  it("has an order of keys that follows its seed", async () => {
    const hosts = { a: saying(`MSET ${FEW.join(" ")}; KEYS *`) };
    const keysIn = async (replay: string) => (await seenIn({ hosts }, { replay })).seen;
    expect(await keysIn("v6; 1")).not.toEqual(await keysIn("v6; 2"));
    expect(await keysIn("v5; 1")).toEqual(await keysIn("v5; 2"));
  });

  it("scans each key once, also if those that it has seen are deleted", async () => {
    const found: string[] = [];
    const sizes: number[] = [];
    const a = async ({ ask }: Script) => {
      found.length = 0;
      await ask(`MSET ${MEMBERS.join(" 1 ")} 1`);
      let cursor = "0";
      do {
        const [, next, page] = (await ask(`SCAN ${cursor}`)) as [string, string, string[]];
        const keys = page.slice(1).map((key) => key.slice(1));
        expect(await ask(["DEL", ...keys])).toBe(`:${keys.length}`);
        sizes.push(keys.length);
        found.push(...keys);
        cursor = next.slice(1);
      } while (cursor !== "0");
    };
    await seenIn({ hosts: { a } }, { replay: "v6; 1" });
    expect(Math.max(...sizes)).toBeGreaterThan(10);
    expect(found.toSorted()).toEqual(MEMBERS.toSorted());
  });

  it("filters a scan after it has taken a page, which may then be empty", async () => {
    const seen = await repliesTo(`MSET ${MEMBERS.join(" 1 ")} 1; SCAN 0 MATCH none`);
    expect(seen[1]).toMatch(/^\[\$[1-9]\d* \[\]\]$/);
  });

  it("pops each member once", async () => {
    const seen = await repliesTo("SADD s a b c; SPOP s; SPOP s 5; EXISTS s");
    expect(
      seen
        .slice(1)
        .join()
        .match(/[a-c0]/g)!
        .toSorted(),
    ).toEqual(["0", "a", "b", "c"]);
  });
});

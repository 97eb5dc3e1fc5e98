import { join } from "node:path";
import { expect, test } from "vitest";
import { type Host, simulate, world, type WorldBuilder } from "../../../checks/sim.ts";
import { faultFreeReport, inHost } from "../../support/worlds.ts";
import { entryOf, evaluated, project, resultOf } from "./project.ts";

const play = async (setup: (w: WorldBuilder) => void): Promise<void> => {
  const { problem, reason } = await simulate(world(setup), { replay: "1" });
  expect([problem, reason]).toEqual([null, null]);
};

test("each life evaluates a module once, and has a pid of its own", async () => {
  const entry = entryOf({ "count.mjs": "let n = 0; export const next = () => ++n;" });
  const [counts, pids] = [new Set<number>(), new Map<string, number>()];
  const main = async (host: Host): Promise<void> => {
    (await host.import(entry)).next();
    counts.add((await host.import(entry)).next());
    pids.set(`${host.name} ${host.life}`, (await host.import("process")).pid);
    await host.sleep(10);
  };
  const hosts = world((w) => ["a", "b"].forEach((name) => w.host(name, main)));
  await simulate(hosts, { faults: { crash: 1 }, runs: 30 });
  expect([...counts]).toEqual([2]);
  expect([pids.size, new Set(pids.values()).size]).toEqual([4, 4]);
});

test("an undeclared variable of sloppy code is named, and does not outlive a run", async () => {
  const entry = entryOf({
    "lock.cjs": `if (typeof isLocked !== "undefined") throw 1; isLocked = true;`,
  });
  const report = await simulate(
    world((w) => w.host("a", (host) => host.import(entry))),
    { runs: 3 },
  );
  expect(report).toMatchObject({
    property: null,
    problem: null,
    assumptions: [expect.stringMatching(/^the variable isLocked keeps no state: .*lock.cjs/)],
  });
});

test("a global that a module writes is a bare identifier in its life only", async () => {
  const folder = project({
    "write.cjs": `global.answer = 42; globalThis.atob = () => "own";
      Object.defineProperty(globalThis, "defined", { get: () => 1 });
      globalThis[Symbol.for("mark")] = 2;`,
    "read.cjs": `module.exports = [typeof answer, "answer" in global, atob("eA=="), typeof defined,
      globalThis[Symbol.for("mark")]];`,
  });
  const seen: Record<string, unknown> = {};
  const before = Object.getOwnPropertyNames(globalThis).toSorted();
  await play((w) => {
    w.host("a", async (host) => {
      await host.import(join(folder, "write.cjs"));
      seen["a"] = (await host.import(join(folder, "read.cjs"))).default;
    });
    w.host("b", { start: 5 }, async (host) => {
      seen["b"] = (await host.import(join(folder, "read.cjs"))).default;
    });
  });
  expect(seen["a"]).toEqual(["number", true, "own", "number", 2]);
  expect(seen["b"]).toEqual(["undefined", false, "x", "undefined", undefined]);
  expect(Object.getOwnPropertyNames(globalThis).toSorted()).toEqual(before);
  expect(atob("eA==")).toBe("x");
});

test("global symbols, and globals that Node 26 lacks, are hidden", async () => {
  const symbol = Symbol.for("a real agent");
  Object.defineProperty(globalThis, symbol, { value: 1, configurable: true });
  Object.defineProperty(globalThis, "laterApi", { get: () => 1, configurable: true });
  try {
    const seen = await evaluated(`[globalThis[Symbol.for("a real agent")], typeof laterApi,
      "laterApi" in globalThis, typeof sessionStorage, typeof localStorage,
      global === globalThis.global, globalThis.URL === URL, global.process === process]`);
    expect(seen).toEqual([
      undefined,
      "undefined",
      false,
      "undefined",
      "undefined",
      true,
      true,
      true,
    ]);
    expect(Reflect.get(globalThis, "laterApi")).toBe(1);
  } finally {
    for (const key of [symbol, "laterApi"]) Reflect.deleteProperty(globalThis, key);
  }
});

test("a host's own function and its modules share the process of the life", async () => {
  const entry = entryOf({ "main.cjs": `process.env.ADDED = "2"; module.exports = process;` });
  let seen: unknown;
  await play((w) =>
    w.host("a", { env: { GIVEN: "1" } }, async (host) => {
      const isShared = (await host.import(entry)).default === process;
      seen = [isShared, process.env, (await host.import("path")).resolve("x")];
    }),
  );
  expect(seen).toEqual([true, { GIVEN: "1", ADDED: "2" }, "/x"]);
  expect(process.env["ADDED"]).toBeUndefined();
});

test("the clocks of process and os follow virtual time", async () => {
  const result = await resultOf({
    "main.mjs": `import { hrtime, uptime } from "node:process"; import os from "node:os";
      const [start, big, up] = [hrtime(), hrtime.bigint(), uptime()];
      await new Promise((done) => setTimeout(done, 1500));
      export default [hrtime(start), hrtime.bigint() - big, uptime() - up, os.hostname()];`,
  });
  expect(result).toEqual([[1, 500_000_000], 1_500_000_000n, 1.5, "a"]);
});

test("process.exit calls its listeners and ends the life", async () => {
  const seen: unknown[] = [];
  const { problem, reason } = await faultFreeReport((host) => {
    host.onCrash(() => seen.push("ended"));
    process.on("exit", (code) => seen.push(code));
    setTimeout(() => seen.push("timer"), 1);
    process.exit(3);
  });
  expect([problem, reason]).toEqual([null, expect.stringMatching(/^a exits with code 3/)]);
  expect(seen.slice(0, 2)).toEqual([3, "ended"]);
  expect(seen).not.toContain("timer");
});

test("listeners of process handle uncaught errors and warnings", async () => {
  const seen = await inHost(async (host) => {
    const events: string[] = [];
    process.on("uncaughtException", ({ message }, origin) => events.push(`${origin} ${message}`));
    process.on("warning", ({ name, message }) => events.push(`${name} ${message}`));
    process.emitWarning("old", "DeprecationWarning");
    setTimeout(() => {
      throw new Error("thrown");
    }, 1);
    setTimeout(() => void Promise.reject(new Error("first")), 2);
    await host.sleep(3);
    process.on("unhandledRejection", (error) => events.push(String(error)));
    void Promise.reject(new Error("second"));
    await host.sleep(1);
    return events;
  });
  expect(seen).toEqual([
    "DeprecationWarning old",
    "uncaughtException thrown",
    "unhandledRejection first",
    "Error: second",
  ]);
});

test("signal 0 finds the live processes that share a disk", async () => {
  const pids: Record<string, number> = {};
  let seen: unknown;
  const probe = (name: string): unknown => {
    try {
      return process.kill(pids[name]!, 0);
    } catch (error) {
      return (error as NodeJS.ErrnoException).code;
    }
  };
  await play((w) => {
    const disk = w.disk();
    const register = ({ name }: Host): void => void (pids[name] = process.pid);
    w.host("near", { disk }, register);
    w.host("far", register);
    w.host("dead", { disk }, (host) => (register(host), process.exit()));
    w.host("asks", { disk, start: 5 }, () => (seen = ["near", "far", "dead"].map(probe)));
  });
  expect(seen).toEqual([true, "ESRCH", "ESRCH"]);
});

test("a package reads its own real files, once the life has loaded it", async () => {
  const folder = project({
    "node_modules/lock/lib/index.js": `const { readFileSync } = require("fs");
      module.exports = readFileSync(require("path").join(__dirname, "../lock.lua"), "utf8");`,
    "node_modules/lock/lib/package.json": "{}",
    "node_modules/lock/lock.lua": "return 1",
  });
  const seen = await inHost(async (host) => {
    const { existsSync } = await host.import("fs");
    const before = existsSync(join(folder, "node_modules/lock/lock.lua"));
    const { default: script } = await host.import(join(folder, "node_modules/lock/lib/index.js"));
    return [before, script, existsSync(join(folder, "package.json"))];
  });
  expect(seen).toEqual([false, "return 1", false]);
});

test("what a host writes to its output is noted in the trace", async () => {
  const report = await faultFreeReport(() => {
    process.stdout.write(`${6 * 7} is the answer\n`);
    throw new Error("show the trace");
  });
  expect(JSON.stringify(report)).toContain(`"42 is the answer"`);
});

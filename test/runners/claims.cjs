// What must be true in every test runner. A runner loads this file in its own way and realm, and
// passes the package in. Each claim is an async function that throws if it is false.
const assert = require("node:assert/strict");
const { existsSync } = require("node:fs");
const importedProcess = require("node:process");

const EARLY = {
  Math,
  Date,
  setTimeout,
  format: new Intl.DateTimeFormat("en", { year: "2-digit", fractionalSecondDigits: 3 }),
};

/** Every source of time and randomness, however a test may reach it. */
const readings = () => [
  [Date.now(), new Date().getTime(), Date(), EARLY.Date.now(), EARLY.format.format()],
  [performance.now(), performance.timeOrigin, process.uptime(), process.hrtime()],
  [importedProcess.uptime(), importedProcess.hrtime(), String(importedProcess.hrtime.bigint())],
  [Math.random(), EARLY.Math.random(), crypto.randomUUID(), globalThis.Math.random()],
];

/** What a search replaces. */
const globals = () => [
  [setTimeout, setImmediate, clearTimeout, fetch, MessageChannel, process, console, WeakRef],
  [Date, Date.now, Math.random, Atomics.wait, importedProcess.hrtime, Error[Symbol.hasInstance]],
];

/**
 * @typedef {import("../../checks/sim.ts").Host} Host
 * @typedef {import("../../checks/sim.ts").HostMain} HostMain
 * @typedef {import("../../checks/sim.ts").WorldOptions} WorldOptions
 * @typedef {import("../../checks/sim.ts").WorldReport} WorldReport
 */

/**
 * @param {typeof import("../../checks/index.ts")} library
 * @param {typeof import("../../checks/sim.ts")} simulator
 */
module.exports = (
  { assertHolds, assertViolates, simulate, UsageError },
  { logRaft, redis, world },
) => {
  /** @type {(main: HostMain, options?: WorldOptions) => Promise<WorldReport>} */
  const search = (main, options) =>
    simulate(
      world((w) => w.host("a", main)),
      { runs: 3, ...options },
    );
  /** @param {HostMain} main */
  const problemOf = async (main) => Object.values((await search(main)).problem ?? {}).join(" ");
  /**
   * Fails unless a host gets to its end without an error.
   * @type {(main: (host: Host) => Promise<void>, ...others: HostMain[]) => Promise<void>}
   */
  const completes = (main, ...others) =>
    assertHolds(
      world((w) => {
        let isDone = false;
        for (const other of others) w.host(other.name, other);
        w.host("a", { start: 50 }, (host) => main(host).then(() => (isDone = true)));
        w.eventually("done", () => isDone);
      }),
      { runs: 3 },
    );

  const racing = world((w) => {
    const row = { count: 0 };
    const db = { read: async () => ({ ...row }), write: async (count = 0) => (row.count = count) };
    let done = 0;
    for (const [name, start] of Object.entries({ a: 0, b: 20 }))
      w.host(name, { start }, async (host) => {
        const remote = host.remote("db", db);
        await remote.write((await remote.read()).count + 1);
        done++;
      });
    w.always("no lost update", () => row.count >= done);
  });

  return {
    async "a race is found, shown and replayed"() {
      await assertViolates(racing, "no lost update");
      const { message } = await assertHolds(racing).catch((error) => error);
      assert.match(message, /db\.read returns \{ count: 0 \} +\S*claims\.cjs:\d+/);
      assert.match(message, /row +\{count: 1\}/);
      assert.doesNotMatch(message, /warning/);
      const [, replay = ""] = /assertHolds\(world, \{ replay: "(.*)" \}\)$/.exec(message) ?? [];
      await assertViolates(racing, { replay });
    },

    async "clocks and randomness repeat"() {
      const seen = new Set();
      const main = () => void seen.add(JSON.stringify(readings()));
      await search(main, { runs: 1 });
      await new Promise((resolve) => setTimeout(resolve, 5));
      await search(main, { runs: 1 });
      assert.equal(seen.size, 1, [...seen].join("\n"));
    },

    "timers and channels take virtual time": () =>
      completes(async (host) => {
        const start = Date.now();
        await new Promise((resolve) => setTimeout(resolve, 9000));
        await new Promise((resolve) => setImmediate(resolve));
        const { port1, port2 } = new MessageChannel();
        await new Promise((resolve) => port1.once("message", resolve) && port2.postMessage(1, []));
        await new Promise((resolve) => AbortSignal.timeout(9).addEventListener("abort", resolve));
        await Reflect.get(globalThis, "WebAssembly").compile(Buffer.from("\0asm\x01\0\0\0"));
        assert.ok((await host.import("./service.cjs")).now() >= start + 9009);
      }),

    "fetch and Redis are simulated": () =>
      completes(
        async (host) => {
          assert.equal(await (await fetch("http://web/")).text(), "hello");
          const socket = (await host.import("node:net")).connect(6379, "redis");
          socket.write("*1\r\n$4\r\nPING\r\n");
          assert.match(String(await new Promise((resolve) => socket.on("data", resolve))), /PONG/);
        },
        async function web(host) {
          /** @type {typeof import("node:http")} */
          const http = await host.import("node:http");
          const { createServer } = http;
          createServer((_, response) => response.end("hello")).listen(80);
        },
        redis,
      ),

    "instanceof works between a test and its modules": () =>
      completes(async (host) => {
        const { fail, kindsOf } = await host.import("./service.cjs");
        const kinds = kindsOf(new TypeError("x"), new Map(), (async () => {})(), []);
        assert.equal(kinds.join(), "Error,Map,Promise,Array");
        const error = await fail().catch((/** @type {unknown} */ thrown) => thrown);
        assert.ok(error instanceof RangeError && !(error instanceof TypeError));
        assert.ok(!(error instanceof class extends Error {}));
        const db = host.remote("db", { rows: async () => new Map([[1, new Set([2])]]) });
        assert.ok((await db.rows()).get(1)?.has(2));
      }),

    async "uncaught errors belong to their host"() {
      const mains = [
        () => void setTimeout(() => assert.fail("oops")),
        () => void Promise.reject(new Error("oops")),
        () => queueMicrotask(() => assert.fail("oops")),
        () => process.nextTick(() => assert.fail("oops")),
      ];
      for (const main of mains) {
        const { property, reason } = await search(main);
        assert.match(`${property}: ${reason}`, /^no uncaught error: .*oops/);
      }
    },

    async "what would escape is refused"() {
      assert.match(await problemOf(() => EARLY.setTimeout(() => {})), /real timer.*claims\.cjs:/);
      assert.match(await problemOf(() => existsSync("a")), /real file.*claims\.cjs:/);
      assert.match(await problemOf(() => importedProcess.chdir(".")), /real process\.chdir/);
      assert.match(
        await problemOf(() => Object.assign(globalThis, { setTimeout: () => {} })),
        /fake timers/,
      );
      const outside = new Promise(() => {});
      assert.match(await problemOf(async () => void (await outside)), /from outside the world/);
      assert.match(
        // oxlint-disable-next-line no-misused-promises
        (await simulate(world(async () => {}))).problem?.message ?? "",
        /must not be async/,
      );
      await assert.rejects(
        search(() => {}, { runs: -1 }),
        UsageError,
      );
    },

    async "logRaft finds its host"() {
      const { reason, problem } = await search(() => logRaft({ members: ["a"] }, () => null));
      assert.deepEqual([reason, problem], [null, null]);
    },

    async "a search restores the globals"() {
      const before = globals();
      await Promise.all([search(() => console.log("printed in a host")), search(readings)]);
      assert.deepEqual(globals(), before);
    },
  };
};

import assert from "node:assert";
import { AsyncResource } from "node:async_hooks";
// oxlint-disable-next-line no-restricted-imports
import { execFile, execFileSync, spawn } from "node:child_process";
import crypto from "node:crypto";
import dgram from "node:dgram";
import dns from "node:dns";
import { once } from "node:events";
import fs, { writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import http from "node:http";
import { createRequire } from "node:module";
import net from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import realProcess from "node:process";
import sqlite from "node:sqlite";
import { setTimeout as delay } from "node:timers/promises";
import tls from "node:tls";
import { promisify } from "node:util";
import { Worker } from "node:worker_threads";
import { afterAll, describe, expect, it } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import { faultFreeReport, inHost } from "../../support/worlds.ts";

const LOOPBACK = "127.0.0.1";
const folder = fs.mkdtempSync(join(tmpdir(), "escapes-"));
const [file, path] = [join(folder, "file"), join(folder, "socket")];

/** All that the listeners have received. */
const seen: string[] = [];
const accept = (socket: net.Socket): void => {
  seen.push("a connection");
  socket.on("data", (data) => seen.push(String(data)));
};
const tcp = net.createServer(accept).listen(0, LOOPBACK);
const unix = net.createServer(accept).listen(path);
const udp = dgram.createSocket("udp4", () => seen.push("a datagram")).bind(0, LOOPBACK);
await Promise.all([tcp, unix, udp].map((listener) => once(listener, "listening")));
const { port } = tcp.address() as net.AddressInfo;
const open = net.connect(port, LOOPBACK);
await once(tcp, "connection");
seen.length = 0;

const resolver = new dns.promises.Resolver({ timeout: 1, tries: 1 });
resolver.setServers([`${LOOPBACK}:${udp.address().port}`]);

const stored = join(folder, "database");
const database = new sqlite.DatabaseSync(stored);

afterAll(() => {
  database.close();
  open.destroy();
  for (const listener of [tcp, unix, udp]) listener.close();
  fs.rmSync(folder, { recursive: true });
});

/** Functions as a module keeps them when it is loaded before a search. */
const early = {
  ...fs,
  ...dns.promises,
  connect: net.connect,
  fetch,
  pbkdf2: promisify(crypto.pbkdf2),
  setImmediate,
  sleep: promisify(setTimeout),
  Worker,
};
const require = createRequire(import.meta.url);
const WRITE = `require("fs").writeFileSync(${JSON.stringify(file)}, "")`;

describe("a host is refused before it can use", () => {
  it.each<[string, string, () => unknown]>([
    ["TCP", "a real socket", () => early.connect(port, LOOPBACK)],
    ["a Unix socket", "a real socket", () => net.connect(path)],
    ["TLS", "a real socket", () => tls.connect(port, LOOPBACK)],
    ["HTTP", "a real socket", () => http.get({ host: LOOPBACK, port, agent: false })],
    ["an open socket", "opened outside", () => open.write("data")],
    ["a server", "a real server", () => http.createServer().listen(file)],
    [
      "a bound socket",
      "a real socket",
      () => new (Reflect.get(net, "BoundSocket"))({ host: LOOPBACK, port: 0 }),
    ],
    ["a new UDP socket", "UDP", () => dgram.createSocket("udp4")],
    ["an open UDP socket", "UDP", () => udp.send("data", udp.address().port, LOOPBACK)],
    ["getaddrinfo", "DNS query", () => dns.lookup("localhost", () => {})],
    ["getaddrinfo by promise", "DNS query", () => early.lookup("localhost")],
    ["a resolver", "DNS query", () => resolver.resolve4("name.test")],
    ["spawn", "a child process", () => spawn(realProcess.execPath, ["-e", WRITE])],
    ["execFile", "a child process", () => execFile("touch", [file])],
    ["execFileSync", "a child process", () => execFileSync("touch", [file])],
    ["a worker", "a worker thread", () => new early.Worker(WRITE, { eval: true })],
    ["the real process", "process.chdir", () => realProcess.chdir(".")],
    ["another program in its place", "process.execve", () => realProcess.execve!(file)],
    ["writeFileSync", `the real file ${file}`, () => writeFileSync(file, "")],
    ["existsSync", "real file", () => early.existsSync(file)],
    ["a file by callback", "real file", () => early.mkdir(file, () => {})],
    ["a file by promise", "real file", () => writeFile(file, "")],
    ["a file that is written in one job", "real file", () => early.writeFile(file, "", () => {})],
    ["a file that is read in one job", "real file", () => fs.promises.readFile(stored)],
    ["a new SQLite file", "a real SQLite file", () => new sqlite.DatabaseSync(file)],
    ["an open SQLite file", "a real SQLite file", () => database.exec("CREATE TABLE t (a)")],
    ["node:ffi by require", 'require("node:ffi")', () => require("node:ffi")],
    ["node:ffi by the real process", "node:ffi", () => realProcess.getBuiltinModule("node:ffi")],
    ["a file stream", "real file", () => early.createWriteStream(file)],
    ["a directory", "real file", () => fs.opendirSync(folder)],
    ["a watcher", "real file", () => early.watch(folder)],
    ["a file in an assertion", "real file", () => assert.throws(() => fs.mkdirSync(file))],
    ["require", 'require("vitest/package.json")', () => require("vitest/package.json")],
    ["import of a built-in", "import() in", () => import("node:path")],
    ["import of a loaded file", "import() in", () => import("../../support/worlds.ts")],
    ["a real timer", "a real timer", () => early.sleep(1)],
    [
      "a real immediate",
      "a real immediate",
      () => early.setImmediate(() => writeFileSync(file, "")),
    ],
    ["the thread pool", "node:crypto", () => early.pbkdf2("password", "salt", 1, 8, "sha1")],
  ])("%s, even if it catches the error", async (_, message, use) => {
    const { verdict, problem } = await faultFreeReport(async () => {
      try {
        await use();
      } catch {}
    });
    expect({ verdict, problem }).toMatchObject({
      verdict: "invalid-model",
      problem: {
        message: expect.stringContaining(message),
        source: expect.stringMatching(/escapes.test.ts:\d+$/),
        host: "a",
      },
    });
  });

  it("the real fetch", async () => {
    const { problem } = await faultFreeReport(() => early.fetch(`http://${LOOPBACK}:${port}`));
    expect(problem?.message).toContain("would escape");
  });

  it("so the listeners and the folder have seen nothing", async () => {
    await delay(50);
    expect([seen, fs.readdirSync(folder)]).toEqual([[], ["database", "socket"]]);
    expect(fs.statSync(stored).size).toBe(0);
    open.write("from the test");
    await expect.poll(() => seen).toEqual(["from the test"]);
  });
});

it("refuses to open a library with a node:ffi that is loaded already", async () => {
  const ffi = require("node:ffi");
  for (const open of [() => ffi.dlopen(file), () => new ffi.DynamicLibrary(file)])
    expect((await faultFreeReport(open)).problem?.message).toContain("node:ffi is not simulated");
});

it("refuses a real timer that only a restarted host sets", async () => {
  const late = world((w) =>
    w.host("a", (host) => (host.life === 0 ? host.sleep(5) : void early.sleep(1))),
  );
  const { problem } = await simulate(late, { faults: { crash: 1 } });
  expect(problem?.message).toContain("a real timer");
});

it("lets other code use files and sockets while a search runs", async () => {
  const found: boolean[] = [];
  const ticking = world((w) => w.host("a", (host) => host.sleep(5)));
  const onRuns = () => found.push(fs.existsSync(path) && open.write(""));
  expect((await simulate(ticking, { runs: 20, onRuns })).problem).toBeNull();
  expect(new Set(found)).toEqual(new Set([true]));
});

describe("there is no alarm for", () => {
  const settled = Promise.resolve("value");
  it.each<[string, () => unknown]>([
    ["a stack trace", () => new Error("with source maps").stack],
    ["a failed expectation", () => assert.throws(() => expect(1).toBe(2))],
    ["a failed assertion", () => assert.throws(() => assert.ok(Date.now() < 0))],
    ["a library's AsyncResource", () => new AsyncResource("Pool").runInAsyncScope(() => 1)],
    ["synchronous crypto", () => crypto.pbkdf2Sync("password", "salt", 1, 8, "sha1")],
    ["SQLite in memory", () => new sqlite.DatabaseSync(":memory:").exec("CREATE TABLE t (a)")],
    ["a built-in that is loaded late", () => require("node:dns/promises").NODATA],
    ["a settled promise from outside", () => settled],
  ])("%s", async (_, main) =>
    expect(await inHost(async () => (await main(), "done"))).toBe("done"),
  );
});

describe("a pending promise from outside the world is a problem", () => {
  it("if it never settles, and only a restarted host awaits it", async () => {
    const never = new Promise(() => {});
    const waiting = world((w) =>
      w.host("a", async (host) => {
        await host.sleep(5);
        if (host.life > 0) await never;
      }),
    );
    expect((await simulate(waiting, { faults: { crash: 1 } })).problem).toMatchObject({
      message: expect.stringContaining("a awaits a promise from outside the world"),
      source: expect.stringContaining("escapes.test.ts"),
    });
  });

  it("if it settles during the search", async () => {
    let settle = (): void => {};
    const waiting = world((w) =>
      w.host("a", () => new Promise<void>((resolve) => (settle = resolve))),
    );
    const { problem } = await simulate(waiting, { runs: 20, onRuns: () => settle() });
    expect(problem?.message).toContain("a awaits something that the simulator does not control");
  });
});

it.each([
  ["a built-in", () => import("node:path")],
  ["a loaded file", () => import("../../support/worlds.ts")],
])("a search refuses import() of %s after thousands of promises", async (_, load) => {
  await load();
  const late = world((w) =>
    w.host("a", async () => {
      for (let count = 0; count < 2_000; count++) await Promise.resolve();
      await load();
    }),
  );
  expect((await simulate(late, { runs: 1 })).problem?.message).toContain("import() in");
});

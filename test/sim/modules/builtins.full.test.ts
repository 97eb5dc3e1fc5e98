import { builtinModules, createRequire } from "node:module";
import { expect, test } from "vitest";
import { faultFreeReport, inHost } from "../../support/worlds.ts";
import { entryOf, evaluated } from "./project.ts";

const require = createRequire(import.meta.url);
/** Without those that print a deprecation warning. */
const PUBLIC = builtinModules.filter((name) => !/^(?:_|crypto|punycode|sys)/.test(name));

test("every built-in of this Node can be imported, and all its exports read", async () => {
  const sizes = await inHost((host) =>
    Promise.all(PUBLIC.map(async (name) => Object.values(await host.import(name)).length)),
  );
  expect(Math.min(...sizes)).toBeGreaterThan(1);
});

test.for([
  "child_process",
  "cluster",
  "http2",
  "https",
  "module",
  "os",
  "tls",
  "v8",
  "worker_threads",
])("node:%s has all the exports of the real module", async (name) => {
  const keys = await inHost(async (host) => Object.keys((await host.import(name)).default));
  expect(keys).toEqual(expect.arrayContaining(Object.keys(require(name))));
});

test("what is not simulated can be extended, wrapped and inspected", async () => {
  const result = await evaluated(`[
    class Secure extends require("tls").TLSSocket {}.name,
    typeof require("util").promisify(require("child_process").exec),
    ({}) instanceof require("worker_threads").Worker,
    new (class extends require("https").Agent {})({ keepAlive: true }).options.keepAlive,
    typeof new (require("tls").TLSSocket)(new (require("stream").PassThrough)())._handle,
    require("http2").constants.HTTP2_HEADER_PATH,
    require("os").constants.signals.SIGKILL,
    require("worker_threads").isMainThread && require("cluster").isPrimary,
    process.getBuiltinModule("node:os") === require("os"),
  ]`);
  expect(result).toEqual(["Secure", "function", false, true, "object", ":path", 9, true, true]);
});

test("uname -a describes the simulated machine, as Stripe's SDK asks", async () => {
  const code = `new Promise((done) => require("child_process").exec("uname -a", (_, text) => done(text)))`;
  expect(await evaluated(code)).toMatch(/^Linux \S+ 6\.1\.0 .*\n$/);
});

test.for([
  [`require("child_process").execSync("true")`, "node:child_process.execSync"],
  [`require("child_process").exec("uname -a; ls", () => {})`, "node:child_process.exec"],
  [
    `new (class extends require("child_process").ChildProcess {})()`,
    "node:child_process.ChildProcess",
  ],
  [
    `require("tls").connect({ socket: new (require("stream").Duplex)() })`,
    "TLS over a stream that is no socket",
  ],
  [`require("dgram").createSocket("udp4").bind({ fd: 3 })`, "binding to a file descriptor"],
  [`new (require("worker_threads").Worker)("", { eval: true })`, "node:worker_threads.Worker"],
  [`require("vm").runInNewContext("Date.now()")`, "node:vm.runInNewContext"],
  [`new (require("node:sqlite").DatabaseSync)(":memory:")`, "node:sqlite.DatabaseSync"],
  [`new (require("node:sqlite").Database)(":memory:")`, "node:sqlite.Database"],
  [`process.getBuiltinModule("node:ffi").dlopen("none")`, "node:ffi.dlopen"],
  [`require("fs").globSync("*")`, "node:fs.globSync"],
  [`new (require("fs").Utf8Stream)({ dest: "log" })`, "node:fs.Utf8Stream"],
  [`require("dgram").createSocket("udp4").bindSync()`, "node:dgram.Socket.bindSync"],
  [`navigator.locks.request("name", () => {})`, "navigator.locks.request"],
  [`require("worker_threads").locks.query()`, "navigator.locks.query"],
  [`process.execve("/none")`, "process.execve"],
  [`process.chdir("/tmp")`, "process.chdir"],
] as const)("%s is refused, even if the host catches it", async ([code, name]) => {
  const entry = entryOf({ "main.cjs": `\ntry { ${code}; } catch {}` });
  const { problem } = await faultFreeReport((host) => host.import(entry));
  expect(problem?.message.split(": ")[0]).toBe(`${name} is not simulated`);
  expect(problem?.source).toMatch(/main\.cjs:2$/);
});

test("what a life assigns to a simulated built-in ends with it", async () => {
  const code = `[require("os").hostname(), (require("os").hostname = () => "other")()]`;
  expect([await evaluated(code), await evaluated(code)]).toEqual([
    ["a", "other"],
    ["a", "other"],
  ]);
});

/** What hosts see of the globals, modules and syntax that are recent in Node. */
import { createContext, runInContext } from "node:vm";
import { expect, test } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import { inHost } from "../../support/worlds.ts";
import { evaluated, resultOf } from "./project.ts";

test("a host appears to run Node 26", async () => {
  const code = `[process.version, process.versions.node, process.features.require_module]`;
  expect(await evaluated(code)).toEqual(["v26.0.0", "26.0.0", true]);
});

test.for([
  "AsyncDisposableStack",
  "DisposableStack",
  "Float16Array",
  "Iterator",
  "QuotaExceededError",
  "SuppressedError",
  "Temporal",
  "URLPattern",
])("a host has Node's own %s", async (name) => {
  const real: unknown = Reflect.get(globalThis, name);
  expect(real).toBeDefined();
  expect(await evaluated(`[${name}, globalThis.${name}]`)).toEqual([real, real]);
});

test.for(["Navigator", "Storage", "localStorage", "sessionStorage"])(
  "a host has no %s",
  async (name) => {
    const code = `[typeof ${name}, "${name}" in globalThis]`;
    expect(await evaluated(code)).toEqual(["undefined", false]);
  },
);

test("navigator describes the simulated machine, and only in hosts", async () => {
  const real = navigator;
  const code = `[navigator.userAgent, navigator.platform, navigator === globalThis.navigator,
    navigator.hardwareConcurrency === require("os").availableParallelism()]`;
  expect(await evaluated(code)).toEqual(["Node.js/26", "Linux x86_64", true, true]);
  expect(await inHost(() => navigator)).not.toBe(real);
  expect(navigator).toBe(real);
});

test("a host can bring its own WebSocket", async () => {
  const real = WebSocket;
  const own = await inHost(() => {
    Object.assign(globalThis, { WebSocket: Map });
    return new WebSocket([] as never);
  });
  expect([own, WebSocket]).toEqual([new Map(), real]);
});

test("process.getBuiltinModule gives simulated modules, also before any import", async () => {
  expect(await inHost(() => process.getBuiltinModule("node:os").hostname())).toBe("a");
});

test("hooks of module.registerHooks are accepted and never called", async () => {
  const code = `require("module").registerHooks({ resolve() { throw new Error("called"); } })
    && require("os").hostname()`;
  expect(await evaluated(code)).toBe("a");
});

test("a blob and a fetched response can be read by textStream", async () => {
  const code = `(require("http").createServer((_, out) => out.end("fetched")).listen(80), [
    await Array.fromAsync(new Blob(["blob"]).textStream()),
    await Array.fromAsync((await fetch("http://a")).textStream()),
  ])`;
  expect(await evaluated(code)).toEqual([["blob"], ["fetched"]]);
});

test("the disk has instants, and lacks what Node has removed", async () => {
  const main = `const fs = require("fs");
    fs.mkdirSync("/data/inner", { recursive: true });
    fs.utimesSync("/data", 1.5, 1.5);
    module.exports = [
      ...[false, true].map((bigint) => String(fs.statSync("/data", { bigint }).mtimeInstant)),
      "path" in fs.readdirSync("/data", { withFileTypes: true })[0],
    ];
    try {
      fs.rmdirSync("/data", { recursive: true });
    } catch (error) {
      module.exports.push(error.code);
    }`;
  const instant = "1970-01-01T00:00:01.5Z";
  expect(await resultOf({ "main.cjs": main })).toEqual([
    instant,
    instant,
    false,
    "ERR_INVALID_ARG_VALUE",
  ]);
});

test.for(["main.mjs", "main.ts"])(
  "%s keeps its exports despite a top-level using",
  async (name) => {
    const main = `export const log = [];
    using first = { [Symbol.dispose]: () => log.push("first") };
    await using second = { [Symbol.asyncDispose]: async () => log.push("second") };
    log.push("body");
    export default log;`;
    expect(await resultOf({ [name]: main })).toEqual(["body", "second", "first"]);
  },
);

test("a world from a vm context, as in Jest, sees neither the real clock nor real storage", async () => {
  const context = createContext({ navigator, sessionStorage, seen: [] });
  const definition = runInContext(
    `(w) => w.host("a", () => {
      seen.push([Temporal.Now.plainDateISO("UTC").year, navigator.userAgent, typeof sessionStorage]);
    })`,
    context,
  );
  await simulate(world(definition), { replay: "1" });
  expect(context["seen"][0]).toEqual([2024, "Node.js/26", "undefined"]);
});

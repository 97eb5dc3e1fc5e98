import { generateKeyPairSync } from "node:crypto";
import { symlinkSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import { currentIncarnation } from "../../../checks/sim/kernel/context.ts";
import { createAddonExports } from "../../../checks/sim/modules/addons.ts";
import { type Files, project } from "../modules/project.ts";
import { call, serving } from "./apps.ts";

const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const KEY = JSON.stringify(privateKey.export({ type: "pkcs8", format: "pem" }));

test.for([
  ["TLS", 'require("tls").TLSSocket.prototype.renegotiate()'],
  ["HTTP/2", 'require("http2").connect("http://app").setNextStreamID(3)'],
  ["a signature", `require("crypto").sign("sha256", Buffer.alloc(1), ${KEY})`],
  ["a device", 'require("fs").openSync("/dev/urandom")'],
  ["timerify", "performance.timerify(() => {})"],
] as const)("the refusal of %s prints the option that gets past it", async ([, code]) => {
  for (const name of ["tool", "./own.js"]) {
    const main = `require("${name}"); ${serving("1")}`;
    const folder = project({
      "main.cjs": main,
      "node_modules/tool/index.js": code,
      "own.js": code,
    });
    const replace = JSON.parse(String((await call(folder)).result).split("replace: ")[1]!);
    expect((await call(folder, () => ({ replace }))).result).toBe(1);
  }
});

describe.runIf(process.platform === "linux" && process.arch === "x64")("`addons`", () => {
  const using = (name: string, expression: string): string => {
    const folder = project({
      "main.cjs": `const addon = require("${name}"); ${serving(expression)}`,
    });
    symlinkSync(resolve("node_modules"), join(folder, "node_modules"));
    return folder;
  };

  test("lets an add-on compute, and names it in the verdict", async () => {
    const folder = using(
      "lightningcss",
      'String(addon.transform({ code: Buffer.from("a { top: 0px }"), minify: true }).code)',
    );
    expect((await call(folder)).result).toContain('addons: ["lightningcss"]');
    const { result, assumptions } = await call(folder, () => ({ addons: ["lightningcss"] }));
    expect(result).toBe("a{top:0}");
    expect(assumptions.join()).toContain("the native add-on of lightningcss only computes");
  });

  test("delivers an add-on's promise", async () => {
    const file = createRequire(import.meta.url).resolve("lightningcss-linux-x64-gnu");
    const filename = join(project({ "a.css": "a { top: 0px }" }), "a.css");
    const folder = using(
      file,
      `addon.bundleAsync(${JSON.stringify({ filename, minify: true })}).then(({ code }) => String(code))`,
    );
    expect((await call(folder, () => ({ addons: [file] }))).result).toBe("a{top:0}");
  });

  test.for([
    ["new addon.ParseResult()", "is a class"],
    ['addon.parseSync("a.js", "1")', "returns a native object"],
    ["addon.parseSync({ visit() {} })", "is given more than plain data"],
  ] as const)("refuses %s", async ([expression, message]) => {
    const name = "@oxc-parser/binding-linux-x64-gnu";
    expect((await call(using(name, expression), () => ({ addons: [name] }))).result).toContain(
      message,
    );
  });
});

test("a declared add-on is refused if equal calls give different results", async () => {
  const file = join(project({ "ids.cjs": "let id = 0; exports.next = () => id++" }), "ids.cjs");
  const subject = world((w) =>
    w.host("a", () => {
      const addon = { name: "ids", isDeclared: true };
      Reflect.get(createAddonExports(currentIncarnation()!, addon, { root: file, file }), "next")();
    }),
  );
  const { problem } = await simulate(subject, { runs: 1 });
  expect(problem?.message).toMatch(/^next of the add-on ids gives different results/);
});

describe("Prisma with a native engine", () => {
  const RUNTIME = "node_modules/@prisma/client/runtime";
  const ENGINE = { [`${RUNTIME}/query_engine_bg.postgresql.wasm`]: "\0asm\u0001\0\0\0" };
  const adapter = (members: string): Files => ({
    ...ENGINE,
    "node_modules/pg/index.js": "exports.Pool = function (pool) { this.pool = pool }",
    "node_modules/@prisma/adapter-pg/index.js": `exports.PrismaPg = class { constructor(from) { this.from = from } ${members} }`,
  });

  /** Starts a client whose runtime only records how it is configured. */
  const start = (clientVersion: string, files: Files, query = "") => {
    const inlineDatasources = { db: { url: { fromEnvVar: "DB" } } };
    const config = JSON.stringify({
      clientVersion,
      activeProvider: "postgresql",
      inlineDatasources,
    });
    const folder = project({
      "main.cjs": `const Client = require("@prisma/client/runtime/library.js").getPrismaClient(${config});
        ${serving("new Client().adapter.from")}`,
      "node_modules/@prisma/client/package.json": "{}",
      [`${RUNTIME}/library.js`]: `require("child_process").exec("uname", () => {});
        exports.getPrismaClient = ({ engineWasm }) => function ({ adapter }) {
          new WebAssembly.Instance(engineWasm.getQueryEngineWasmModule());
          this.adapter = adapter;
        }`,
      ...files,
    });
    return call(folder, () => ({ env: { DB: `postgres://db/a?connection_limit=3${query}` } }));
  };

  test("gets the WebAssembly engine and an adapter, which the verdict says", async () => {
    const pool = { connectionString: "postgres://db/a", max: 3 };
    expect((await start("5.22.0", adapter(""))).result).toEqual({ pool });
    const { result, assumptions } = await start("6.19.3", adapter("connect() {}"));
    expect(result).toEqual(pool);
    expect(assumptions.join()).toContain("its WebAssembly build");
  });

  test("keeps the session's settings from the URL", async () => {
    const query = "&schema=shop&options=-c%20lock_timeout%3D5";
    expect((await start("6.19.3", adapter("connect() {}"), query)).result).toMatchObject({
      options: '-c lock_timeout=5 -c search_path="shop"',
    });
  });

  test("is refused with the packages to install", async () => {
    expect((await start("4.16.2", {})).result).toContain("@prisma/client@5");
    for (const files of [ENGINE, adapter("connect() {}")])
      expect((await start("5.22.0", files)).result).toContain("@prisma/adapter-pg@5.22.0");
  });
});

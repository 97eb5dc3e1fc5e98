import type Http from "node:http";
import { describe, expect, test } from "vitest";
import { type Host, simulate, world } from "../../../checks/sim.ts";
import { fsOf } from "../disk/worlds.ts";
import { entryOf, type Files } from "./project.ts";

const NEW_YEAR = Date.UTC(2024, 0, 1);
const offset = (): number => new Date(NEW_YEAR).getTimezoneOffset();

const offsetsIn = async (replay: string): Promise<Record<string, number[]>> => {
  const seen: Record<string, number[]> = {};
  const envs = { west: { TZ: "America/New_York" }, east: { TZ: "Asia/Tokyo" }, plain: {} };
  const zoned = world((w) => {
    for (const [name, env] of Object.entries(envs))
      w.host(name, { env }, async (host) => {
        const offsets = (seen[name] = [offset()]);
        setTimeout(() => offsets.push(offset()), 1);
        await host.sleep(2);
        offsets.push(offset());
      });
  });
  await simulate(zoned, { replay });
  return seen;
};

test("each host has the time zone of its TZ, and the machine keeps its own", async () => {
  const [own, variable] = [offset(), process.env["TZ"]];
  expect(await offsetsIn("v6; 1")).toEqual({
    west: [300, 300, 300],
    east: [-540, -540, -540],
    plain: [own, own, own],
  });
  expect([offset(), process.env["TZ"]]).toEqual([own, variable]);
});

test("an older token replays without time zones", async () => {
  expect((await offsetsIn("v5; 1"))["east"]).toEqual([offset(), offset(), offset()]);
});

test("each host has the locale of its env, except in the replay of an older token", async () => {
  const formats = (locale?: string): unknown[] => [
    (1.5).toLocaleString(locale),
    new Intl.NumberFormat(locale).format(1.5),
    new Date(NEW_YEAR).toLocaleDateString(locale),
    "ä".localeCompare("z", locale),
  ];
  const seen: unknown[][] = [];
  const envs = [
    { LANG: "de_DE.UTF-8" },
    { LANG: "de_DE.UTF-8", LC_ALL: "sv_SE" },
    { LANG: "C" },
    {},
  ];
  const localised = world((w) => {
    for (const [at, env] of envs.entries())
      w.host(`h${at}`, { env }, () => void (seen[at] = formats()));
  });
  await simulate(localised, { replay: "v6; 1" });
  expect(seen).toEqual([formats("de-DE"), formats("sv-SE"), formats("en-US"), formats()]);
  await simulate(localised, { replay: "v5; 1" });
  expect(seen[0]).toEqual(formats());
});

describe("a setting that is not simulated leaves the result open where it would act", () => {
  const PROXY = { NODE_USE_ENV_PROXY: "1", HTTP_PROXY: "http://proxy:3128" };
  const byFetch = async (): Promise<unknown> => (await fetch("http://api/")).text();
  const byHttp = (agent?: Http.AgentOptions) => async (host: Host) => {
    const { Agent, get } = await host.import<typeof Http>("node:http");
    get("http://api/", { agent: agent && new Agent(agent) }, (response) => response.resume());
  };

  test.for<[string, Record<string, string>, (host: Host) => unknown, boolean]>([
    ["a proxy for fetch", PROXY, byFetch, true],
    ["a proxy for the global agent", PROXY, byHttp(), true],
    ["an agent's own proxy", {}, byHttp({ proxyEnv: PROXY }), true],
    ["a proxy beside another agent", PROXY, byHttp({}), false],
    ["a proxy with an exception", { ...PROXY, NO_PROXY: "db, api" }, byFetch, false],
    ["a proxy that is not turned on", { HTTP_PROXY: PROXY.HTTP_PROXY }, byFetch, false],
    ["a preloaded file", { NODE_OPTIONS: "-r ./setup.js" }, byFetch, true],
    ["the size of the heap", { NODE_OPTIONS: "--max-old-space-size=99" }, byFetch, false],
  ])("%s", async ([, env, send, isOpen]) => {
    const subject = world((w) => {
      w.host("api", async (host) => {
        const { createServer } = await host.import<typeof Http>("node:http");
        createServer((_, response) => response.end()).listen(80);
      });
      w.host("app", { start: 10, env }, send);
    });
    const { refused = [] } = await simulate(subject, { runs: 3 });
    expect(refused.map(({ kind }) => kind)).toEqual(isOpen ? ["ignored-setting"] : []);
  });
});

const reportOf = (main: (host: Host) => unknown, replay = "v6; 1") =>
  simulate(
    world((w) => w.host("a", main)),
    { replay },
  );

const writeTwice = async (host: Host): Promise<void> => {
  const fs = await fsOf(host);
  for (const text of ["1", "2"]) fs.writeFileSync("/token", text, { mode: 0o400 });
};

test("permissions deny access, except in the replay of an older token", async () => {
  expect((await reportOf(writeTwice)).reason).toContain("EACCES");
  expect((await reportOf(writeTwice, "v5; 1")).reason).toBeNull();
});

test("the copy of a real file is writable", async () => {
  const entry = entryOf({
    "main.cjs": `const fs = require("fs");
      fs.copyFileSync(__filename, "/copy");
      fs.appendFileSync("/copy", "more");`,
  });
  expect(await reportOf((host) => host.import(entry))).toMatchObject({
    reason: null,
    problem: null,
  });
});

describe("what the simulator leaves out of a program", () => {
  const probe = (code: string): string => `try { ${code} } catch {}`;
  const hook = `require("module").prototype.require = () => {};`;
  const transport = (filename: string): Files => ({
    "main.cjs": `new (require("thread-stream"))({ filename: ${filename} });`,
    "node_modules/thread-stream/index.js": "",
  });

  test.each<[string, Files, string[]]>([
    ["an add-on", { "main.cjs": probe(`require("./a.node")`), "a.node": "" }, ["missing-addon"]],
    [
      "an add-on that only adds speed",
      { "main.cjs": probe(`require("bufferutil/a.node")`), "node_modules/bufferutil/a.node": "" },
      [],
    ],
    ["a private binding", { "main.cjs": probe(`process.binding("fs")`) }, ["missing-binding"]],
    ["a binding of constants", { "main.cjs": probe(`process.binding("constants")`) }, []],
    ["a hook", { "main.cjs": hook }, ["ignored-hooks"]],
    [
      "a registered hook",
      { "main.cjs": `require("module").registerHooks({});` },
      ["ignored-hooks"],
    ],
    [
      "the hook of a tracing agent",
      {
        "main.cjs": `require("require-in-the-middle");`,
        "node_modules/require-in-the-middle/index.js": hook,
      },
      [],
    ],
    ["a loader of TypeScript", { "main.cjs": `require("module").register("ts-node/esm");` }, []],
    ["a transport of its own", transport("__filename"), ["own-transport"]],
    ["a packaged transport", transport(`require.resolve("thread-stream")`), []],
  ])("is open only if it may matter: %s", async (_, files, kinds) => {
    const entry = entryOf(files);
    const loading = world((w) => {
      let isLoaded = false;
      w.host("a", async (host) => {
        await host.import(entry);
        await host.sleep(1);
        isLoaded = true;
      });
      w.eventually("it loads", () => isLoaded);
    });
    const { verdict, refused = [] } = await simulate(loading, { deviations: 1 });
    expect([verdict, refused.map(({ kind }) => kind)]).toEqual(["holds-within-bounds", kinds]);
  });
});

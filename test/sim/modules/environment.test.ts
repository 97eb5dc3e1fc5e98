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

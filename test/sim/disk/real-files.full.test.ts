import { realpathSync } from "node:fs";
import { expect, test } from "vitest";
import { faultFreeReport, inHost } from "../../support/worlds.ts";
import { type Fs, outcomes } from "./both.ts";
import { fsOf, START } from "./worlds.ts";

test("a host reads the files of its packages from the real disk", async () => {
  const manifest = new URL("../../../node_modules/ts-pattern/package.json", import.meta.url);
  const path = realpathSync(manifest);
  const read = (fs: Fs) => () => JSON.parse(fs.readFileSync(path, "utf8")).name;
  const seen = await inHost(async (host) => {
    const fs = await fsOf(host);
    const before = await outcomes([read(fs)]);
    await host.import("ts-pattern");
    return [...before, read(fs)(), fs.statSync(path).mtimeMs];
  });
  expect(seen).toEqual([["ENOENT"], "ts-pattern", START]);
  const { problem } = await faultFreeReport(async (host) => {
    await host.import("ts-pattern");
    await (await fsOf(host)).promises.writeFile(`${path}.new`, "");
  });
  expect(problem?.message).toContain(`${path}.new is on the real disk, which hosts can only read`);
});

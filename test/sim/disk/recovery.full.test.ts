import { expect, test } from "vitest";
import type { Disk } from "../../../checks/sim.ts";
import { runs } from "../../support/tiers.ts";
import type { Fs } from "./both.ts";
import { recover, syncPath } from "./worlds.ts";

const pick = <T>(items: readonly T[]): T => items[Math.floor(Math.random() * items.length)]!;

/** Moves files and directories at random, but never removes or replaces a file. */
const shuffle = (fs: Fs): void => {
  for (let step = 0; step < 25; step++) {
    const names = fs.readdirSync("/d", { recursive: true, encoding: "utf8" });
    const paths = names.map((name) => `/d/${name}`);
    const directories = ["/d", ...paths.filter((path) => fs.statSync(path).isDirectory())];
    const fresh = `${pick(directories)}/${step}`;
    const move = (): void => fs.renameSync(pick(paths), fresh);
    try {
      pick([
        move,
        move,
        () => fs.renameSync(pick(directories.slice(1)) ?? "", pick(directories)),
        () => fs.mkdirSync(fresh),
        () => fs.rmdirSync(pick(directories)),
        () => syncPath(fs, pick(directories)),
      ])();
    } catch (error) {
      if (!/^E(?:INVAL|NOTEMPTY|NOENT)$/.test(Reflect.get(error as object, "code"))) throw error;
    }
  }
};

const textsBelow = (disk: Disk, path: string): string[] =>
  disk
    .list(path)
    .flatMap((name) => disk.read(`${path}/${name}`) ?? textsBelow(disk, `${path}/${name}`));

test("no power loss drops or duplicates a durable file that was only moved", async () => {
  const contents = { "/d/a/b/f": "1", "/d/a/g": "2", "/d/c/e/h": "3" };
  const observe = (disk: Disk): string[] => textsBelow(disk, "/d").toSorted();
  const options = { faults: { powerLoss: 1 }, runs: runs({ usual: 600, nightly: 5_000 }) };
  const { all } = await recover({ contents, work: shuffle, observe }, options);
  expect(all).toEqual([["1", "2", "3"]]);
});

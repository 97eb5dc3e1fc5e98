/** Tests the file system of models against the disk of the simulator, and in a model. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { check, simulate } from "../../../checks/index.ts";
import type { Disk } from "../../../checks/sim.ts";
import keeper from "../../reference/keeper-snapshot-marker.ts";
import type { Fs } from "../../sim/disk/both.ts";
import { recover, syncPath } from "../../sim/disk/worlds.ts";
import { runs } from "../../support/tiers.ts";
import { referenceStates } from "./crash-reference.ts";
import { afterPowerLoss, fs, type Path, textOf, writtenBack } from "./power-loss.ts";
import { type Call, called, crashStatesOf, FILES, programs } from "./programs.ts";

/** A block is one sector, filled with its digit. */
const SECTOR = 512;
const bytesOf = (block: number): string => String(block).repeat(SECTOR);

const blocksIn = (disk: Disk, path: Path): readonly (number | "torn")[] | null => {
  const text = disk.read(`/${path}`);
  if (text === null) return null;
  const sectors = text.match(new RegExp(`.{1,${SECTOR}}`, "gs")) ?? [];
  return sectors.map((sector) =>
    sector === bytesOf(Number(sector[0])) ? Number(sector[0]) : "torn",
  );
};

const run = (real: Fs, call: Call): void => {
  const path = `/${call[1]}`;
  if (call[0] === "create") real.writeFileSync(path, "");
  if (call[0] === "write") real.appendFileSync(path, bytesOf(call[2]));
  if (call[0] === "truncate") real.truncateSync(path, call[2] * SECTOR);
  if (call[0] === "rename") real.renameSync(path, `/${call[2]}`);
  if (call[0] === "link") real.linkSync(path, `/${call[2]}`);
  if (call[0] === "unlink") real.unlinkSync(path);
  if (call[0] === "fsync" || call[0] === "fsyncDirectory") syncPath(real, path);
  if (call[0] !== "overwrite") return;
  const fd = real.openSync(path, "r+");
  real.writeSync(fd, bytesOf(call[3]), call[2] * SECTOR);
  real.closeSync(fd);
};

it("allows all that a power loss leaves in the simulator, and hides write-backs from reads", async () => {
  let outcomes = 0;
  const covers = fc.property(programs(6), async (some) => {
    const calls = some.filter(([name]) => name !== "mark");
    const node = calls.reduce(called, fs.initial(FILES));
    const { all, finished } = await recover(
      {
        contents: { "/d/f": bytesOf(0) + bytesOf(8), "/e/g": bytesOf(9) },
        work: (real) => calls.forEach((call) => run(real, call)),
        observe: (disk) => textOf((path) => blocksIn(disk, path)),
      },
      { faults: { powerLoss: 1 }, deviations: 4 },
    );
    expect(await crashStatesOf(FILES, [calls])).toEqual(expect.arrayContaining(all));
    expect(afterPowerLoss(node)).toEqual(expect.arrayContaining(finished));
    const seen = new Set(writtenBack(node).map((state) => textOf((path) => fs.read(state, path))));
    expect(seen.size).toBe(1);
    expect(finished).toContain([...seen][0]);
    outcomes += all.length;
  });
  const numRuns = runs({ usual: 12, nightly: 200 });
  await fc.assert(covers, { numRuns, seed: 1 });
  expect(outcomes).toBeGreaterThan(3 * numRuns);
});

it.each(["crash", "powerLoss"] as const)(
  "has exactly the reference's states after a %s, however the calls are divided into rules",
  async (fault) => {
    const agrees = fc.property(programs(7), fc.nat(7), async (calls, cut) => {
      const expected = referenceStates(FILES, calls, fault);
      for (const rules of [[calls], [calls.slice(0, cut), calls.slice(cut)]])
        expect(await crashStatesOf(FILES, rules, fault)).toEqual(expected);
    });
    await fc.assert(agrees, { numRuns: runs({ usual: 25, nightly: 500 }), seed: 1 });
  },
);

describe("the marker of a snapshot", () => {
  it("stays away if its directory is synced", async () => {
    expect(await check(keeper)).toMatchObject({ verdict: "holds-within-bounds" });
  });

  it("comes back otherwise, so that the restart discards the snapshot", async () => {
    const { property, counterexample } = await check(keeper, { bug: "no-directory-sync" });
    expect([property, counterexample?.length]).toEqual(["no-gap", 9]);
    expect(counterexample?.steps.at(-1)).toMatchObject({
      action: "restart",
      state: { dirty: [{ do: "unlink", path: "snapshot" }] },
    });
  });

  it("is found to come back with reductions, and by simulation", async () => {
    const bug = "no-directory-sync";
    expect((await check(keeper, { bug, reduce: true })).property).toBe("no-gap");
    expect((await simulate(keeper, { guided: false, bug, seed: 1 })).property).toBe("no-gap");
  });
});

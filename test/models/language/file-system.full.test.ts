/** Tests the file system of models against the disk of the simulator, and in a model. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { check, simulate } from "../../../checks/index.ts";
import type { Disk } from "../../../checks/sim.ts";
import { always, become, Schema as S, vocabulary } from "../../../models/language/protocol.ts";
import keeper from "../../reference/keeper-snapshot-marker.ts";
import type { Fs } from "../../sim/disk/both.ts";
import { recover, syncPath } from "../../sim/disk/worlds.ts";
import { sized } from "../../support/tiers.ts";
import {
  afterPowerLoss,
  fs,
  type Node,
  type Path,
  PATHS,
  textOf,
  writtenBack,
} from "./power-loss.ts";

/** A block is one sector, filled with its digit. */
const SECTOR = 512;
const bytesOf = (block: number): string => String(block).repeat(SECTOR);

const blocksIn = (disk: Disk, path: Path): readonly (number | "torn")[] | null => {
  const text = disk.read(`/${path}`);
  if (text === null) return null;
  const sectors = text.match(new RegExp(`.{1,${SECTOR}}`, "gs")) ?? [];
  return sectors.map((one) => (one === bytesOf(Number(one[0])) ? Number(one[0]) : "torn"));
};

type Both = readonly [(node: Node) => Node, (real: Fs) => void];

const path = fc.constantFrom(...PATHS);
const calls = fc.array(fc.tuple(fc.nat(7), path, path), { minLength: 3, maxLength: 7 });

/** A call on a file that does not exist creates it instead. */
const callOf = (node: Node, [kind, path, to]: [number, Path, Path], block: number): Both => {
  const directory = path[0] as "d" | "e";
  const append: Both = [
    (one) => fs.write(one, path, block),
    (real) => real.appendFileSync(`/${path}`, bytesOf(block)),
  ];
  const all: readonly Both[] = [
    [(one) => fs.create(one, path), (real) => real.writeFileSync(`/${path}`, "")],
    append,
    append,
    append,
    [(one) => fs.rename(one, path, to), (real) => real.renameSync(`/${path}`, `/${to}`)],
    [(one) => fs.unlink(one, path), (real) => real.unlinkSync(`/${path}`)],
    [(one) => fs.fsync(one, path), (real) => syncPath(real, `/${path}`)],
    [(one) => fs.fsyncDirectory(one, directory), (real) => syncPath(real, `/${directory}`)],
  ];
  return all[fs.read(node, path) === null ? 0 : kind]!;
};

it("allows all that a power loss leaves in the simulator, and hides write-backs from reads", async () => {
  let outcomes = 0;
  const covers = fc.asyncProperty(calls, async (some) => {
    let node = fs.initial({ "d/f": [0], "e/g": [9] });
    const program = some.map((one, at) => {
      const [inModel, inWorld] = callOf(node, one, at + 1);
      node = inModel(node);
      return inWorld;
    });
    const { finished } = await recover(
      {
        contents: { "/d/f": bytesOf(0), "/e/g": bytesOf(9) },
        work: (real) => program.forEach((call) => call(real)),
        observe: (disk) => textOf((path) => blocksIn(disk, path)),
      },
      { faults: { powerLoss: 1 }, deviations: 4 },
    );
    expect(afterPowerLoss(node)).toEqual(expect.arrayContaining(finished));
    const seen = new Set(writtenBack(node).map((one) => textOf((path) => fs.read(one, path))));
    expect(seen.size).toBe(1);
    expect(finished).toContain([...seen][0]);
    outcomes += finished.length;
  });
  const numRuns = sized(12, 200);
  await fc.assert(covers, { numRuns, seed: 1 });
  expect(outcomes).toBeGreaterThan(3 * numRuns);
});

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
    expect((await simulate(keeper, { bug, seed: 1 })).property).toBe("no-gap");
  });
});

it.each<[string, (node: Node) => Node]>([
  ["contents", (node) => fs.fsync(fs.write(node, "d/f", 1), "d/f")],
  ["names", (node) => fs.fsyncDirectory(fs.create(node, "d/t"), "d")],
])("refuses a rule that changes %s and syncs them, hiding a power loss", async (_, Save) => {
  const host = fs.role({ state: S.Struct({}), requests: { Save: {} } });
  const model = vocabulary({ parameters: S.Struct({}), roles: { host } }).model({
    name: "one-step",
    source: "a test",
    population: () => ({ host: 1 }),
    initial: { host: () => [become(fs.initial({ "d/f": [] }))] },
    rules: { host: { Save: (node) => become(Save(node)), WriteBack: fs.writeBack } },
    properties: { any: always({}, () => true) },
    scenarios: { one: { parameters: {}, limits: { Save: 1 } } },
  });
  for (const { problem } of [await check(model), await simulate(model, { seed: 1 })])
    expect(problem).toMatchObject({
      rule: "host.Save",
      message: expect.stringContaining("synced in the step that made it"),
    });
});

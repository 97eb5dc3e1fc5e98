/** Tests the files of checkpoints: what is refused, and what survives. */
import { cpSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { check, type CheckOptions } from "../../../checks/index.ts";
import type { FolderSettings } from "../../../checks/jobs/checkpoint/folder.ts";
import { temporaryFolder } from "../../cli/strategos.ts";
import { QuietFolder, timeless, withScenario } from "../../engine/checkpoint/resumed.ts";
import keeper from "../../reference/keeper-snapshot-marker.ts";
import twoPhase from "../../reference/two-phase.ts";
import lease from "../../reports/lease.ts";

const model = withScenario(twoPhase, { symmetric: true });
const [FIRST, SECOND] = ["search.000001.checkpoint", "search.000002.checkpoint"];

/**
 * Copies the checkpoints of `model` at 20 and at 40 states, as the first release with format 1 wrote
 * them. Never write them again: users have such files.
 */
const saved = (): string => {
  const folder = temporaryFolder();
  cpSync(new URL("format-1", import.meta.url), folder, { recursive: true });
  return folder;
};

const resumed = async (
  folder: string,
  settings: Partial<FolderSettings> = {},
  options: CheckOptions = {},
) => {
  const checkpoints = new QuietFolder(folder, settings);
  const report = timeless(await check(model, { ...options, checkpoints }));
  return { report, notes: checkpoints.notes };
};

const edit = (file: string, change: (bytes: Buffer) => void): void => {
  const bytes = readFileSync(file);
  change(bytes);
  writeFileSync(file, bytes);
};

const flipBit = (file: string): void =>
  edit(file, (bytes) => void (bytes[bytes.length >> 1]! ^= 1));

const contentsOf = (folder: string) =>
  readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), "hex")]);

describe("checkpoints of format 1", () => {
  it("are resumed by every later version, which says so", async () => {
    expect(await resumed(saved(), { engine: "later" })).toEqual({
      report: timeless(await check(model)),
      notes: ["another version of strategos wrote this; resuming from 40 states"],
    });
  });

  it.each([
    ["a flipped bit", flipBit],
    ["a lost end", (file: string) => truncateSync(file, 100)],
    ["no bytes", (file: string) => truncateSync(file, 0)],
  ])("are resumed from the one before a file with %s", async (_, damage) => {
    const folder = saved();
    damage(join(folder, SECOND));
    expect((await resumed(folder, {}, { maxStates: 30 })).notes).toEqual([
      `${SECOND} is damaged; the last good checkpoint has 20 states`,
      "resuming from 20 states",
      "--resume continues from 30 states",
    ]);
    expect((await resumed(folder, {}, { maxStates: 30 })).notes[0]).toBe("resuming from 30 states");
  });

  it.each<[string, (folder: string) => void, Partial<FolderSettings>?]>([
    [`${FIRST} is damaged`, (folder) => flipBit(join(folder, FIRST))],
    [`${FIRST} is missing`, (folder) => rmSync(join(folder, FIRST))],
    [
      "it has format 7, and this strategos reads 1 to 6",
      (folder) => edit(join(folder, SECOND), (bytes) => bytes.write("7", bytes.indexOf("1\n"))),
    ],
    ["it was written without --continue", () => {}, { options: { "--continue": "" } }],
  ])("are refused, and left as they are, if %s", async (reason, change, settings) => {
    const folder = saved();
    change(folder);
    const before = contentsOf(folder);
    await expect(resumed(folder, settings)).rejects.toThrow(`cannot resume: ${reason};`);
    expect(contentsOf(folder)).toEqual(before);
  });

  it("are refused if a rule behaves differently, although its sources are the same", async () => {
    const options = { scenario: "rms-3", bug: "commits-when-one-is-prepared" };
    await expect(resumed(saved(), {}, options)).rejects.toThrow(
      "it does not agree with the model now: manager.TMCommit has another result",
    );
  });

  it("are refused if the same rules now lead to other states", async () => {
    const checkpoints = new QuietFolder(saved(), { engine: "later" });
    const changed = withScenario(model, { network: "bag" });
    await expect(check(changed, { checkpoints })).rejects.toThrow(
      /does not agree with this version of strategos: a state at depth \d has other successors/,
    );
  });

  it.each([
    ["connections that break", withScenario(lease, { faults: { disconnect: 1 } })],
    ["a limit on a timer with a deadline", withScenario(lease, { limits: { Expire: 1 } })],
    [
      "drift at a resolution other than 1",
      withScenario(lease, {
        resolution: 2,
        parameters: { ttl: 4, drift: 2 },
        faults: { drift: 2 },
      }),
    ],
    ["crashes with a fileSystem", keeper],
  ])("are refused for %s, whose semantics have changed", async (feature, changed) => {
    await expect(check(changed, { checkpoints: new QuietFolder(saved()) })).rejects.toThrow(
      `an earlier strategos wrote it, which had other semantics for ${feature};`,
    );
  });

  it("are kept if they do not fit the memory limit", async () => {
    const folder = saved();
    const before = contentsOf(folder);
    const { report, notes } = await resumed(folder, {}, { maxMemory: 1 });
    expect(report).toMatchObject({ verdict: "budget-exceeded", stopped: "memory" });
    expect(notes).toEqual(["the memory limit is too low to resume from 40 states"]);
    expect(contentsOf(folder)).toEqual(before);
  });
});

describe("a folder that another process uses", () => {
  it("is refused while that process runs on this machine", async () => {
    const folder = saved();
    writeFileSync(join(folder, "search.lock"), `${process.ppid} ${hostname()}\n`);
    await expect(resumed(folder)).rejects.toThrow(`it is in use by process ${process.ppid}`);
    writeFileSync(join(folder, "search.lock"), `${process.ppid} another-machine\n`);
    expect((await resumed(folder)).report.verdict).toBe("holds-within-bounds");
  });

  it("keeps the checkpoint of the first to write, whatever the lock says", async () => {
    const folder = saved();
    const late = new QuietFolder(folder).open("search", {});
    await resumed(folder, {}, { maxStates: 50 });
    const before = contentsOf(folder);
    expect(() => late.append(late.last!, [])).toThrow("another process writes there");
    expect(contentsOf(folder)).toEqual(before);
  });
});

it("says that partial-order reduction writes no checkpoints", async () => {
  const checkpoints = new QuietFolder(temporaryFolder());
  await check(withScenario(twoPhase, { reduce: true }), { checkpoints });
  expect(checkpoints.notes).toEqual([expect.stringContaining("no checkpoints are written")]);
});

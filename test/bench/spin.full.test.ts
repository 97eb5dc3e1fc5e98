import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { PromelaModel } from "../../bench/case.ts";
import { measurementOf, withSpin } from "../../bench/spin.ts";
import { unreducedMultiPaxos } from "../../bench/unreduced.ts";
import { check } from "../../checks/index.ts";
import { IS_SHORT_RUN, sized } from "../support/tiers.ts";

const PROMELA_FOLDER = fileURLToPath(new URL("../../bench/spin", import.meta.url));
const OUTPUT = `
State-vector 20 byte, depth reached 28, errors: 0
 10340352 states, stored
1.1321805e+08 states, matched
1.235584e+08 transitions (= stored+matched)
        0 atomic steps
  394.453	equivalent memory usage for states (stored*(State-vector + overhead))
  443.723	total actual memory usage

pan: elapsed time 10.8 seconds
pan: rate 953907.01 states/second
CPU time 9.700000 seconds
`;

describe("the output of SPIN", () => {
  it("is parsed", () => {
    expect(measurementOf(OUTPUT)).toMatchObject({
      verdict: "holds-within-bounds",
      states: 10_340_352,
      generated: 123_558_400,
      depth: null,
      seconds: 9.7,
      peak: 443.723 * 2 ** 20,
    });
  });

  it("is not a valid result if the search was cut short", () => {
    const cut = `Warning: Search not completed\n${OUTPUT}`;
    expect(measurementOf(cut).verdict).not.toBe("holds-within-bounds");
  });

  it("is included in the error if it cannot be parsed", () => {
    expect(() => measurementOf("pan: out of memory")).toThrow(/out of memory/);
  });
});

const twoPhase = (size: number): PromelaModel => ({ name: "two-phase", size });
const runs = (command: string, flag: string): boolean => spawnSync(command, [flag]).status === 0;
const isInstalled = runs("spin", "-V") && runs("gcc", "--version");

describe("the temporary folder of SPIN", () => {
  const before = { PATH: process.env["PATH"], TMPDIR: process.env["TMPDIR"] };
  let folder = "";
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "strategos-test-"));
    process.env["TMPDIR"] = folder;
  });
  afterEach(() => {
    Object.assign(process.env, before);
    if (before.TMPDIR === undefined) delete process.env["TMPDIR"];
    rmSync(folder, { recursive: true });
  });

  it.skipIf(!isInstalled)("is removed when a measurement fails", async () => {
    const seen = withSpin(PROMELA_FOLDER, false, async (spin) => {
      expect(readdirSync(folder)).toHaveLength(1);
      await spin!.measure(
        { ...spin!.variants[0]!, compilerFlags: ["-no-such-flag"] },
        twoPhase(3),
        288,
      );
    });
    await expect(seen).rejects.toThrow(/gcc failed/);
    expect(readdirSync(folder)).toEqual([]);
  });

  it.skipIf(!isInstalled)("holds a verifier that matches the engine's counts", async () => {
    const sizes = sized([4], [3, 4, 5]);
    const found = await withSpin(PROMELA_FOLDER, false, async (spin) => {
      const measured = [];
      for (const rms of sizes)
        measured.push(await spin!.measure(spin!.variants[0]!, twoPhase(rms), 10_000));
      return measured.map(({ verdict, states, generated }) => ({ verdict, states, generated }));
    });
    const known = new Map([
      [3, { states: 288, generated: 1_146 }],
      [4, { states: 1_568, generated: 8_258 }],
      [5, { states: 8_832, generated: 58_146 }],
    ]);
    const verdict = "holds-within-bounds";
    expect(found).toEqual(sizes.map((rms) => ({ verdict, ...known.get(rms) })));
    expect(readdirSync(folder)).toEqual([]);
  });

  it.skipIf(!isInstalled || IS_SHORT_RUN)(
    "holds a verifier with the engine's counts for Multi-Paxos",
    async () => {
      const [size, scenario] = sized([1, "one-ballot"] as const, [2, "two-ballots"] as const);
      const { verdict, states, generated } = await check(unreducedMultiPaxos, { scenario });
      const found = await withSpin(PROMELA_FOLDER, false, (spin) =>
        spin!.measure(spin!.variants[0]!, { name: "multi-paxos", size }, states),
      );
      expect(found).toMatchObject({ verdict, states, generated });
    },
  );

  it("is not created if SPIN is not installed", async () => {
    process.env["PATH"] = folder;
    expect(await withSpin(PROMELA_FOLDER, false, async (spin) => spin)).toBeNull();
    expect(readdirSync(folder)).toEqual([]);
  });
});

/** Smoke tests for the nightly stages, which include every benchmark. */
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, it } from "vitest";
import { STAGES } from "../../../tools/scripts/nightly-stages.mjs";
import { root } from "../../cli/strategos.ts";
import { runNode } from "../../support/processes.ts";
import { runs } from "../../support/tiers.ts";

const nightly = (...args: readonly string[]) =>
  runNode(["tools/scripts/nightly.mjs", "--again", ...args], { cwd: root });

/** Starting every stage takes minutes, so CI starts only a sample. */
const SAMPLED_STAGES = runs({
  usual: ["two-phase", "recheck", "package"],
  nightly: Object.keys(STAGES),
});

it.concurrent.each(SAMPLED_STAGES)("the stage %s passes at a tiny size", async (name) => {
  const { status, out, err } = await nightly("--smoke", name);
  expect(`${out}${err}`).toContain("nightly: 1 of 1 passed");
  expect(status).toBe(0);
});

it("gives a shard of the fuzzer its own seed each day, and its part of the runs", async () => {
  const { status, out } = await nightly("fuzz", "--shard", "7/8", "--smoke");
  const day = /test\/fuzz\/main.ts --seed (\d+)007 --runs 2500 /.exec(out)?.[1];
  expect(Math.abs(Number(day) - Date.now() / 86_400_000)).toBeLessThan(2);
  expect(out).toContain("\n1 runs, 0 differences");
  expect(status).toBe(0);
});

it.each([
  [["fuss"], /^nightly: expected a stage \(.*fuzz.*\), actual "fuss"\n$/],
  [["--fast"], /^nightly: Unknown option '--fast'/],
  [["fuzz", "--shard", "3/2"], /^nightly: --shard: expected I\/N .*, actual "3\/2"\n$/],
  [["fuzz", "--shard", "2"], /^nightly: --shard: expected I\/N .*, actual "2"\n$/],
  [["fuzz", "bench", "--shard", "1/2"], /^nightly: --shard: bench has no parts\n$/],
])("rejects %j", async (args, message) => {
  expect(await nightly(...args)).toEqual({
    status: 2,
    out: "",
    err: expect.stringMatching(message),
  });
});

it("lists every part of every stage, as the workflow asks it to", async () => {
  const workflow = readFileSync(join(root, ".github/workflows/nightly.yml"), "utf8");
  expect(workflow).toContain("node tools/scripts/nightly.mjs --list");
  const names = (await nightly("--list")).out.trim().split("\n");
  for (const [stage, { parts = 1 }] of Object.entries(STAGES))
    expect(names.filter((name) => name.replace(/-\d+$/, "") === stage)).toHaveLength(parts);
  expect((await nightly("--list", "laws-3", "bench")).out).toBe("laws-3\nbench\n");
});

it("gives each folder of tests to exactly one part", () => {
  const { parts = 1, shard } = STAGES["tests"]!;
  const paths = Array.from({ length: parts }, (_, at) => shard!(at + 1, parts)).flat();
  expect(paths.map((path) => basename(path)).toSorted()).toEqual(
    readdirSync(join(root, "test")).toSorted(),
  );
});

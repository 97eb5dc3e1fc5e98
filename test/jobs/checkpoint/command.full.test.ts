/** Tests `check --checkpoint` with real processes, which are killed or cannot write. */
import { readdirSync, watch } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { counter } from "../../cli/counter.ts";
import { main, strategos, strategosHere, temporaryFolder, write } from "../../cli/strategos.ts";
import { twoPhaseFile } from "../../cli/two-phase-file.ts";
import { prngOf } from "../../fuzz/prng.ts";
import { ended, start } from "../../support/processes.ts";
import { runs } from "../../support/tiers.ts";

const TWO_PHASE = ["check", twoPhaseFile, "--json"];
const LARGE = [...TWO_PHASE, "--scenario", runs({ usual: "rms-7", nightly: "rms-9" })];

const timeless = ({ out }: { readonly out: string }): unknown =>
  JSON.parse(out, (name, value: unknown) => (["seconds", "memory"].includes(name) ? 0 : value));

const linesOf = ({ err }: { readonly err: string }): readonly string[] => err.trimEnd().split("\n");

describe("a search with checkpoints", () => {
  it("survives kill -9, also while it writes one", async () => {
    const folder = temporaryFolder();
    const args = [...LARGE, "--checkpoint", folder, "--checkpoint-every", "0.01", "--resume"];
    const prng = prngOf(1, 1);
    let kills = 0;
    for (let run = 0; run < runs({ usual: 6, nightly: 40 }); run++) {
      const child = start(process.execPath, [main, ...args]);
      // A draft exists only while a checkpoint is written. Each kill is in one, or soon after.
      const own = `.${child.pid}.draft`;
      const drafts = new Set<string>();
      const [count, delay] = [1 + prng.below(2), run % 2 === 0 ? null : prng.below(30)];
      const watcher = watch(folder, (_, name) => {
        if (!name?.endsWith(own) || drafts.add(name).size < count) return;
        if (delay === null) child.kill("SIGKILL");
        else setTimeout(() => child.kill("SIGKILL"), delay);
      });
      const { status, err } = await ended(child);
      watcher.close();
      expect(err).not.toMatch(/damaged|cannot|in use/);
      if (status === null) kills++;
    }
    expect(kills).toBeGreaterThan(0);
    const resumed = await strategos(args);
    expect(timeless(resumed)).toEqual(timeless(await strategos(LARGE)));
    expect(resumed.status).toBe(0);
    expect(readdirSync(folder).filter((name) => !name.endsWith(".checkpoint"))).toEqual([]);
  });

  it("ends with one line if the disk is full, and keeps its last checkpoint", async () => {
    const folder = temporaryFolder();
    const args = [...TWO_PHASE, "--scenario", "rms-5", "--checkpoint", folder, "--resume"];
    await strategos([...args, "--max-states", "1000"]);
    const limited = (...more: readonly string[]) =>
      ended(start("sh", ["-c", 'ulimit -f 16; exec "$@"', "sh", process.execPath, main, ...more]));
    const full = await limited(...args, "--max-states", "8000");
    expect([full.status, full.out]).toEqual([2, ""]);
    expect(linesOf(full).slice(1)).toEqual([
      expect.stringMatching(/cannot write a checkpoint: EFBIG.*has 1,000 states$/),
    ]);
    // A search that has ended still gets its verdict.
    const finished = await limited(...args);
    expect(timeless(finished)).toMatchObject({ verdict: "holds-within-bounds", states: 8_832 });
    expect(linesOf(finished)[0]).toContain("resuming from 1,000 states");
    expect(readdirSync(folder)).toEqual(["search.000001.checkpoint"]);
  });

  it("is refused without --resume, and with other options", async () => {
    const cwd = temporaryFolder();
    write(cwd, "counter.ts", ...counter());
    const run = (...more: readonly string[]) =>
      strategos(["check", "counter.ts", "--checkpoint", "saved", ...more], { cwd });
    const refusal = async (...more: readonly string[]) => {
      const { status, err } = await run(...more);
      return [status, err.replace(/;.*\n$/, "")];
    };
    expect((await run("--max-states", "2")).err).toContain("--resume continues from 2 states");
    expect(await refusal()).toEqual([2, "strategos: saved has checkpoints"]);
    expect(await refusal("--resume", "--scenario", "three")).toEqual([
      2,
      "strategos: saved: cannot resume: it was written with --scenario few",
    ]);
  });

  it("is refused if a property reads an environment variable that has changed", async () => {
    const cwd = temporaryFolder();
    write(cwd, "a.ts", ...counter().map((line) => line.replace("< 4", "< process.env.LIMIT")));
    const args = ["check", "a.ts", "--scenario", "many", "--checkpoint", "saved", "--resume"];
    const run = (LIMIT: string) => strategos(args, { cwd, env: { LIMIT } });
    expect((await run("9")).status).toBe(0);
    expect(await run("4")).toMatchObject({
      status: 2,
      err: expect.stringContaining("cannot resume: the environment variable LIMIT has changed"),
    });
  });

  it("is refused if a source file is saved after it was loaded", async () => {
    const cwd = temporaryFolder();
    write(cwd, "a.ts", ...counter(), 'require("node:fs").appendFileSync(__filename, "// edited");');
    expect(await strategos(["check", "a.ts", "--checkpoint", "saved"], { cwd })).toMatchObject({
      status: 2,
      err: "strategos: a.ts was saved while the model was loading; try again\n",
    });
  });

  it.each([
    [["--resume"], "--resume needs --checkpoint DIR"],
    [["--checkpoint-every", "5"], "--checkpoint-every needs --checkpoint DIR"],
    [["--checkpoint", "x", "--reduce"], "cannot be combined with --reduce"],
    [["--checkpoint", "x", "--watch"], "cannot be combined with --watch"],
    [["--checkpoint", "x", "--method", "composition"], "cannot be combined with --method"],
    [["--checkpoint", "package.json"], "package.json is a file, not a folder"],
  ])("refuses %j", async (args, text) => {
    const { status, err } = await strategosHere(["check", "two-phase-commit", ...args]);
    expect([status, err]).toEqual([2, expect.stringContaining(text)]);
  });
});

it("check --all continues each check from its own subfolder, also in worker processes", async () => {
  const folder = temporaryFolder();
  const all = ["check", "--all", twoPhaseFile, "--json", "--jobs", "2"];
  const args = [...all, "--checkpoint", folder, "--resume"];
  expect((await strategos([...args, "--max-states", "200"])).err).toContain(
    `${join(folder, "two-phase+rms-7")}: --resume continues from 200 states`,
  );
  const limit = ["--max-states", runs({ usual: "10000", nightly: "400000" })];
  const resumed = await strategos([...args, ...limit]);
  expect(resumed.err).toContain("two-phase+rms-8: resuming from 200 states");
  expect(timeless(resumed)).toMatchObject({
    results: expect.arrayContaining([
      expect.objectContaining({ scenario: "rms-5", ok: true, generated: 58_146 }),
      expect.objectContaining({ bug: "commits-when-one-is-prepared", ok: true }),
    ]),
  });
});

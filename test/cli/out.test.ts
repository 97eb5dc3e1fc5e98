/** Tests the files that `check --out` writes. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join, relative } from "node:path";
import { describe, expect, it } from "vitest";
import { UsageError } from "../../checks/index.ts";
import { prepareDestination } from "../../checks/io/files/destination.ts";
import { CLOCK } from "../pages/clock-draft.ts";
import { root, strategos, strategosHere, temporaryFolder, write } from "./strategos.ts";

const twoPhase = "test/reference/two-phase.ts";
const bug = ["--bug", "commits-when-one-is-prepared"];

describe("--out", () => {
  const folder = temporaryFolder();

  it("writes the JSON report, and overwrites it only with --force", async () => {
    const out = join(folder, "a/b");
    const file = join(out, "trace.json");
    const args = ["check", twoPhase, ...bug, "--out", out];
    const first = await strategosHere(args);
    const ends = ["json", "itf.json", "mmd", "shiviz.log", "test.ts", "states.mmd", "html"];
    const names = ends.map((end) => `trace.${end}`);
    expect(first.out).toContain(names.map((name) => `wrote ${join(out, name)}\n`).join(""));
    expect(readdirSync(out).toSorted()).toEqual(names.toSorted());
    expect(JSON.parse(readFileSync(file, "utf8"))).toMatchObject({
      $schema: "strategos/schemas/check.schema.json",
      version: 1,
      model: "two-phase",
      module: relative(out, join(root, twoPhase)),
      property: "consistent",
    });
    writeFileSync(file, "mine");
    await strategosHere(args);
    expect(readFileSync(file, "utf8")).toBe("mine");
    expect((await strategosHere([...args, "--force", "--json"])).status).toBe(0);
    expect(JSON.parse(readFileSync(file, "utf8"))).toMatchObject({ property: "consistent" });
  });

  it("deletes the page of a trace once the model is fixed, and keeps its test", async () => {
    const cwd = temporaryFolder();
    const check = async (file: string, text: string) => {
      write(cwd, file, text);
      await strategosHere(["check", file, "--out", "out"], { cwd });
      return readdirSync(join(cwd, "out")).filter((name) => name.startsWith("trace"));
    };
    expect(await check("broken.ts", CLOCK)).toContain("trace.html");
    const another = CLOCK.replace('name: "clock"', 'name: "watch"').replace("< 3", "< 1");
    expect(await check("another.ts", another)).toContain("trace.html");

    const later = new Date(Date.now() + 60_000);
    utimesSync(join(cwd, "out/trace.mmd"), later, later);
    const left = await check("fixed.ts", CLOCK.replace("< 3", "< 1"));
    expect(left.toSorted()).toEqual(["trace.json", "trace.mmd", "trace.test.ts"]);
  });

  it("deletes the page of a world's trace once the world passes", async () => {
    const cwd = temporaryFolder();
    const hasPageWith = async (limit: number) => {
      write(
        cwd,
        "counter.world.js",
        `import { world } from "strategos/sim";
        export default world((w) => {
          let count = 0;
          w.host("a", async (host) => { await host.sleep(1); count++; });
          w.always("is small", () => count < ${limit});
        });`,
      );
      await strategos(["simulate", "counter.world.js", "--runs", "5", "--out", "out"], { cwd });
      return existsSync(join(cwd, "out/trace.html"));
    };
    expect([await hasPageWith(1), await hasPageWith(2)]).toEqual([true, false]);
  });

  it.each(["trace.itf.json", "trace.test.ts"])("does not overwrite a %s", async (name) => {
    const out = temporaryFolder();
    write(out, name, "mine");
    const args = ["check", twoPhase, ...bug, "--out", out];
    const second = await strategosHere(args);
    expect(second.status).toBe(0);
    expect(second.out).toContain(`replay ${join(out, "trace-2.json")}\n`);
    expect(second.out).toContain(`wrote ${join(out, "trace-2.test.ts")}\n`);
    expect(readdirSync(out)).toHaveLength(8);
    mkdirSync(join(out, "trace.json"));
    const forced = await strategosHere([...args, "--force"]);
    expect(forced.err).toContain(`${join(out, "trace.json")} exists, and is not a file`);
    expect(readFileSync(join(out, name), "utf8")).toBe("mine\n");
  });

  it("keeps distinct traces side by side, but writes a duplicate only once", async () => {
    const out = temporaryFolder();
    const found = (...more: readonly string[]) =>
      strategosHere(["check", "two-phase-commit", "--out", out, ...more]);
    const [first, second] = ["decides-on-first-vote", "decides-by-majority"];
    for (const name of [first, second, first, second]) await found("--bug", name);
    const tests = ["trace-2.test.ts", "trace.test.ts"];
    expect(readdirSync(out).filter((name) => name.endsWith("test.ts"))).toEqual(tests);
    expect(readdirSync(out)).toHaveLength(14);
    const known = join(out, "trace-2.json");
    const { out: printed } = await found("--bug", second);
    expect(printed).toContain(`  npx strategos replay ${known}\n`);
    expect(printed).toContain(`\n${known} has the same trace, so nothing was written\n`);
  });

  it("writes nothing if one of its files appeared during the search", () => {
    const out = temporaryFolder();
    const destination = prepareDestination(out, ["a", "b"], false);
    write(out, "b", "theirs");
    expect(() => destination.write(["1", "2"])).toThrow(UsageError);
    expect(readdirSync(out)).toEqual(["b"]);
    prepareDestination(out, ["a", "b"], true).write(["1", "2"]);
    const texts = ["a", "b"].map((name) => readFileSync(join(out, name), "utf8"));
    expect({ texts, files: readdirSync(out) }).toEqual({ texts: ["1", "2"], files: ["a", "b"] });
  });

  it("reports if there is nothing to write, and leaves no folder behind", async () => {
    const stopped = ["check", twoPhase, "--max-depth", "1"];
    const { out } = await strategosHere([...stopped, "--out", join(folder, "new/stopped")]);
    expect(out).toContain("no counterexample, so --out had nothing to write");
    expect(existsSync(join(folder, "new"))).toBe(false);
  });
});

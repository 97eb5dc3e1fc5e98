/** Tests the command `cover` with the example that replays its runs in Python. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { root, strategosHere, temporaryFolder, write } from "../cli/strategos.ts";
import { ended, start } from "../support/processes.ts";
import { unwrapped } from "../support/unwrapped.ts";

const cover = (...args: readonly string[]) =>
  strategosHere(["cover", "examples/cover/payments.ts", ...args]);

const python = (...args: readonly string[]) =>
  ended(start("python3", ["-B", join(root, "examples/cover/check_service.py"), ...args], {}));

describe("the payment service in Python", () => {
  const runs = temporaryFolder();
  beforeAll(async () => expect(await cover("--out", runs)).toMatchObject({ status: 0, err: "" }));

  it("agrees with the runs of its model", async () => {
    const { status, out } = await python(runs);
    expect({ status, out }).toEqual({ status: 0, out: expect.stringContaining("runs agree") });
  });

  it("differs with its planted bug, when a declined charge is repeated", async () => {
    const { status, out } = await python(runs, "--bug");
    expect(status).toBe(1);
    expect(out).toMatch(/\(declined\)\n[^]*deliver Charge .* at payments\nsends of payments\n/);
    expect(out).toMatch(/model .*'paid': False.*\n +implementation .*'paid': True/);
  });

  it("does not pass without runs, or with a driver for a role that takes no step", async () => {
    const { status, out } = await python(temporaryFolder());
    expect({ status, out }).toEqual({ status: 2, out: expect.stringContaining("no cover.json") });

    const script = `import sys; from check_service import *
sys.exit(replay(sys.argv[1], {"payments": lambda *_: Driver(False), "shopp": None}))`;
    const cwd = join(root, "examples/cover");
    const misspelt = await ended(start("python3", ["-B", "-c", script, runs], { cwd }));
    expect(misspelt).toMatchObject({ status: 1, out: "not tested: no run has a step of shopp\n" });
  });

  it("does not pass on the runs of a search that a limit has stopped", async () => {
    const some = temporaryFolder();
    const { status, out } = await cover("--max-depth", "2", "--out", some);
    expect(status).toBe(3);
    expect(unwrapped(out)).toMatch(
      /not covered .*shop\.Result, which was not reached before the limit/,
    );
    expect(out).toMatch(/\nwhat may help:\n.*run the command check[^]*\nINCOMPLETE /);
    expect(await python(some)).toMatchObject({ status: 3 });
  });
});

describe("cover --out", () => {
  it("refuses a folder with an earlier run, which --force deletes", async () => {
    const folder = temporaryFolder();
    write(folder, "cover.099.itf.json", "{}");
    write(folder, "notes.txt", "mine");
    const refused = await cover("--out", folder);
    expect(refused).toMatchObject({ status: 2, err: expect.stringContaining("--force") });
    expect(readdirSync(folder)).toHaveLength(2);

    expect(await cover("--out", folder, "--force")).toMatchObject({ status: 0 });
    const { runs } = JSON.parse(readFileSync(join(folder, "cover.json"), "utf8"));
    const files = runs.map(({ file }: { file: string }) => file);
    expect(readdirSync(folder).toSorted()).toEqual([...files, "cover.json", "notes.txt"]);
  });

  it("writes nothing for a violated model, even if the violation is expected", async () => {
    const folder = join(temporaryFolder(), "runs");
    const args = ["cover", "two-phase-commit", "--bug", "decides-on-first-vote", "--out", folder];
    const { status, out } = await strategosHere(args);
    expect(status).toBe(1);
    expect(out).toContain("violates validity-commit");
    expect(out).toContain("--property validity-commit --out trace");
    expect(existsSync(folder)).toBe(false);
  });

  it("names the properties that --property leaves out", async () => {
    const { status, out } = await cover("--property", "charges");
    expect(status).toBe(0);
    expect(unwrapped(out)).toContain("a run may violate what was not checked: charged-once");
  });
});

/** Tests `strategos test` end to end, with the built program and the example nodes. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "vitest";
import { executePage, pageAt } from "../docs/page.ts";
import { Project } from "../docs/project.ts";
import { nodeThat } from "../harness/maelstrom/programs.ts";
import { ended, start } from "../support/processes.ts";
import { main, root, strategos, temporaryFolder } from "./strategos.ts";

/** A folder, and a function that runs a short test of an example node in it. */
const inFolder = () => {
  const cwd = temporaryFolder();
  const test = (node: string, flags: string) => {
    const bin = join(root, "examples/nodes", node);
    const usual = ["--bin", bin, "--node-count", "2", "--time-limit", "2"];
    return strategos(["test", ...usual, ...flags.split(" ")], { cwd });
  };
  return { cwd, test, read: (file: string) => readFileSync(join(cwd, file), "utf8") };
};

describe.concurrent("test", () => {
  it("keeps a run in a folder of its own, and prints the same report", async ({ expect }) => {
    const { cwd, test, read } = inFolder();
    const { status, out } = await test("echo.mjs", "-w echo --json");
    expect(status).toBe(0);
    expect(readdirSync(join(cwd, ".strategos/latest")).toSorted().join(" ")).toBe(
      "history.jsonl junit.xml messages.jsonl node-logs nodes test.html test.json",
    );
    expect(JSON.parse(read(".strategos/latest/test.json"))).toMatchObject(JSON.parse(out));
    expect((await strategos(["linearize", ".strategos/latest"], { cwd })).status).toBe(0);
  });

  it("stops at the first failing run, and prints a command for its faults", async ({ expect }) => {
    const { cwd, test, read } = inFolder();
    const { status, out } = await test(
      "echo.mjs",
      "-w echo --seed 7 --test-count 3 --out run shouts",
    );
    expect(status).toBe(1);
    expect(out).toMatch(
      /same faults:\s+npx strategos test .* --workload echo --seed 7 -- shouts\n$/,
    );
    expect(read("run/junit.xml")).toContain("<failure");
    expect((await strategos(["linearize", "run"], { cwd })).status).toBe(1);
  });

  it("gives consecutive seeds to repeated runs, and replaces one only with --force", async ({
    expect,
  }) => {
    const { test, read } = inFolder();
    const { err } = await test("echo.mjs", "-w echo --seed 7 --test-count 2 --out run");
    expect(err).toContain("run 1 of 2: passed with seed 7");
    expect(JSON.parse(read("run/test.json")).bounds.seed).toBe(8);
    expect((await test("echo.mjs", "-w echo --out run")).err).toContain("--force replaces it");
    const again = await test("echo.mjs", "-w echo --out run --force --format junit --log-net-recv");
    expect([again.status, again.out]).toEqual([0, read("run/junit.xml")]);
    expect(again.err).toContain('c0 -> n1 {"type":"init"');
  });

  it("catches error 20 for a key that exists, as linearize does in its folder", async ({
    expect,
  }) => {
    const cwd = temporaryFolder();
    const [node, ...args] = nodeThat(`const { type, key, value, from, to } = body;
      const values = (globalThis.values ??= {});
      if (type === "read" ? !(key in values) : type === "cas" && values[key] !== from)
        return reply({ type: "error", code: 20 });
      if (type !== "read") values[key] = value ?? to;
      reply({ value: values[key] });`);
    const flags =
      "-w lin-kv --node-count 1 --concurrency 1 --time-limit 2 --rate 500 --seed 1 --out run";
    const run = await strategos(["test", ...flags.split(" "), "--bin", node!, "--", ...args], {
      cwd,
    });
    for (const { status, out } of [run, await strategos(["linearize", "run"], { cwd })])
      expect([status, out]).toEqual([1, expect.stringMatching(/absent.*FAIL.*not linearizable/s)]);
  });

  it("says of a pass that it is a sample, and which faults it lacks", async ({ expect }) => {
    const { test, read } = inFolder();
    const { out } = await test("echo.mjs", "-w echo --nemesis crash --seed 1 --out run");
    expect(out).toContain("PASS (a sample)");
    expect(out).toMatch(/not\s+tried:\s+pause,\s+clock\s+skew.*SIGKILL/s);
    expect(JSON.parse(read("run/test.json")).assumptions).toEqual([
      expect.stringContaining("one sample"),
      "no fault occurs but crash, one at a time (not tried: pause, clock skew)",
      expect.stringContaining("SIGKILL keeps unsynced files"),
    ]);
  });

  it("calls a run vacuous in which the node supports nothing", async ({ expect }) => {
    const { status, out } = await inFolder().test("echo.mjs", "-w unique-ids");
    expect([status, out]).toEqual([1, expect.stringContaining("vacuous")]);
  });

  it("reports a program that cannot start with status 2", async ({ expect }) => {
    const { status, out } = await inFolder().test("missing.mjs", "-w echo");
    expect([status, out]).toEqual([2, expect.stringContaining("n0: cannot start")]);
  });

  it.for(["SIGINT", "SIGTERM"] as const)(
    "reports what it has after %s",
    async (signal, { expect }) => {
      const bin = join(root, "examples/nodes/echo.mjs");
      const flags =
        "-w echo --node-count 1 --time-limit 500 --availability total --log-net-recv --json";
      const child = start(process.execPath, [main, "test", "--bin", bin, ...flags.split(" ")], {
        cwd: temporaryFolder(),
      });
      const result = ended(child);
      child.stderr!.on(
        "data",
        (text: string) => text.includes("echo_ok") && !child.killed && child.kill(signal),
      );
      const { status, out } = await result;
      expect([status, JSON.parse(out).reasons]).toEqual([3, ["the run was interrupted"]]);
    },
  );

  it("does what its guide shows", async ({ expect }) => {
    const page = pageAt("docs/code/harness.md") + pageAt("docs/code/real-servers.md");
    expect(await executePage(page, new Project())).toBe(page);
  });
});

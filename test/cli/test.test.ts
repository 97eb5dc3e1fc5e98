/** Tests how `strategos test` treats its flags and its folder; no node is started. */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { unusedFlagWarnings, programOptions } from "../../checks/cli/options/program-options.ts";
import { strategosHere, temporaryFolder } from "./strategos.ts";

describe("test", () => {
  it.for([
    ["-w raft", "--workload: expected one of echo, unique-ids"],
    ["--nemesis partition,crsh", 'unknown fault "crsh"; did you mean "crash"?'],
    ["--nemesis partition crash", '"crash" would go to the program: list it in --fault'],
    ["--fault partition oneWay", '"oneWay" would go to the program'],
    ["--nemesis drop kill,pause -- x", '"kill,pause" would go to the program'],
    ["-w txn-rw-register --consistency-models pl-2 serializable", "in --consistency,"],
    ["--force stale-reads serializable -- crash", "--force is for --out only"],
    ["--fault crash=2", '--fault: write crash without "=2": only a world has budgets'],
    ["--concurrency 2x", "--concurrency: expected a number of clients"],
    ["--concurrency 9999n", "--concurrency: expected at most 10000"],
    ["--node-count 0", "--nodes: expected a whole number of at least 1"],
    ["--node-count 5000", "--nodes: expected at most 200"],
    ["--nodes n1,../n2", "--nodes: expected distinct names that begin with n"],
    ["--nodes n1,n1", "--nodes: expected distinct names"],
    ["--rate -1", "--rate: expected a number of at least 0"],
    ["--time-limit 0", "--time-limit: expected a number of seconds above 0"],
    ["--availability 2", "--availability: expected total or a number from 0 to 1"],
    ["--consistency-models serializable", "is for workloads of transactions, not lin-kv"],
    ["-w txn-list-append --consistency-models causal", 'the level "causal" is not supported'],
    ["--seed 4294967296", "--seed: expected a whole number up to"],
    ["--json --format junit", "--json is --format json"],
    ["--unlogged Tick", "--unlogged needs --model"],
    ["--model two-phase-commit --unlogged Tick", 'unlogged: unknown event "Tick"'],
    ["--force", "--force is for --out only"],
  ])("refuses %s, and writes nothing", async ([flags, message]) => {
    const cwd = temporaryFolder();
    const args = ["test", "--bin", "true", ...flags!.split(" ")];
    expect(await strategosHere(args, { cwd })).toMatchObject({
      status: 2,
      err: expect.stringContaining(message!),
    });
    expect(readdirSync(cwd)).toEqual([]);
  });

  it("asks for the program", async () => {
    expect((await strategosHere(["test"])).err).toContain("as in --bin ./my-node");
  });

  it("takes Maelstrom's ways to give nodes and clients", () => {
    const options = (flags: object) => programOptions([], { bin: "x", ...flags });
    expect(options({ nodes: "n1, n2", concurrency: "3n" })).toMatchObject({
      names: ["n1", "n2"],
      concurrency: 6,
    });
    expect(options({ nodes: "n1", nodeCount: 2, concurrency: "3" })).toMatchObject({
      names: ["n0", "n1"],
      concurrency: 3,
    });
  });

  it("warns of flags that a run has no use for", () => {
    expect(unusedFlagWarnings({ nodes: "n1,n2", nodeCount: 1 })).toEqual([
      "--nodes has no effect with --node-count",
    ]);
    const flags = { topology: "line", keyCount: 2, nemesisInterval: 1 } as const;
    expect(unusedFlagWarnings({ ...flags, workload: "kafka" })).toEqual([
      "--topology has no effect in the workload kafka",
      "--nemesis-interval has no effect without --fault",
    ]);
    expect(unusedFlagWarnings({ ...flags, workload: "broadcast", fault: ["drop"] })).toEqual([
      "--key-count has no effect in the workload broadcast",
    ]);
  });

  it("never clears a folder that is not a run's, even with --force", async () => {
    const cwd = temporaryFolder();
    mkdirSync(join(cwd, "nodes"));
    writeFileSync(join(cwd, "nodes/mine.py"), "");
    const args = ["test", "--bin", "true", "--out", ".", "--force"];
    const { status, err } = await strategosHere(args, { cwd });
    expect([status, err]).toEqual([2, expect.stringContaining("holds other files")]);
    expect(existsSync(join(cwd, "nodes/mine.py"))).toBe(true);
  });
});

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { withFaults } from "../../checks/cli/options/fault-flags.ts";
import { root, strategosHere, write } from "./strategos.ts";
import { counterFolder, lastCommandIn } from "./worlds.ts";

/** From sources, `strategos/sim` would compile the whole simulator a second time. */
const WORLD = join(root, "checks/sim/world/world.ts");
const RACY = "export default counter(false);";
const ATOMIC = "export default counter(true);";

const project = (...lines: readonly string[]) => {
  const cwd = counterFolder(WORLD, ...lines);
  const run = (...args: readonly string[]) => strategosHere(args, { cwd });
  const simulate = (...args: readonly string[]) => run("simulate", "counter.ts", ...args);
  const report = async (...args: readonly string[]) =>
    JSON.parse((await simulate(...args, "--json")).out);
  return { cwd, run, simulate, report };
};

const refusal = (message: string) => ({ status: 2, out: "", err: `strategos: ${message}\n` });

describe("simulate with a world", () => {
  it("exits with 1 for a violation, and ends with the command that replays it", async () => {
    const { run, simulate, report } = project(ATOMIC);
    const flags = ["--fault", "crash.a=1", "--property", "at most two", "--duration", "500"];
    const { status, out, err } = await simulate(...flags, "--seed", "3");
    expect({ status, err }).toEqual({
      status: 1,
      err: expect.stringMatching(/^[^\n]*found a violation[^\n]*\n$/),
    });
    expect(out).toMatch(/^FAIL  counter: run \d+ violates "at most two"/m);
    const found = await report(...flags, "--seed", "3");
    const again = lastCommandIn(out);
    expect(again).toEqual(["simulate", "counter.ts", ...flags, "--replay", found.schedule.token]);
    const replayed = await run(...again, "--json");
    expect(replayed.status).toBe(1);
    expect(JSON.parse(replayed.out)).toMatchObject({
      search: { runs: 1 },
      bounds: { faults: { crash: { a: 1 } }, duration: 500 },
      counterexample: found.counterexample,
    });
  });

  it.each([
    [ATOMIC, ["--runs", "60"], 0, { verdict: "holds-within-bounds", search: { runs: 60 } }],
    [ATOMIC, ["--deviations", "2"], 0, { search: { complete: 2, random: 0 } }],
    [RACY, ["--deviations", "0"], 0, { verdict: "nothing-found", search: { runs: 1 } }],
    [RACY, ["--runs", "9", "--property", "at most two"], 0, { property: null }],
    [
      RACY,
      ["--runs", "9", "--fault", "slow-disk=1", "--property", "at most two"],
      1,
      { verdict: "vacuous" },
    ],
    [ATOMIC, ["--runs", "1000000", "--timeout", "0.05"], 3, { stopped: "time" }],
    [ATOMIC, ["--steps", "3"], 2, { verdict: "invalid-model" }],
  ])("%s with %j exits with %i", async (line, flags, status, fields) => {
    const result = await project(line).simulate(...flags, "--json");
    expect(JSON.parse(result.out)).toMatchObject({ module: "counter.ts", ...fields });
    expect(result.status).toBe(status);
  });

  it("prints the output of an invalid world's hosts beside its JSON", async () => {
    const { simulate } = project(
      'export default world((w) => w.host("a", async (host) => {',
      '  console.log("last words");',
      "  await host.sleep(5);",
      '  w.always("late", () => true);',
      "}));",
    );
    const { out, err } = await simulate("--json");
    expect(JSON.parse(out)).toMatchObject({ verdict: "invalid-model" });
    expect(err).toMatch(/last words[^]*--replay /);
  });

  it("reports a problem once, with its line and the command that repeats it", async () => {
    const { run, simulate } = project(
      'export default world((w) => w.host("a", async (host) => {',
      "  await host.sleep(5);",
      '  if (w.now > 7) w.always("late", () => true);',
      "}));",
    );
    const result = await simulate();
    expect(result.status).toBe(2);
    expect(result.err).toMatch(/^strategos: counter: counter\.ts:18: w\.always .*\n$/);
    expect(result.out).toMatch(/^ERROR  counter: .*cannot be simulated\n.*\n.*--replay '.+'\n$/);
    expect(await run(...lastCommandIn(result.out))).toEqual(result);
  });
});

describe("the choice of a world", () => {
  const [racy, atomic] = [
    "export const racy = counter(false);",
    "export const atomic = counter(true);",
  ];

  it.each([
    [[racy, "export const other = 1;"], [], "racy"],
    [[racy, ATOMIC], [], "default"],
    [[racy, ATOMIC], ["--world", "racy"], "racy"],
    [[racy, "export default { racy };"], [], "racy"],
  ])("among %j with %j is %s", async (lines, flags, exported) => {
    expect(await project(...lines).report("--runs", "60", ...flags)).toMatchObject({
      exported,
      verdict: exported === "racy" ? "violated" : "holds-within-bounds",
    });
  });

  it("is required if there are several, and kept for a replay", async () => {
    const { run, simulate } = project(racy, atomic);
    expect(await simulate()).toEqual(
      refusal("counter.ts exports several worlds; choose one with --world (known: atomic, racy)"),
    );
    expect((await simulate("--world", "rac")).err).toContain('did you mean "racy"?');
    const { out } = await simulate("--world", "racy");
    expect((await run(...lastCommandIn(out))).status).toBe(1);
  });

  it("says what to export if there is none", async () => {
    expect((await project("counter(true);").simulate()).err).toMatch(
      /^strategos: counter\.ts exports no model or world: export the result of world\(/,
    );
  });

  it("says how to run a test file", async () => {
    const { simulate } = project('test("adds", () => expect(counter(true)).toHold());');
    expect((await simulate()).err).toMatch(/^strategos: counter\.ts is a test file: run it with /);
  });
});

describe("misuse with a world", () => {
  it.each([
    [["--bug", "x"], "--bug is for models only, and counter.ts exports a world"],
    [["--max-memory", "9"], "--max-memory is for models only"],
    [["--fault", "crash=x"], '--fault: expected NAME[=N] or NAME.HOST[=N], actual "crash=x"'],
    [["--fault", "crahs=1"], '--fault: unknown fault "crahs"; did you mean "crash"?'],
    [["--fault", "crash=1", "--fault", "crash.a=1"], "--fault: crash is given twice for a"],
    [["--fault", "crash.c=1"], 'unknown host "c"'],
    [["--property", "lost"], 'unknown property "lost"'],
    [["--replay", "x"], "--replay: a token starts with its seed"],
    [["--replay", "1", "--seed", "2"], "--seed: a replay runs one schedule"],
    [["--runs", "1000000000"], "--runs: expected a whole number up to 10000000,"],
  ])("refuses %j, and leaves no folder", async (flags, message) => {
    const { cwd, simulate } = project(RACY);
    const { status, out, err } = await simulate(...flags, "--out", "trace");
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain(message);
    expect(existsSync(join(cwd, "trace"))).toBe(false);
  });

  it("refuses an option for worlds with a model", async () => {
    expect(await strategosHere(["simulate", "raft", "--deviations", "1"])).toEqual(
      refusal("--deviations is for worlds only, and raft is a model"),
    );
  });

  it.each([[["check"]], [["check", "--all"]], [["list"]], [["conform"]], [["bounds"]], [[]]])(
    "points from %j to simulate",
    async (command) => {
      expect(await project(RACY).run(...command, "counter.ts")).toEqual(
        refusal("counter.ts exports a world, not a model; try: npx strategos simulate counter.ts"),
      );
    },
  );
});

describe("--fault", () => {
  it("overrides only the budgets that it names", () => {
    const sides = [["a"]];
    const own = { crash: { a: 1, b: 1 }, pause: 1, partition: { times: 1, sides }, oneWay: 1 };
    const flags = ["crash.b=0", "crash.db.local=2", "partition=3", "oneWay.a", "restart=unlimited"];
    expect(withFaults(own, flags)).toEqual({
      crash: { a: 1, b: 0, "db.local": 2 },
      pause: 1,
      partition: { times: 3, sides },
      oneWay: { a: 1 },
      restart: Infinity,
    });
  });
});

describe("a saved trace of a world", () => {
  it("is written once, and replays with the faults and properties of its search", async () => {
    const { cwd, run, simulate } = project("export const atomic = counter(true);");
    const flags = ["--fault", "crash=1", "--fault", "restart=unlimited", "--out", "out"];
    expect((await simulate(...flags)).out).toContain("wrote out/trace.json\n");
    expect((await simulate(...flags)).out).toContain("out/trace.json has the same trace");
    const names = ["trace.html", "trace.json", "trace.mmd", "trace.test.ts"];
    expect(readdirSync(join(cwd, "out"))).toEqual(expect.arrayContaining(names));
    expect(readFileSync(join(cwd, "out/trace.test.ts"), "utf8")).toContain('"../counter.js"');
    const { status, out } = await run("replay", "out/trace.json");
    expect(out).toMatch(/^REPRODUCED  .* still violates "at most two"$/m);
    expect(status).toBe(0);
    await run("replay", "out/trace.json", "--out", "again");
    expect(JSON.parse(readFileSync(join(cwd, "again/trace.json"), "utf8")).conclusion).toBe(
      "failed",
    );
  });

  it("no longer violates once the code is fixed", async () => {
    const { cwd, run, simulate } = project(RACY);
    write(cwd, "saved.json", (await simulate("--json")).out);
    expect((await run("saved.json")).status).toBe(0);
    const fixed = join(counterFolder(WORLD, ATOMIC), "counter.ts");
    const { status, out } = await run("replay", "saved.json", "--model", fixed);
    expect(out).toMatch(/^NOT REPRODUCED  .* no longer violates "no lost update"$/m);
    expect(status).toBe(1);
  });

  it("is refused if it has no counterexample", async () => {
    const { cwd, run, simulate } = project(ATOMIC);
    write(cwd, "saved.json", (await simulate("--json", "--deviations", "0")).out);
    expect(await run("replay", "saved.json")).toEqual(
      refusal("saved.json: contains no counterexample (its verdict is nothing-found)"),
    );
  });
});

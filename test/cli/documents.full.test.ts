import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { Ajv } from "ajv";
import { describe, expect, it } from "vitest";
import { cached } from "../../checks/base/collections.ts";
import { CYCLE, PASSING, runOf, STALE_READ } from "../reports/harness/runs.ts";
import { runs } from "../support/tiers.ts";
import { document, root, strategosHere as strategos, temporaryFolder, write } from "./strategos.ts";

const validatorOf = cached((name: string) => {
  const schema = JSON.parse(readFileSync(join(root, `docs/schemas/${name}.schema.json`), "utf8"));
  return new Ajv({ strict: false, code: { optimize: false } }).compile(schema);
});

/** Validates a document against its published JSON Schema; returns the errors, or null. */
const faultsOf = (name: string, value: unknown): unknown => {
  const validate = validatorOf(name);
  return validate(value) ? null : validate.errors;
};

describe("the output of --json matches its schema:", () => {
  const folder = temporaryFolder();
  const twoPhase = "test/reference/two-phase.ts";
  const generals = "models/traitors/oral-messages.ts";

  it.each([
    [["two-phase-commit"]],
    [["two-phase-commit", "--scenario", "coordinator-crashes"]],
    [["two-phase-commit", "--max-states", "5"]],
    [[twoPhase, "--bug", "commits-when-one-is-prepared"]],
    [[generals]],
    [[generals, "--nodes", "3", "--traitors", "2"]],
    [[generals, "--nodes", "7", "--traitors", "2"]],
    [[generals, "--nodes", "6", "--traitors", "2", "--method", "composition"]],
  ])("check %j", async (args) => {
    expect(faultsOf("check", await document(["check", ...args]))).toBeNull();
  });

  it.each([
    [["two-phase-commit", "commits"]],
    [["two-phase-commit", "commits", "--max-depth", "3"]],
  ])("witness %j", async (args) => {
    expect(faultsOf("witness", await document(["witness", ...args]))).toBeNull();
  });

  it.each([
    ["explained", { on: "Campaign" }],
    ["not-explained", { on: "Campaign", state: { term: 2 } }],
    ["vacuous", { state: { term: 0 } }],
  ])("validate, for a log that is %s", async (verdict, line) => {
    const log = write(folder, "log.jsonl", `${JSON.stringify({ node: "server1", ...line })}\n`);
    const report = await document(["validate", "raft-open", log]);
    expect(report).toMatchObject({ verdict });
    expect(faultsOf("validate", report)).toBeNull();
  });

  it("check --all --update of one model", async () => {
    const all = await document(["check", "--all", "two-phase-commit", "--update"]);
    expect(all).toMatchObject({ updated: [] });
    expect(faultsOf("check-all", all)).toBeNull();
  });

  // By default, run a third of one model's checks, which covers both state space search and the
  // dynamic programming for OM(m); nightly, run every model.
  const some = runs({ usual: ["oral-messages", "--shard", "1/3"], nightly: [] });

  it("check --all, if every result is as expected", async () => {
    const { status, out, err } = await strategos(["check", "--all", ...some, "--json"]);
    const all = JSON.parse(out);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(faultsOf("check-all", all)).toBeNull();
    expect(all.results.filter(({ ok }: { ok: boolean }) => !ok)).toEqual([]);
  });

  it.each([[["--nodes", "3..4"]], [["--nodes", "4", "--traitors", "1", "--max-states", "5"]]])(
    "bounds %j",
    async (args) => {
      expect(faultsOf("bounds", await document(["bounds", generals, ...args]))).toBeNull();
    },
  );

  it.each([
    [[]],
    [["--nodes", "4", "--traitors", "1"]],
    [["--nodes", "4", "--traitors", "0"]],
    [["--nodes", "3", "--traitors", "2"]],
    [["--max-states", "5"]],
    [["--nodes", "10", "--traitors", "3"]],
  ])("scenes %j", async (args) => {
    expect(faultsOf("scenes", await document(["scenes", generals, ...args]))).toBeNull();
  });

  it.each([
    [["two-phase-commit"]],
    [["two-phase-commit", "--max-states", "5"]],
    [["two-phase-commit", "--runs", "5"]],
    [[generals, "--impl", "impl/adapters/traitors/oral-messages.ts", "--runs", "5"]],
  ])("conform %j", async (args) => {
    expect(faultsOf("conform", await document(["conform", ...args]))).toBeNull();
  });

  it.each([[[]], [["--max-states", "5"]], [["--bug", "decides-on-first-vote"]]])(
    "cover %j",
    async (args) => {
      expect(faultsOf("cover", await document(["cover", "two-phase-commit", ...args]))).toBeNull();
    },
  );

  it("conform, if there are differences", async () => {
    const lines = [
      "const node = (state, error) => () => ({",
      "  take: () => { if (error) throw new Error(error); return []; },",
      "  state: () => state, restarted: node(state, error),",
      "});",
      'const coordinator = { phase: "idle", yes: new Set(), acknowledged: new Set() };',
      'const participant = node({ phase: "working", vote: "none" });',
    ];
    const idle = "export default { roles: { coordinator: node(coordinator), participant } };";
    const loud = idle.replace("(coordinator)", '(coordinator, "no")');
    for (const [name, last] of Object.entries({ idle, loud })) {
      const file = write(folder, `${name}.js`, ...lines, last);
      const differing = await document(["conform", "two-phase-commit", "--impl", file]);
      expect(differing).toMatchObject({ results: [{ verdict: "differs" }, {}, {}, {}] });
      expect(faultsOf("conform", differing)).toBeNull();
    }
  });

  it("list", async () => {
    const all = await document(["list"]);
    const one = await document(["list", twoPhase]);
    const rounds = await document(["list", generals]);
    const faults = [all, one, rounds].map((listed) => faultsOf("list", listed));
    expect(faults).toEqual([null, null, null]);
    expect(JSON.stringify(rounds)).toContain('"network":"rounds"');
    const models = all["models"] as readonly { readonly name: string }[];
    expect(models.map(({ name }) => name)).toContain("two-phase-commit");
    expect(one).toMatchObject({ models: [{ parameters: [{ name: "rms", range: "1..20" }] }] });
  });

  it("split-brain", async () => {
    expect(faultsOf("split-brain", await document(["split-brain", "raft"]))).toBeNull();
  });

  it("transactions", async () => {
    const history = '{:type :ok, :value [[:append "x" 1] [:r "x" []]]}';
    const file = write(folder, "history.edn", history);
    expect(faultsOf("transactions", await document(["transactions", file]))).toBeNull();
  });

  it.each(["three-phase-commit", "cap-register"])("compare %s", async (name) => {
    expect(faultsOf("compare", await document(["compare", name]))).toBeNull();
  });

  it.each([
    ["a pass", PASSING],
    ["a stale read", STALE_READ],
    ["a cycle of transactions", CYCLE],
  ])("test, for %s", async (_, script) => {
    const { report } = await runOf(script);
    expect(faultsOf("test", JSON.parse(JSON.stringify(report)))).toBeNull();
  });

  it("gallery", async () => {
    for (const names of [["figure-8"], []])
      expect(faultsOf("gallery", await document(["gallery", ...names]))).toBeNull();
  });

  it("init", async () => {
    const project = temporaryFolder();
    write(project, "package.json", "{}");
    const { out } = await strategos(["init", "--json"], { cwd: project });
    const written = JSON.parse(out);
    expect(faultsOf("init", written)).toBeNull();
    expect(written).toEqual({
      version: 1,
      files: ["models/lock.mjs", "test/lock.test.mjs"],
      scripts: { check: "strategos check" },
    });
  });

  it("replay", async () => {
    const bug = ["--bug", "decides-on-first-vote"];
    const { out } = await strategos(["check", "two-phase-commit", ...bug, "--json"]);
    const file = write(folder, "trace.json", out);
    expect(faultsOf("replay", await document(["replay", file]))).toBeNull();
  });
});

describe("a file of --out", () => {
  const folder = temporaryFolder();

  it.each([
    ["check", ["two-phase-commit", "--bug", "decides-on-first-vote"]],
    ["witness", ["two-phase-commit", "commits"]],
  ])("of %s matches its $schema, which the package exports", async (command, args) => {
    await strategos([command, ...args, "--out", join(folder, command)]);
    const file = readFileSync(join(folder, command, "trace.json"), "utf8");
    const { $schema } = JSON.parse(file);
    expect(import.meta.resolve($schema)).toBe(
      pathToFileURL(join(root, `docs/schemas/${command}.schema.json`)).href,
    );
    expect(faultsOf(command, JSON.parse(file))).toBeNull();
  });
});

describe("the text output of list", () => {
  it("lists the models, and the scenarios, properties and bugs of one model", async () => {
    const all = await strategos(["list"]);
    const one = await strategos(["list", "two-phase-commit"]);
    expect(all.out).toMatch(/^two-phase-commit +\d+ scenarios +\d+ bugs/m);
    expect(one.out).toContain("participants  1..20");
    expect(one.out).toContain("roles\n  coordinator\n  participant\n");
    expect(one.out).toMatch(/nobody-crashes .*holds/);
    expect(one.out).toMatch(/nobody-blocked +atQuiescence/);
    expect(one.out).toMatch(/decides-on-first-vote +violates atomicity of nobody-crashes/);
  });

  it("shows why the nodes of a role are ordered rather than symmetric", async () => {
    const { out } = await strategos(["list", "models/commit/three-phase-commit.ts"]);
    expect(out).toContain(
      "roles\n  coordinator\n  participant  ordered: participants become backup coordinator in a fixed order\n",
    );
  });

  it("marks synchronous models, and gives their trace lengths in messages", async () => {
    const { out } = await strategos(["list", "models/traitors/oral-messages.ts"]);
    expect(out).toMatch(/one-traitor +nodes = 3; .*; synchronous rounds: violates/);
    expect(out).toMatch(/ violates ic2 in 2\s+messages\n/);
    expect(out).toMatch(/one-round-too-few +violates ic1 of \S+ in 3 messages/);
    expect(out).toContain("traitors  0..nodes");
  });
});

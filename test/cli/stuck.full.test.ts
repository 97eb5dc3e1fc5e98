/** Tests that `--timeout` and Ctrl-C stop and name a function of the user that never returns. */
import { describe, it } from "vitest";
import { Project } from "../docs/project.ts";
import { strategos, temporaryFolder, write } from "./strategos.ts";

/** Blocks as a loop does, but leaves the cores to other tests. */
const BLOCK = "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);";
const DOMAIN = 'process.getBuiltinModule("node:domain")';
const pressIn = (pid: string): string => `process.kill(process.${pid}, "SIGINT");`;

/** A model whose function `where` runs `code` on line 4. The rule does so unless `nodes` is 3. */
const stuck = (where: string, code: string): readonly string[] => [
  'import { always, become, int, Schema as S, sometimes, vocabulary } from "strategos/model";',
  "type Unused = { readonly shifts: 'no line' };",
  "const at = (name: string, when = true): true => {",
  `  if (name === "${where}" && when) { ${code} }`,
  "  return true;",
  "};",
  'at("load");',
  "const { model, observe, rules } = vocabulary({",
  "  parameters: S.Struct({ nodes: int(1, 3), traitors: int(0, 0) }),",
  "  roles: { one: {",
  '    state: S.Struct({ n: int(0, 9).pipe(S.filter((n) => at("filter", n === 2))) }),',
  "    requests: { Add: { by: int(1, 1) } },",
  "  } },",
  "});",
  "const Add = ({ n }, _, { parameters: { nodes } }) =>",
  '  at("rule", n === 2 && nodes < 3) && n < 4 ? become({ n: n + 1 }) : null;',
  'const seen = observe({ one: ({ n }) => at("observation", n === 2) && n });',
  "const sized = (nodes) => ({ parameters: { nodes, traitors: 0 } });",
  "export default model({",
  '  name: "m", source: "none", traitors: "traitors", population: () => ({ one: 1 }),',
  '  initial: { one: () => at("initial") && [become({ n: 0 })] },',
  "  rules: { one: rules.one({ Add }) },",
  "  properties: {",
  '    low: always(seen, ({ one }) => at("property", one[0] === 2) && one[0] <= 4),',
  "    full: sometimes(seen, ({ one }) => one[0] === 4),",
  "  },",
  "  scenarios: { a: sized(1), b: sized(2), c: sized(3) },",
  "  bugs: {},",
  "});",
];

const run = (where: string, code: string, command: string, files: Record<string, string> = {}) => {
  const cwd = temporaryFolder();
  write(cwd, "m.ts", ...stuck(where, code));
  for (const [name, text] of Object.entries(files)) write(cwd, name, text);
  return strategos(command.split(" "), { cwd });
};

const LATE = "it has not returned 3 s after the timeout";
const INPUTS = "(node one, event Add {by: 1})";
const IN_RULE = `m.ts:4: one.Add: ${LATE} ${INPUTS}`;

describe.concurrent("--timeout", () => {
  it.for([
    ["an empty loop", "for (;;);"],
    ["a loop that catches", "for (;;) try { for (;;); } catch {} finally { continue; }"],
    ["a regular expression", '/^(a+)+$/.test("a".repeat(99) + "b");'],
    ["a call after `node:domain` is loaded", `${DOMAIN}; ${BLOCK}`],
    [
      "a call in a domain, as in the REPL,",
      `${DOMAIN}.create().on("error", String).enter(); ${BLOCK}`,
    ],
  ])("stops %s in a rule", async ([, code], { expect }) => {
    const { status, out, err } = await run("rule", code!, "check m.ts --timeout 2 --json");
    expect({ status, err }).toEqual({ status: 3, err: `strategos: m, a: ${IN_RULE}\n` });
    expect(JSON.parse(out)).toMatchObject({
      verdict: "budget-exceeded",
      stopped: "time",
      problem: { rule: "one.Add", event: "Add {by: 1}", source: "m.ts:4" },
    });
  });

  it("stops a loop that allocates before it fills the heap", async ({ expect }) => {
    const code = "for (const all = []; ; ) all.push([all.length]);";
    const { status, err } = await run("rule", code, "check m.ts --timeout 500");
    expect(status).toBe(3);
    expect(err).toContain("m.ts:4: one.Add: it keeps allocating memory, and has not returned");
  });

  it.for([
    ["property", "property low"],
    ["observation", "observation of one"],
    ["initial", "initial.one"],
    ["filter", "the filter of a schema"],
    ["load", "the module's top-level code"],
  ])("names the function: %s", async ([where, name], { expect }) => {
    const { status, err } = await run(where!, BLOCK, "check m.ts --timeout 2");
    expect(status).toBe(3);
    expect(err).toMatch(new RegExp(`m.ts:4: .*${name}.*: ${LATE}\n$`));
  });

  const add = (n: number) =>
    JSON.stringify({ node: "one", on: "Add", fields: { by: 1 }, state: { n } });
  const files = {
    "one.jsonl": [1, 2, 3].map(add).join("\n"),
    "impl.ts": `export default { roles: { one: () => { ${BLOCK} } } };`,
  };

  it.for([
    ["simulate m.ts", IN_RULE],
    ["simulate m.ts --no-guided", IN_RULE],
    ["witness m.ts full", IN_RULE],
    ["bounds m.ts --nodes 2..3 --traitors 0", IN_RULE],
    ["validate m.ts one.jsonl", IN_RULE],
    ["conform m.ts --impl impl.ts --scenario c", `impl.ts:1: the implementation: ${LATE}`],
  ])("ends with a document: %s", async ([command, line], { expect }) => {
    const { status, out, err } = await run("rule", BLOCK, `${command} --timeout 2 --json`, files);
    expect(err).toContain(line);
    expect(status).toBe(3);
    expect(JSON.parse(out)).toHaveProperty("version", 1);
  });

  it("is no pass even if it is expected", async ({ expect }) => {
    const { status } = await run("rule", BLOCK, "check m.ts --timeout 2 --expect budget-exceeded");
    expect(status).toBe(3);
  });

  it.for([1, 2])("lets the other checks finish, with %i jobs", async (jobs, { expect }) => {
    const command = `check --all m.ts --jobs ${jobs} --timeout 5`;
    const { status, out, err } = await run("rule", BLOCK, command);
    expect({ status, err }).toEqual({ status: 3, err: "" });
    expect(out.split(IN_RULE)).toHaveLength(3);
    expect(out).toContain("ok    m c  holds-within-bounds, 5 states");
  });
});

describe.concurrent("Ctrl-C", () => {
  const INTERRUPTED = "it has not returned 3 s after the interrupt";
  /** Waits, so that the thread which receives the signal has started even on a busy machine. */
  const PRESS = `${BLOCK.replace("0, 0)", "0, 0, 3000)")} ${pressIn("pid")} ${BLOCK}`;

  it("names a rule at once, and then stops it with a report", async ({ expect }) => {
    const { status, out, err } = await run("rule", PRESS, "check m.ts --json");
    expect(err).toBe(
      "strategos: waiting for one.Add (m.ts:4) to return\n" +
        `strategos: m, a: m.ts:4: one.Add: ${INTERRUPTED} ${INPUTS}\n`,
    );
    expect([status, JSON.parse(out).stopped]).toEqual([3, "interrupt"]);
  });

  it("stops a module that never loads", async ({ expect }) => {
    const { status, out, err } = await run("load", PRESS, "check m.ts");
    expect(err).toContain(`m.ts:4: the module's top-level code: ${INTERRUPTED}\n`);
    expect({ status, out }).toEqual({ status: 130, out: "" });
  });

  it("stops a rule in a worker process, which gets no signal", async ({ expect }) => {
    // The main process has an infinite search, so a worker takes the second check.
    const code = `if (process.argv[2] !== "check") { ${pressIn("ppid")} ${BLOCK} }`;
    const cwd = temporaryFolder();
    const lines = stuck("rule", code).map((line) =>
      line.replace("n === 2 && nodes < 3) && n < 4", "n === 0 && nodes < 3) && n < 1e9"),
    );
    write(
      cwd,
      "m.ts",
      ...lines.map((line) => line.replace("int(0, 9)", "int(0, 1e9)").replace("<= 4", "<= 1e9")),
    );
    const { status, out } = await strategos(["check", "--all", "m.ts", "--jobs", "2"], { cwd });
    expect(out).toMatch(
      /stop {2}m a {2}interrupted.*\nstop {2}m b .*\n +m.ts:4: one.Add: it has not/,
    );
    expect(status).toBe(3);
  });
});

const VITEST = `import { AsyncLocalStorage } from "node:async_hooks";
import { check } from "strategos";
import { expect, test } from "vitest";
import model from "./m.ts";
const now = Date.now;
test("a loop is named", async () => {
  const report = await new AsyncLocalStorage().run(1, () => check(model, { timeout: 2 }));
  expect(report).toMatchObject({ verdict: "budget-exceeded", problem: { source: "m.ts:4" } });
}, 500_000);
test("globals are restored, and later checks work", async () => {
  expect([Date.now === now, new Set([[1]]).has([1])]).toEqual([true, false]);
  expect((await check(model, { scenario: "c" })).verdict).toBe("holds-within-bounds");
}, 500_000);`;

it.concurrent.for(["forks", "threads"])(
  "the timeout of `check` stops a rule in Vitest's pool %s",
  async (pool, { expect }) => {
    const project = new Project();
    project.write("a.test.ts", VITEST);
    project.write("m.ts", stuck("rule", "for (;;);").join("\n"));
    const [ran] = await project.run([`npx vitest run --pool ${pool}`]);
    expect(ran!.text).toContain("Tests  2 passed");
    expect(ran!.text).not.toContain("Unhandled");
  },
);

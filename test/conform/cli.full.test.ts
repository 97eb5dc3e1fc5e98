import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { type ConformResult, reproduce } from "../../checks/index.ts";
import { implementations } from "../../impl/index.ts";
import { catalogue } from "../../models/index.ts";
import { document, strategos, strategosHere, temporaryFolder, write } from "../cli/strategos.ts";

const folder = temporaryFolder();

const counting = (name: string, ...tick: readonly string[]): string =>
  write(
    folder,
    name,
    'import type { Adapter } from "strategos/adapter";',
    "const adapter: Adapter = {",
    "  roles: {",
    "    counter: () => {",
    "      let count = 0;",
    "      return {",
    "        take: ({ tag }) => {",
    ...tick.map((line) => `          ${line}`),
    "          return [];",
    "        },",
    "        state: () => ({ count }),",
    "      };",
    "    },",
    "  },",
    "};",
    "export default adapter;",
  );

const model = write(
  folder,
  "counter.ts",
  'import { Schema as S } from "@effect/schema";',
  'import { become, int, vocabulary } from "strategos/model";',
  "const { model, rules } = vocabulary({",
  "  parameters: S.Struct({ most: int(1, 9) }),",
  '  roles: { counter: { state: S.Struct({ count: int(0, "most") }), timers: { Tick: {} } } },',
  "});",
  "const counter = rules.counter({",
  "  Tick: ({ count }, _, { parameters }) =>",
  "    count < parameters.most ? become({ count: count + 1 }) : null,",
  "});",
  "export default model({",
  '  name: "counter", source: "fingers", population: () => ({ counter: 1 }),',
  "  initial: { counter: () => [become({ count: 0 })] }, rules: { counter }, properties: {},",
  "  scenarios: { few: { parameters: { most: 2 } }, many: { parameters: { most: 5 } } }, bugs: {},",
  "});",
);
const counter = counting("upto5.ts", 'if (tag === "Tick" && count < 5) count++;');

describe("strategos conform", () => {
  it("reports what was compared in each scenario, and exits with 0 if it conforms", async () => {
    const { status, out, err } = await strategosHere(["conform", "two-phase-commit", "--verbose"]);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toContain("two-phase-commit, compared with its implementation\n");
    expect(out).toMatch(/ nobody-crashes +matches: 543 combinations at 4 nodes, 6,623 states, \d/);
    expect(out.replaceAll(/\s+/g, " ")).toMatch(
      /PASS two-phase-commit: the code matches the model in all .* covered 4 scenarios not covered other ways to reach a state.*; larger bounds; .* --runs 1000 $/,
    );
    expect(out).not.toMatch(/\bproved|\bproven|\[\d+m/);
    expect(Math.max(...out.split("\n").map((line) => line.length))).toBeLessThanOrEqual(100);
  });

  it("prints a difference with the command that reproduces it, and exits with 1", async () => {
    const args = ["conform", model, "--impl", counter];
    const { status, out, err } = await strategosHere(args);
    expect({ status, err }).toEqual({ status: 1, err: "" });
    expect(out).toMatch(/ few +differs\n/);
    expect(out).toMatch(/^bounds {2}most = 2; .*\ncounterexample: a difference after 2 steps\n/m);
    expect(out).toMatch(/ 1 {2}● {4}counter on expiry of Tick\n +│ +count: 0 -> 1 {2}line 8\n/);
    expect(out).toMatch(/\nthen counter handles the expiry of Tick {2}\S+:8\n/);
    expect(out).toContain("  before           {count: 2}\n");
    expect(out).toContain("  model            ignores it: {count: 2}, sends nothing\n");
    expect(out).toContain("  implementation   its state is outside the schema: count: ");
    expect(out).toContain("  differs in       state.count\n");
    const again = `npx strategos conform ${model} --impl ${counter} --scenario few`;
    expect(out.endsWith(`  ${again}\n`)).toBe(true);
    expect(out).toMatch(/ many +matches\n/);
    expect(out).toMatch(/\n\nFAIL .* in 1 of 2 scenarios\n +in few, when counter .* state.count\n/);
    expect((await strategosHere(again.split(" ").slice(2))).status).toBe(1);
  });

  it("compares only the named scenario, or the first if parameters are given", async () => {
    const many = await document(["conform", model, "--impl", counter, "--scenario", "many"]);
    const other = await document(["conform", model, "--impl", counter, "--param", "most=5"]);
    const summary = (results: unknown): unknown =>
      (results as readonly ConformResult[]).map(({ scenario, parameters, verdict }) => [
        scenario,
        parameters,
        verdict,
      ]);
    expect(summary(many["results"])).toEqual([["many", { most: 5 }, "conforms-within-bounds"]]);
    expect(summary(other["results"])).toEqual([["few", { most: 5 }, "conforms-within-bounds"]]);
  });

  it("finds the same difference with random runs, and prints their seed", async () => {
    const twice = counting(
      "twice.ts",
      'if (tag === "Tick" && count < 5) count += count === 3 ? 2 : 1;',
    );
    const args = ["conform", model, "--impl", twice, "--scenario", "many", "--runs", "20"];
    const { status, out } = await strategosHere([...args, "--verbose"]);
    expect(status).toBe(1);
    expect(out).toMatch(/ events in \d+ random runs? of seed 1 at 1 node/);
    expect(out).toContain("counterexample: a difference after 3 steps\n");
    expect(out).toContain(`  npx strategos ${args.join(" ")} --seed 1\n`);
  });

  it("prints the line of the user's code that threw", async () => {
    const twice = counting("trouble.ts", 'if (count === 1) throw new Error("boom");', "count++;");
    const { status, out } = await strategosHere(["conform", model, "--impl", twice]);
    expect(status).toBe(1);
    expect(out).toMatch(/\n {2}implementation {3}it throws: boom \(\S*trouble\.ts:8\)\n/);
  });

  it('reports a difference with an empty path as "at the first event"', async () => {
    const idle = counting("idle.ts", 'if (tag === "never") count++;');
    const { out } = await strategosHere(["conform", model, "--impl", idle]);
    expect(out).toContain(
      "\ncounterexample: a difference at the first event\n\nthen counter handles the expiry",
    );
  });

  it("exits with 3 at a limit, and reports that the remaining states are untested", async () => {
    const { status, out } = await strategosHere([
      "conform",
      "two-phase-commit",
      "--max-states",
      "9",
    ]);
    expect(status).toBe(3);
    expect(out).toMatch(/^INCOMPLETE .* stopped by --max-states 9, with no difference so far$/m);
    expect(out).toMatch(/not covered +the rest of .*nobody-crashes/s);
  });

  it("exits with 3 after Ctrl-C", async () => {
    const args = ["conform", "oral-messages", "--param", "nodes=6", "--param", "traitors=2"];
    const { status, out } = await strategos(args, { isInterrupted: true });
    expect(status).toBe(3);
    expect(out).toContain("stopped by an interrupt");
  });

  it("exits with 2 and one line for an invalid model", async () => {
    const strays = write(
      folder,
      "strays.ts",
      'import { Schema as S } from "@effect/schema";',
      'import { become, int, vocabulary } from "strategos/model";',
      "const { model, rules } = vocabulary({",
      "  parameters: S.Struct({}),",
      "  roles: { counter: { state: S.Struct({ count: int(0, 1) }), timers: { Tick: {} } } },",
      "});",
      "const counter = rules.counter({",
      "  Tick: ({ count }) => become({ count: count + 1 }),",
      "});",
      "export default model({",
      '  name: "strays", source: "fingers", population: () => ({ counter: 1 }),',
      "  initial: { counter: () => [become({ count: 0 })] }, rules: { counter }, properties: {},",
      "  scenarios: { only: { parameters: {} } }, bugs: {},",
      "});",
    );
    const { status, err } = await strategosHere(["conform", strays, "--impl", counter]);
    expect(status).toBe(2);
    expect(err).toMatch(/^strategos: strays, only: \S+strays\.ts:8: counter\.Tick: [^\n]*\n$/);
  });
});

describe("strategos conform rejects bad input with exit status 2 and a one-line error", () => {
  const file = (name: string, ...lines: readonly string[]): string => write(folder, name, ...lines);
  const node = "() => ({ take: () => [], state: () => ({ count: 0 }) })";

  it.each([
    [["conform"], "missing required argument 'MODEL'"],
    [["conform", "two-phase-comit"], 'did you mean "two-phase-commit"?'],
    [
      ["conform", model],
      "conform needs --impl PATH, a module that exports an adapter; npx strategos init --adapter ",
    ],
    [["conform", model, "--impl", "nowhere.ts"], "nowhere.ts: no such file"],
    [["conform", model, "--impl", "test"], "test: not a file"],
    [["conform", model, "--impl", model], "exports no adapter: its default export must be"],
    [
      ["conform", model, "--impl", file("page.md", "# A page")],
      "page.md is not a module: its path must end in .ts or .js",
    ],
    [
      [
        "conform",
        model,
        "--impl",
        file("odd.js", 'export default { roles: { counter: "modle" } };'),
      ],
      'odd.js: role counter: expected a function or "model", actual "modle"',
    ],
    [
      ["conform", model, "--impl", file("object.js", "export default { roles: { counter: {} } };")],
      'object.js: role counter: expected a function or "model", actual {}',
    ],
    [["conform", model, "--impl", file("broken.ts", "", "const wrong = ;")], "broken.ts:2:14: "],
    [
      ["conform", model, "--impl", file("throws.ts", "", 'throw new Error("no");')],
      "throws.ts:2: no",
    ],
    [
      [
        "conform",
        model,
        "--impl",
        file("other.js", `export default { roles: { conter: ${node} } };`),
      ],
      'the implementation: unknown role "conter" of counter; did you mean "counter"?',
    ],
    [
      ["conform", model, "--impl", file("none.js", "export default { roles: {} };")],
      "the implementation has no role counter of counter",
    ],
    [
      [
        "conform",
        model,
        "--impl",
        file("null.js", "export default { roles: { counter: () => 1 } };"),
      ],
      "the implementation of role counter must return a node",
    ],
    [
      [
        "conform",
        model,
        "--impl",
        file("half.js", "export default { roles: { counter: () => ({ take: () => [] }) } };"),
      ],
      "the implementation of role counter has no state()",
    ],
    [
      [
        "conform",
        "two-phase-commit",
        "--impl",
        file(
          "brief.js",
          `export default { roles: { coordinator: ${node}, participant: ${node} } };`,
        ),
      ],
      "the implementation of role coordinator has no restarted(), and the model keeps phase across",
    ],
    [["conform", "two-phase-commit", "--scenario", "nobody-crash"], "did you mean"],
    [["conform", "two-phase-commit", "--param", "participants=21"], "from 1 to 20, actual 21"],
    [["conform", "two-phase-commit", "--seed", "1"], "--seed is for --runs only"],
    [["conform", "two-phase-commit", "--steps", "1"], "--steps is for --runs only"],
    [
      ["conform", "two-phase-commit", "--runs", "0"],
      "--runs: expected a whole number of at least 1",
    ],
    [
      ["conform", "two-phase-commit", "--runs", "x"],
      "--runs: expected a whole number of at least 1",
    ],
    [
      ["conform", "two-phase-commit", "--runs", "1", "--seed", "2147483648"],
      "--seed: expected a whole number up to 2147483647, actual 2147483648",
    ],
    [
      ["conform", "two-phase-commit", "--runs", "1", "--steps", "100001"],
      "--steps: expected a whole number up to 100000, actual 100001",
    ],
    [["conform", "two-phase-commit", "--runs", "1", "--runs", "2"], "--runs is given twice"],
    [
      ["conform", "two-phase-commit", "--runs", "1", "--max-states", "2"],
      "--max-states is for exhaustive search, not --runs; drop one",
    ],
    [["conform", "two-phase-commit", "--bug", "x"], 'unknown bug "x"'],
    [
      ["conform", "oral-messages", "--param", "nodes=3", "--param", "traitors=2"],
      "fewer than two nodes are loyal",
    ],
  ])("%j", async (args, message) => {
    const { status, out, err } = await strategosHere(args);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toMatch(/^strategos: [^\n]*\n$/);
    expect(err).toContain(message);
  });
});

describe("a counterexample as a test", () => {
  const counter = write(
    folder,
    "small-counter.ts",
    'import { always, become, int, Schema as S, vocabulary } from "strategos/model";',
    "const { model, observe, rules } = vocabulary({",
    "  parameters: S.Struct({}),",
    "  roles: { counter: { state: S.Struct({ count: int(0, 2) }), timers: { Tick: {} } } },",
    "});",
    "const Tick = ({ count }: { count: number }) => (count < 2 ? become({ count: count + 1 }) : null);",
    "export default model({",
    '  name: "counter", source: "fingers", population: () => ({ counter: 1 }),',
    "  initial: { counter: () => [become({ count: 0 })] }, rules: { counter: rules.counter({ Tick }) },",
    "  properties: { small: always(observe({ counter: (state) => state.count }), (seen) => seen.counter[0] < 2) },",
    "  scenarios: { only: { parameters: {} } },",
    "});",
  );

  const ticking = (name: string, tick: string): string =>
    write(
      folder,
      name,
      "export default { roles: { counter: (_, { count }) => ({",
      `  take: () => { ${tick}; return []; }, state: () => ({ count }),`,
      "}) } };",
    );

  it("exits with 1 if the code reproduces a violation, 0 if it departs, and 3 if it throws", async () => {
    await strategosHere(["check", counter, "--out", join(folder, "found")]);
    const trace = ["--trace", join(folder, "found", "trace.json")];
    const run = (impl: string, ...words: string[]) =>
      strategosHere(["conform", counter, "--impl", impl, ...words]);
    const eager = ticking("eager.js", "count++");
    expect(await run(eager, ...trace)).toMatchObject({ status: 1 });
    const { out } = await run(eager, "--path", "0.0.0", "--json");
    expect(JSON.parse(out)).toMatchObject({
      conclusion: "failed",
      reproduction: { property: "small" },
    });
    expect(await run(ticking("modest.js", "count = 1"), ...trace)).toMatchObject({ status: 0 });
    expect(await run(ticking("broken.js", "count.a.b"), ...trace)).toMatchObject({ status: 3 });
    for (const words of [
      ["--path", "0.0"],
      [...trace, "--runs", "1"],
      [...trace, "--path", "0"],
    ])
      expect(await run(eager, ...words)).toMatchObject({ status: 2 });
    expect(await strategosHere(["conform", "bully", ...trace])).toMatchObject({ status: 2 });
  });

  const bugs = [
    // Events that the bug handles and the code ignores must not reach the history variable.
    ["paxos", "shares-a-ballot"],
    // A declined message stays in flight, as in the model.
    ["proof-of-work", "loses-early-blocks"],
    // Votes that the model counts in one step arrive one by one.
    ["reliable-broadcast", "delivers-too-early"],
    ["bully", "waits-for-ever"],
    ["chang-roberts", "never-comes-to-rest"],
    ["message-table", "dual-write"],
    ["raft", "forgets-its-vote"],
  ] as const;

  it.each(bugs)("the implementation of %s lacks the bug %s", async (name, bug) => {
    const model = catalogue.find((entry) => entry.name === name)!;
    expect(await reproduce(model, implementations[name]!, { bug })).toMatchObject({
      verdict: "nothing-found",
    });
  });
});

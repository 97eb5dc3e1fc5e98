/** Tests which commands skip, and which run, the scenarios and bugs marked `nightly`. */
import { describe, expect, it } from "vitest";
import { AllDocument, ConformDocument } from "../../checks/reports/documents/documents.ts";
import { ListDocument } from "../../checks/reports/documents/catalogue-documents.ts";
import { checkAll } from "../../checks/index.ts";
import type { CheckAllReport } from "../../checks/results/check-all-report.ts";
import { decoderOf } from "../../models/language/schema-codec.ts";
import { counter as counting, graph } from "../support/toys.ts";
import { counter } from "./counter.ts";
import { deadRulesIn } from "./dead-rules.ts";
import { fileOf, merge, saved, shardsOf } from "./merge-fixtures.ts";
import { strategosHere as strategos, write } from "./strategos.ts";
import { folder, run, timeless } from "./reporter-fixtures.ts";

const leaps = 'leaps: { breaks: "low", in: "few", length: 2, rules: { one: { Add: leap } }';

/** A counter model with a nightly bug, whose rule `Clear` can fire only in a nightly scenario. */
const nightly = (name: string, clears = true): readonly string[] =>
  counter({ name, clears, bugs: `${leaps}, nightly: true }` })
    .filter((line) => !line.includes('"many"'))
    .map((line) => line.replace("states: 5 }", "states: 4 }, nightly: true"));
write(folder, "night.ts", ...nightly("night"));
write(folder, "silent-night.ts", ...nightly("silent-night", false));
write(
  folder,
  "dark.ts",
  ...nightly("dark").map((line) => line.replace("3 } }", "3 }, nightly: true }")),
);

const LEFT = [
  "skip  night three  nightly: npx strategos check night.ts --scenario three",
  "skip  night --bug leaps  nightly: npx strategos check night.ts --bug leaps",
];
const DEFAULT_RUN = [
  "ok    night few  holds-within-bounds, 3 states",
  ...LEFT,
  "",
  "PASS  night: 1 check, all as expected; 2 nightly checks skipped",
  "  covered      no violation in 1 scenario (night few)",
  "  not covered  the slow checks marked nightly; one.Clear, which no check that ran has fired; sizes",
  "               and faults that no scenario has",
  "  next         add --nightly to include the slow checks",
  "",
];

const here = (...args: readonly string[]) => strategos(args, { cwd: folder });
const linesOf = (text: string): readonly string[] => timeless(text).split("\n");

describe("before a nightly search, standard error", () => {
  const large = "night: scenario three is large (4 states), and may take minutes\n";

  it.each([
    [["check"], `${large}  a quick one (3 states): npx strategos check night.ts --scenario few\n`],
    [
      ["check", "--json"],
      `${large}  a quick one (3 states): npx strategos check night.ts --scenario few\n`,
    ],
  ])("gives its size and a quick scenario: %j", async (words, notice) => {
    expect(await here(...words, "night.ts", "--scenario", "three")).toMatchObject({
      status: 0,
      err: notice,
    });
  });

  it("names no quick scenario if there is none", async () => {
    expect((await here("check", "dark.ts")).err).toBe(
      "dark: scenario few is large (3 states), and may take minutes\n",
    );
  });

  it("offers a random search for a bug", async () => {
    expect((await here("check", "night.ts", "--bug", "leaps")).err).toContain(
      ": npx strategos simulate night.ts --bug leaps\n",
    );
  });

  it("has no notice for a quick scenario, or before a usage error", async () => {
    expect((await here("check", "night.ts")).err).toBe("");
    expect((await here("check", "dark.ts", "--property", "none")).err).toMatch(
      /^strategos: unknown .*\n$/,
    );
  });
});

describe("check --all", () => {
  it("skips nightly checks, and prints the commands that run them", async () => {
    const { status, out } = await run("night");
    expect([status, linesOf(out)]).toEqual([0, DEFAULT_RUN]);
  });

  it("runs nightly checks with --nightly", async () => {
    const { status, out } = await run("night", "--nightly");
    expect([status, linesOf(out)]).toEqual([
      0,
      [
        "ok    night few  holds-within-bounds, 3 states",
        "ok    night three  holds-within-bounds, 4 states",
        "ok    night --bug leaps  violated: low, 3 states",
        "",
        "PASS  night: 3 checks, all as expected",
        "  covered      no violation in 2 scenarios (night few, night three); 1 deliberate bug detected",
        "  not covered  sizes and faults that no scenario has",
        "  next         see what a scenario covers, and what to add:",
        "               npx strategos check night.ts --scenario few",
        "",
      ],
    ]);
    expect("nightly" in JSON.parse((await run("night", "--nightly", "--json")).out)).toBe(false);
  });

  it("lists skipped nightly checks in JSON", async () => {
    const read = JSON.parse((await run("night", "--json")).out);
    const { nightly: left } = decoderOf(AllDocument)(read);
    const about = { model: "night", module: "night.ts" };
    const prefix = "npx strategos check night.ts";
    expect(left).toEqual([
      { ...about, scenario: "three", bug: null, command: `${prefix} --scenario three` },
      { ...about, scenario: "few", bug: "leaps", command: `${prefix} --bug leaps` },
    ]);
  });

  it.each([
    ["dot", ["·", "", ...DEFAULT_RUN.slice(1)]],
    ["github", DEFAULT_RUN],
  ])("lists skipped nightly checks with the reporter %s", async (reporter, lines) => {
    expect(linesOf((await run("night", "--format", reporter)).out)).toEqual(lines);
  });

  it("lists skipped nightly checks at the end of a Markdown summary", async () => {
    const lines = linesOf((await run("night", "--format", "markdown")).out);
    expect(lines[0]).toBe("## 1 check, all as expected; 2 nightly checks skipped");
    expect(lines.slice(lines.indexOf("Skipped nightly checks:"))).toEqual([
      "Skipped nightly checks:",
      "",
      "```sh",
      "npx strategos check night.ts --scenario three",
      "npx strategos check night.ts --bug leaps",
      "```",
      "",
    ]);
  });

  it("marks nightly checks as skipped in JUnit XML", async () => {
    const skipped = (name: string, prefix: string) => [
      `    <testcase classname="night" name="${name}" time="0.000">`,
      `      <skipped message="nightly: npx strategos check night.ts ${prefix}"/>`,
      "    </testcase>",
    ];
    expect(linesOf((await run("night", "--format", "junit")).out)).toEqual([
      '<?xml version="1.0" encoding="UTF-8"?>',
      '<testsuites name="strategos check" tests="3" failures="0" errors="0" time="0.000">',
      '  <testsuite name="night" tests="3" failures="0" errors="0" time="0.000" skipped="2">',
      '    <testcase classname="night" name="few" time="0.000"/>',
      ...skipped("three", "--scenario three"),
      ...skipped("--bug leaps", "--bug leaps"),
      "  </testsuite>",
      "</testsuites>",
      "",
    ]);
  });

  it("reports rules that fire in no scenario only if no scenario was skipped", async () => {
    expect((await run("silent-night")).status).toBe(0);
    const { status, out } = await run("silent-night", "--nightly", "--json");
    const report: CheckAllReport = JSON.parse(out);
    expect(status).toBe(1);
    expect(report).toMatchObject({ conclusion: "vacuous" });
    expect(deadRulesIn(report)).toEqual(["one.Clear"]);
  });
});

describe("merge", () => {
  it.each([["night"], ["silent-night"]])(
    "merges the shards of %s, with and without --nightly",
    async (name) => {
      for (const args of [[], ["--nightly"]]) {
        const whole = await run(name, ...args);
        const files = await shardsOf(name, 2, ...args);
        const merged = await merge(...files);
        expect([merged.status, linesOf(merged.out)]).toEqual([whole.status, linesOf(whole.out)]);
      }
    },
  );

  it("combines the skipped nightly checks of several models", async () => {
    const files = [await saved("night", "night.json"), await saved("silent-night", "silent.json")];
    await merge(...files, "--output-file", "both.json", "--force");
    const { nightly: left } = fileOf("both.json") as unknown as typeof AllDocument.Type;
    expect(left?.map(({ command }) => command)).toEqual(
      ["night.ts", "silent-night.ts"].flatMap((file) => [
        `npx strategos check ${file} --scenario three`,
        `npx strategos check ${file} --bug leaps`,
      ]),
    );
  });

  it("rejects a mix of shards with and without --nightly", async () => {
    const day = await saved("night", "day.json", "--shard", "1/2");
    const night = await saved("night", "at-night.json", "--shard", "2/2", "--nightly");
    const { status, err } = await merge(day, night);
    expect(status).toBe(2);
    expect(err).toContain("at-night.json: one of 2 shards of 3 checks of night");
  });
});

describe("a nightly scenario or bug", () => {
  it("still runs if it is selected by name", async () => {
    for (const choice of [
      ["--scenario", "three"],
      ["--bug", "leaps"],
    ])
      expect(await here("check", "night.ts", ...choice)).toMatchObject({ status: 0 });
  });

  it("is the default scenario if it is the first", async () => {
    const { status, out } = await here("check", "dark.ts");
    expect(status).toBe(0);
    expect(out).toContain("npx strategos check --all --nightly dark.ts\n");
  });

  it("is marked by list", async () => {
    const { out } = await here("list", "night.ts");
    expect(out).toMatch(/most = 3; .*: holds \(4 states\); nightly\n/);
    expect(out).toContain("violates low of few in 2 steps; nightly\n");
    const { out: json } = await here("list", "night.ts", "--json");
    const [model] = decoderOf(ListDocument)(JSON.parse(json)).models;
    expect(model?.scenarios.map((scenario) => scenario.nightly)).toEqual([undefined, true]);
    expect(model?.bugs.map((bug) => bug.nightly)).toEqual([true]);
  });

  it("is skipped by checkAll unless the option nightly is set", async () => {
    const scenarios = { only: { parameters: {}, nightly: true as const } };
    const models = [graph({}), { ...counting({ add: 3 }), scenarios }];
    const [day, night] = [await checkAll(models), await checkAll(models, { nightly: true })];
    expect(day.nightly).toEqual([{ model: "counter", scenario: "only", bug: null }]);
    expect([day.results.length, night.results.length]).toEqual([1, 2]);
    expect("nightly" in night).toBe(false);
  });
});

describe("conform", () => {
  const adapter = ["--impl", "one.ts"];
  write(
    folder,
    "one.ts",
    "const one = ({ parameters }) => {",
    "  let count = 0;",
    "  const add = () => void (count < parameters.most && count++);",
    "  const clear = () => void (count === 3 && (count = 0));",
    "  return {",
    '    take: ({ tag }) => ((tag === "Add" ? add : clear)(), []),',
    "    state: () => ({ count }),",
    "  };",
    "};",
    "export default { roles: { one } };",
  );

  it("skips nightly scenarios, and prints the commands that compare them", async () => {
    const { status, out } = await here("conform", "night.ts", ...adapter);
    expect(status).toBe(0);
    expect(out).toContain(
      "\n  three  skipped, since it is nightly: " +
        "npx strategos conform night.ts --impl one.ts --scenario three\n",
    );
    expect(out).toMatch(/covered +1 scenario\n +not covered +the skipped three/);
  });

  it.each([
    [[], ["few"], ["three"]],
    [["--nightly"], ["few", "three"], undefined],
    [["--runs", "2"], ["few", "three"], undefined],
    [["--scenario", "three"], ["three"], undefined],
  ])("with %j compares %j", async (args, compared, left) => {
    const { out } = await here("conform", "night.ts", ...adapter, ...args, "--json");
    const read = decoderOf(ConformDocument)(JSON.parse(out));
    expect(read.results.map(({ scenario }) => scenario)).toEqual(compared);
    expect(read.nightly).toEqual(left);
  });
});

describe("misuse of nightly gives a one-line error", () => {
  const spoilt = (name: string, line: string, value: string): string =>
    write(
      folder,
      `${name}.ts`,
      ...nightly(name).map((it) =>
        it.includes(line) ? it.replace("nightly: true", `nightly: ${value}`) : it,
      ),
    );
  spoilt("odd", "leaps", "false");
  spoilt("off", "three", '"yes"');

  it.each([
    ["check --all dark.ts", "dark: all scenarios and bugs are nightly; --nightly checks them"],
    ["conform dark.ts --impl one.ts", "dark: all scenarios are nightly; --nightly compares them"],
    ["check night.ts --nightly", "--nightly is for a check of all scenarios; add --all"],
    ["check --all odd.ts", "odd: bug leaps: nightly: expected true, actual false"],
    ["check --all off.ts", 'off: scenario three: nightly: expected true, actual "yes"'],
  ])("%s", async (command, message) => {
    const { status, err } = await here(...command.split(" "));
    expect([status, err]).toEqual([2, `strategos: ${message}\n`]);
  });
});

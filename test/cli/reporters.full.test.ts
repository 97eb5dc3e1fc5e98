/** Tests the output of each reporter of `check --all`, on toy models. */
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { counter, king } from "./counter.ts";
import { change, fileOf, merge, saved, timelessJson } from "./merge-fixtures.ts";
import { write } from "./strategos.ts";
import { folder, many, picture, run, SHOWN, three, reportLines } from "./reporter-fixtures.ts";

const indented = (lines: readonly string[]): readonly string[] =>
  lines.map((line) => (line === "" ? "" : `      ${line}`));

const ENDING = [
  "FAIL  counter: 4 checks, 2 not as expected",
  "  counter many violates low (counter.ts:16)",
  "  counter three has changed (states: expected 5, actual 4)",
  "  covered      no violation in 1 scenario (counter few); 1 deliberate bug detected",
  "  not covered  sizes and faults that no scenario has",
  "  next         read the counterexample:",
  "               npx strategos check counter.ts --scenario many",
];

describe("the reporter text", () => {
  it("is the default: a line for each check, with its differences", async () => {
    const lines = [
      "ok    counter few  holds-within-bounds, 3 states, 0.00 s, 9 MiB",
      "FAIL  counter three",
      ...indented(three),
      "FAIL  counter many",
      ...indented(many),
      "ok    counter --bug leaps  violated: low, 3 states, 0.00 s, 9 MiB",
      "",
      ...ENDING,
      "",
    ];
    expect(await reportLines("counter", "text")).toEqual(lines);
    expect((await run("counter")).out).toBe(lines.join("\n").replaceAll(", 0.00 s, 9 MiB", ""));
  });
});

describe("the reporter dot", () => {
  it("prints a character for each check, then failures with diagrams", async () => {
    expect(await reportLines("counter", "dot")).toEqual([
      "·xx·",
      "",
      "FAIL  counter three",
      ...indented(three),
      "",
      "FAIL  counter many",
      ...indented([...many, ...picture]),
      "",
      ...ENDING,
      "",
    ]);
  });

  it("prints invalid models and dead rules below the dots", async () => {
    const { status, out } = await run("stray", "--format", "dot");
    expect({ status, first: out.split("\n")[0] }).toEqual({ status: 2, first: "!!!!" });
    expect(out).toContain("verdict: expected violated, actual invalid-model");
    const silent = await reportLines("silent", "dot");
    expect(silent[0]).toBe("·xx·");
    expect(silent).toContain("      vacuous: no scenario fires one.Clear");
    expect(silent).toContain("FAIL  silent: 4 checks, 3 not as expected");
  });
});

describe("the reporter github", () => {
  const workspace = process.env["GITHUB_WORKSPACE"];
  afterEach(() => {
    if (workspace === undefined) delete process.env["GITHUB_WORKSPACE"];
    else process.env["GITHUB_WORKSPACE"] = workspace;
  });
  const commandsOf = (lines: readonly string[]): readonly string[] =>
    lines.filter((line) => line.trimStart().startsWith("::"));

  it("prints the text report, and an annotation at the rule that fired last", async () => {
    delete process.env["GITHUB_WORKSPACE"];
    const lines = await reportLines("counter", "github");
    const commands = [
      `::error title=counter three::${three.join("%0A")}`,
      `::error file=counter.ts,line=8,title=counter many::${many.join("%0A")}`,
    ];
    expect(commandsOf(lines)).toEqual(commands);
    expect(lines.filter((line) => !commands.includes(line))).toEqual(
      await reportLines("counter", "text"),
    );
    expect(lines.indexOf(commands[1] ?? "")).toBe(lines.indexOf(`      ${many[2]}`) + 1);
  });

  it("names files relative to the workspace or, outside it, to the current folder", async () => {
    process.env["GITHUB_WORKSPACE"] = join(folder, "..");
    const here = folder.split("/").at(-1);
    const [, inside] = commandsOf(await reportLines("counter", "github"));
    expect(inside).toContain(`::error file=${here}/counter.ts,line=8,title=counter many::`);
    process.env["GITHUB_WORKSPACE"] = join(folder, "elsewhere");
    const [, outside] = commandsOf(await reportLines("counter", "github"));
    expect(outside).toContain("::error file=counter.ts,line=8,");
  });

  it("annotates model errors and dead rules", async () => {
    delete process.env["GITHUB_WORKSPACE"];
    const throws = counter().map((line) => line.replace("({ count }) => count ===", "() => x ==="));
    write(folder, "throws.ts", ...throws);
    const { status, out } = await run("throws", "--format", "github");
    const [first] = commandsOf(out.split("\n"));
    expect(status).toBe(2);
    expect(first).toMatch(
      /^::error file=throws\.ts,line=9,title=counter few::verdict: expected holds/,
    );
    expect(commandsOf(await reportLines("silent", "github")).at(-1)).toBe(
      "::error file=silent.ts,line=9,title=silent::vacuous: no scenario fires one.Clear",
    );
  });

  it("escapes names that look like workflow commands", async () => {
    delete process.env["GITHUB_WORKSPACE"];
    const lines = await reportLines("hostile", "github");
    const name = SHOWN.replace("##[", "#\\u{23}[");
    const title = name.replaceAll("%", "%25").replaceAll(":", "%3A").replaceAll(",", "%2C");
    expect(commandsOf(lines)).toEqual([
      `::error title=${title} three::states: expected 5, actual 4` +
        "%0Atry npx strategos check hostile.ts --scenario three",
      `::error file=hostile.ts,line=8,title=${title} <!--]]>::verdict: expected ` +
        "holds-within-bounds, actual violated%0Aviolates low (hostile.ts:16)" +
        "%0Atry npx strategos check hostile.ts --scenario '<!--]]>'",
    ]);
    expect(lines.filter((line) => line.includes("##["))).toEqual([]);
  });

  it("never lets a wrapped line start with a workflow command", async () => {
    const long = `${"x".repeat(80)} ::stop-commands::y`;
    write(folder, "long.ts", ...counter({ many: long }));
    const lines = await reportLines("long", "github");
    expect(commandsOf(lines).every((line) => line.startsWith("::error "))).toBe(true);
    expect(lines).toContain("      \\u{3a}:stop-commands::y'");
  });
});

describe("a summary that is too long for GitHub", () => {
  /** The Markdown summary of `count` copies of a failing check, with names of the given length. */
  const summaryOf = async (count: number, length: number): Promise<string> => {
    const { results } = fileOf(await saved("counter", "whole.json"));
    const failed = results.find(({ scenario }) => scenario === "many");
    const names = Array.from({ length: count }, (_, at) => `${at}-`.padEnd(length, "x"));
    const file = change(`${count}.json`, {
      version: 1,
      results: names.map((scenario) => ({ ...failed, scenario })),
    });
    const { out } = await merge(file, "--format", "markdown");
    expect(Buffer.byteLength(out)).toBeLessThan(2 ** 20);
    expect(Buffer.byteLength(out)).toBeGreaterThan(990_000);
    return out;
  };

  it("omits counterexamples first, and gives the commands that show them", async () => {
    const out = await summaryOf(300, 950);
    const [shown, left] = [/<summary>/g, /^The counterexample is left out, since GitHub drops/gm];
    expect(out.match(shown)!.length + out.match(left)!.length).toBe(300);
    expect(out.match(/^npx strategos check counter.ts --scenario /gm)).toHaveLength(300);
    expect(out.match(/^\| `\d+-x+` \|/gm)).toHaveLength(300);
  });

  it("is truncated as a last resort, with a pointer to the full report", async () => {
    const out = await summaryOf(200, 4_500);
    expect(out).not.toContain("<summary>");
    const [end] = out.trimEnd().split("\n").slice(-1);
    expect(end).toBe(
      "The rest is left out, since GitHub drops a summary above 1 MiB. " +
        "`--format json` has all.",
    );
  });
});

describe("the reporter markdown", () => {
  it("prints a headline, failures with a collapsed counterexample, and a table", async () => {
    expect(await reportLines("counter", "markdown")).toEqual([
      "## 4 checks, 2 not as expected",
      "",
      "### Not as expected: `counter three`",
      "",
      `- \`${three[0]}\``,
      "",
      "```sh",
      "npx strategos check counter.ts --scenario three",
      "```",
      "",
      "### Not as expected: `counter many`",
      "",
      `- \`${many[0]}\``,
      `- \`${many[1]}\``,
      "",
      "<details><summary>The counterexample</summary>",
      "",
      "```text",
      ...picture,
      "```",
      "",
      "</details>",
      "",
      "```sh",
      "npx strategos check counter.ts --scenario many",
      "```",
      "",
      "### `counter`",
      "",
      "| check | verdict | states | length | time | memory | as expected |",
      "| --- | --- | ---: | ---: | ---: | ---: | --- |",
      "| `few` | holds-within-bounds | 3 |  | 0.00 s | 9 MiB | yes |",
      "| `three` | holds-within-bounds | 4 |  | 0.00 s | 9 MiB | **no** |",
      "| `many` | violated: `low` | 5 | 4 | 0.00 s | 9 MiB | **no** |",
      "| `--bug leaps` | violated: `low` | 3 | 2 | 0.00 s | 9 MiB | yes |",
      "",
    ]);
  });

  it("draws the grid of a model with traitors from the checks that were run", async () => {
    const lines = await reportLines("king", "markdown");
    expect(lines.slice(lines.indexOf("| nodes | traitors 0 | traitors 1 |"))).toEqual([
      "| nodes | traitors 0 | traitors 1 |",
      "| ---: | --- | --- |",
      "| 3 | not checked | `three` violated: no lies<br>`three\\|again` violated: no lies |",
      "| 4 | violated: no lies | violated: no lies |",
      "",
      "- as theory predicts: 2 of 4 verdicts; mismatches:",
      "  - `three`: expected holds-within-bounds, actual violated",
      "  - `three|again`: expected holds-within-bounds, actual violated",
      "",
    ]);
  });

  it("prints names as code spans, in tables and outside", async () => {
    const lines = await reportLines("hostile", "markdown");
    expect(lines).toContain(`### Not as expected: \`\` ${SHOWN} three \`\``);
    expect(lines).toContain(`### \`\` ${SHOWN} \`\``);
    expect(lines).toContain(
      "| `` :: ::warning::x\\|` `` | holds-within-bounds | 3 |  | 0.00 s | 9 MiB | yes |",
    );
    expect(lines).toContain("| `<!--]]>` | violated: `low` | 5 | 4 | 0.00 s | 9 MiB | **no** |");
  });
});

describe("the reporter json", () => {
  it("prints the same as --json, with the path of a user's model", async () => {
    const documents = [await run("counter", "--format", "json"), await run("counter", "--json")];
    const [named, short] = documents.map(({ out }) => timelessJson(out));
    expect(named).toEqual(short);
    expect(Object.keys(named!)).toEqual(["version", "results", "conclusion"]);
    const [first] = named!.results;
    expect(first).toMatchObject({ module: "counter.ts", scenario: "few", ok: true });
    expect("predicted" in first!).toBe(false);
    const all = JSON.parse((await run("king", "--json", "--format", "json")).out);
    expect(all.results.map(({ predicted }: { predicted: string }) => predicted)).toEqual([
      "violated",
      "holds-within-bounds",
      "holds-within-bounds",
      "violated",
    ]);
  });

  it("treats an invalid prediction as absent", async () => {
    write(folder, "odd.ts", ...king().map((line) => line.replace("predicts: (", "predicts: (x, ")));
    const { results } = JSON.parse((await run("odd", "--json")).out);
    const [first] = results;
    expect([results.length, first.predicted, first.verdict]).toEqual([4, null, "violated"]);
  });
});

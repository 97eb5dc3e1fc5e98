import { describe, expect, it } from "vitest";
import { axesOf } from "../../checks/bounds/ranges.ts";
import { EXIT_STATUSES } from "../../checks/cli/execute.ts";
import { conclusionOfCell } from "../../checks/results/conclusion.ts";
import type { Cell } from "../../checks/results/bounds-report.ts";
import oralMessages from "../../models/traitors/oral-messages.ts";
import tenGenerals from "../../models/traitors/ten-generals.ts";
import { document, strategos, strategosHere, temporaryFolder, write } from "./strategos.ts";

const model = "models/traitors/oral-messages.ts";
const generals = ["bounds", model];
const cellsOf = async (...args: readonly string[]): Promise<readonly Cell[]> =>
  (await document([...generals, ...args]))["cells"] as readonly Cell[];

describe("bounds", () => {
  it("prints the n > 3m grid of oral messages, with a command for each violation", async () => {
    const args = [...generals, "--nodes", "3..4", "--traitors", "0..2"];
    const { status, out, err } = await strategosHere(args);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toContain("bounds  m = traitors; synchronous rounds; no waiting beyond round 60\n");
    expect(out).toMatch(/ 3 +holds +violated: 1 lie +n\/a\n/);
    expect(out).toMatch(/ 4 +holds +holds +violated: 2 lies\n/);
    expect(out).toContain("all 6 verdicts are those that theory predicts\n");
    expect(out).toContain(
      `nodes 3, traitors 1  ic2, 1 lie, 2 messages   npx strategos check ${model} ` +
        "--nodes 3 --traitors 1\n",
    );
    expect(out).not.toMatch(/prove[dn]|\[\d+m/);
  });

  it("prints JSON with cells sorted by nodes, then by traitors", async () => {
    const args = [...generals, "--nodes", "3..4", "--traitors", "1..2", "--format", "json"];
    const { out } = await strategosHere(args);
    const { cells, ...head } = JSON.parse(out) as { cells: readonly Cell[] };
    expect(head).toEqual({ version: 1, model: "oral-messages", bug: null, conclusion: "passed" });
    expect(cells.map(({ nodes, traitors }) => [nodes, traitors])).toEqual([
      [3, 1],
      [3, 2],
      [4, 1],
      [4, 2],
    ]);
    expect(cells[0]).toMatchObject({
      parameters: { nodes: 3, traitors: 1, m: 1 },
      verdict: "violated",
      expected: "violated",
      method: "search",
      lies: 1,
      length: 2,
      property: "ic2",
    });
    expect(cells[1]).toEqual({
      nodes: 3,
      traitors: 2,
      parameters: { nodes: 3, traitors: 2, m: 2 },
      verdict: "n/a",
      expected: "n/a",
      method: null,
      states: 0,
      seconds: 0,
      lies: null,
      length: null,
      property: null,
      strategies: null,
    });
    expect(cells[2]).toMatchObject({ verdict: "holds-within-bounds", lies: null, length: null });
  });

  it("prints the grid as Markdown", async () => {
    const args = [...generals, "--nodes", "3..4", "--traitors", "1", "--format", "markdown"];
    const { status, out } = await strategosHere(args);
    expect(status).toBe(0);
    expect(out).toContain("| nodes | traitors 1 |\n| ---: | --- |\n| 3 | violated: 1 lie |\n");
    expect(out).toContain(`\`npx strategos check ${model} --nodes 3 --traitors 1\``);
  });

  it("accepts other parameters, which are fixed across all grid cells", async () => {
    const args = ["--nodes", "4..5", "--traitors", "1", "--param", "m=2"];
    const cells = await cellsOf(...args);
    expect(cells.map(({ verdict, lies }) => [verdict, lies])).toEqual([
      ["violated", 2],
      ["holds-within-bounds", null],
    ]);
    const { out } = await strategosHere([...generals, ...args]);
    expect(out).toContain("bounds  m = 2; ");
    expect(out).toContain(`check ${model} --nodes 4 --traitors 1 --param m=2\n`);
  });

  it("reports n/a for cells with more traitors than nodes", async () => {
    const cells = await cellsOf("--nodes", "3..4", "--traitors", "4");
    expect(cells.map(({ verdict, states }) => [verdict, states])).toEqual([
      ["n/a", 0],
      ["n/a", 0],
    ]);
  });
});

describe("the exit status of bounds", () => {
  const one = ["--nodes", "4", "--traitors", "1"];

  it("is 1 if a bug makes a verdict differ from the predicted one", async () => {
    const args = [...generals, ...one, "--bug", "one-round-too-few"];
    const { status, out } = await strategosHere(args);
    expect(status).toBe(1);
    expect(out).toContain("nodes 4, traitors 1: expected holds-within-bounds, actual violated");
    expect(out).toContain(`check ${model} --nodes 4 --traitors 1 --bug one-round-too-few\n`);
  });

  it("is 3 if a limit stops the search of a grid cell", async () => {
    const args = [...generals, ...one, "--max-states", "5"];
    const { status, out } = await strategosHere(args);
    expect(status).toBe(3);
    expect(out).toMatch(/ 4 +unknown\n/);
    expect(out).toContain("as theory predicts: 0 of 1 verdict; the others are unknown");
  });

  const cell = (verdict: Cell["verdict"], expected: Cell["expected"]): Cell =>
    ({ verdict, expected }) as Cell;

  it.each([
    [0, cell("violated", "violated")],
    [0, cell("violated", null)],
    [0, cell("violated", "n/a")],
    [0, cell("n/a", "n/a")],
    [1, cell("violated", "holds-within-bounds")],
    [1, cell("n/a", "violated")],
    [1, cell("vacuous", null)],
    [3, cell("budget-exceeded", "holds-within-bounds")],
    [3, cell("budget-exceeded", null)],
  ])("is %i for a cell %j", (status, checkedCell) => {
    expect(EXIT_STATUSES[conclusionOfCell(checkedCell)]).toBe(status);
  });
});

describe("the axes of bounds", () => {
  it("default to the smallest values that the model allows", () => {
    expect(Object.fromEntries(axesOf(oralMessages, {}))).toEqual({
      nodes: [3, 4, 5, 6, 7],
      traitors: [0, 1, 2],
    });
    const typed = { nodes: "9", traitors: "0..9" };
    expect(Object.fromEntries(axesOf(oralMessages, typed))).toEqual({
      nodes: [9],
      traitors: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9],
    });
  });

  it("default to the other parameters if the model has a default node count", () => {
    const exchange = ["show-of-hands", "oral", "signed"];
    expect(Object.fromEntries(axesOf(tenGenerals, { traitors: "2..4" }))).toEqual({
      exchange,
      traitors: [2, 3, 4],
    });
    const usual = { nodes: [3, 4, 5, 6, 7], traitors: [0, 1, 2] };
    expect(Object.fromEntries(axesOf(tenGenerals, { parameters: { exchange: "oral" } }))).toEqual(
      usual,
    );
    expect(Object.fromEntries(axesOf(tenGenerals, { nodes: "3..7" }))).toEqual(usual);
  });

  it("appear in the command that reproduces a grid cell", async () => {
    const { out } = await strategosHere(["bounds", "ten-generals", "--traitors", "1"]);
    expect(out).toContain("check ten-generals --traitors 1 --param exchange=show-of-hands\n");
    expect(out).not.toContain("exchange=signed");
  });
});

describe("bounds exits with 2 and a one-line error for", () => {
  const nodes = (typed: string): string =>
    `--nodes: expected a range within 3..100 such as 3..7, actual "${typed}"`;
  const traitors = (typed: string, most = 7): string =>
    `--traitors: expected a range within 0..${most} such as 0..2, actual "${typed}"`;

  it.each([
    [["--nodes", "5..3"], nodes("5..3")],
    [["--nodes", "3.."], nodes("3..")],
    [["--nodes", "..5"], nodes("..5")],
    [["--nodes", "three"], nodes("three")],
    [["--nodes", "3...5"], nodes("3...5")],
    [["--nodes", "2..5"], nodes("2..5")],
    [["--nodes", "3..101"], nodes("3..101")],
    [["--nodes", ""], nodes("")],
    [["--nodes", "-1"], nodes("-1")],
    [["--traitors", "2..1"], traitors("2..1")],
    [["--traitors", "1.5"], traitors("1.5")],
    [["--nodes", "3..4", "--traitors", "0..5"], traitors("0..5", 4)],
    [["--nodes", "3", "--nodes", "4"], "--nodes is given twice"],
    [["--param", "nodes=4"], "--param nodes: bounds takes a range instead, such as --nodes 3..4"],
    [["--param", "m=101"], "--param m: expected a whole number from 0 to 100, actual 101"],
    [["--param", "m=1", "--param", "m=2"], 'parameter "m" is given twice'],
    [
      ["--bug", "one-round-too-fw"],
      'unknown bug "one-round-too-fw" of oral-messages; did you mean "one-round-too-few"? ' +
        "(known: keeps-own-order-on-a-tie, one-round-too-few, believes-any-relayer)",
    ],
    [["--format", "html"], '--format: expected one of text, json, markdown, actual "html"'],
    [["--format", "text", "--json"], "--json is --format json; drop it, or --format text"],
    [["--max-states", "0"], '--max-states: expected a whole number of at least 1, actual "0"'],
    [["--scenario", "x"], "--scenario is for --for-all only"],
    [["--for-all", "--jobs", "2"], "--jobs is for a grid, and cannot be combined with --for-all"],
  ])("%j", async (args, message) => {
    const { status, out, err } = await strategosHere([...generals, ...args]);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toMatch(/^strategos: [^\n]*\n$/);
    expect(err).toContain(`strategos: ${message}`);
  });
});

describe("bounds of a user's model", () => {
  const folder = temporaryFolder();
  const voters = (counted: string, rule: string, most = 1): readonly string[] => [
    'import { Schema as S } from "@effect/schema";',
    'import { always, become, int, sometimes, vocabulary } from "strategos/model";',
    "const { model, observe, rules } = vocabulary({",
    "  parameters: S.Struct({ nodes: int(2, 9), traitors: int(0, 1) }),",
    "  synchronous: true,",
    "  roles: { voter: { state: S.Struct({ voted: int(0, 2), seed: int(0, 9) }) } },",
    "});",
    `const voter = rules.voter({ Round: ${rule} });`,
    "const votes = observe({ voter: ({ voted }) => voted });",
    "export default model({",
    '  name: "voters", source: "none", population: ({ nodes }) => ({ voter: nodes }),',
    `  ${counted}`,
    "  initial: {",
    `    voter: () => Array.from({ length: ${most} }, (_, seed) => become({ voted: 0, seed })),`,
    "  },",
    "  rules: { voter },",
    "  properties: {",
    "    low: always(votes, ({ voter }) => voter.every((voted) => voted < 2)),",
    "    all: sometimes(votes, ({ voter }) => voter.every((voted) => voted === 1)),",
    "  },",
    "  scenarios: { two: { parameters: { nodes: 2, traitors: 0 } } }, bugs: {},",
    "});",
  ];
  const vote = "(node, { round }) => round === 0 ? become({ ...node, voted: 1 }) : null";

  it("exits with 2 if no parameter of the model counts traitors", async () => {
    write(folder, "nobody.ts", ...voters("", vote));
    const { status, err } = await strategosHere(["bounds", "./nobody.ts"], { cwd: folder });
    expect(status).toBe(2);
    expect(err).toBe(
      "strategos: voters has no traitors: it does not declare which parameter counts them " +
        '(traitors: "traitors")\n',
    );
  });

  it("skips the comparison with theory if the model has no predicts", async () => {
    write(folder, "voters.ts", ...voters('traitors: "traitors",', vote));
    const args = ["bounds", "./voters.ts", "--nodes", "2..4"];
    const { status, out } = await strategosHere(args, { cwd: folder });
    expect(status).toBe(0);
    expect(out).toContain("voters: it holds in 5 cases; 1 more is n/a\n  not covered");
    expect(out).toMatch(/ 2 +holds +n\/a\n +3 +holds +holds\n +4 +holds +holds\n/);
  });

  it("exits with 2, a one-line error and the run to it if a rule is invalid", async () => {
    const strays = "(node, { round }) => round === 0 ? become({ ...node, voted: 3 }) : null";
    write(folder, "strays.ts", ...voters('traitors: "traitors",', strays));
    const { status, out, err } = await strategosHere(["bounds", "./strays.ts"], { cwd: folder });
    expect(status).toBe(2);
    expect(out).toMatch(/\nvoter\.Round fails in step 1,[^]*\nERROR .*voter\.Round/);
    expect(err).toMatch(
      /^strategos: voters, nodes 2, traitors \d: [^\n]*strays\.ts:8: voter\.Round: [^\n]*\n$/,
    );
  });

  it("exits with 3 after Ctrl-C, with the results so far and the rest unknown", async () => {
    // The model sends SIGINT to its own process once the check of five nodes asks for its initial
    // states; `population` would be too early, as all cells are instantiated before the first check.
    // However late the signal arrives, nine nodes have too many initial states to finish.
    // A worker process would ignore that signal, hence `--jobs 1`.
    const lines = voters('traitors: "traitors",', vote, 10).map((line) =>
      line.replace("voter: () =>", "voter: ({ peers }) => peers.length === 4 && interrupted() ||"),
    );
    const once = "let sent = false; const interrupted = () => {";
    const send = "  if (!sent) process.kill(process.pid, 'SIGINT'); sent = true; return null; };";
    write(folder, "stopping.ts", ...lines.toSpliced(2, 0, once, send));
    const range = ["--nodes", "2..9", "--traitors", "0"];
    const args = ["bounds", "./stopping.ts", ...range, "--jobs", "1", "--json"];
    const { status, out } = await strategos(args, { cwd: folder });
    const { cells } = JSON.parse(out) as { cells: readonly Cell[] };
    expect(status).toBe(3);
    expect([cells[2]!.verdict, cells.at(-1)!.verdict, cells.length]).toEqual([
      "holds-within-bounds",
      "budget-exceeded",
      8,
    ]);
  });
});

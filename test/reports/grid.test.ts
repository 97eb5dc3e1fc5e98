import { describe, expect, it } from "vitest";
import { gridEnding } from "../../checks/reports/bounds/grid-ending.ts";
import { gridMarkdown } from "../../checks/reports/bounds/grid-markdown.ts";
import { gridText } from "../../checks/reports/bounds/grid-text.ts";
import type { Grid } from "../../checks/reports/bounds/grid.ts";
import { withEnding } from "../../checks/reports/render/ending.ts";
import type { Cell } from "../../checks/results/bounds-report.ts";

const cell = (nodes: number, traitors: number, part: Partial<Cell> = {}): Cell => ({
  nodes,
  traitors,
  parameters: { nodes, traitors, m: traitors },
  verdict: "holds-within-bounds",
  expected: "holds-within-bounds",
  method: "search",
  states: 10,
  seconds: 0.25,
  lies: null,
  length: null,
  property: null,
  strategies: null,
  ...part,
});

const violated = (lies: number, length: number): Partial<Cell> => ({
  verdict: "violated",
  expected: "violated",
  lies,
  length,
  property: "ic2",
});
const empty = { verdict: "n/a", expected: "n/a", method: null, states: 0, seconds: 0 } as const;

const gridOf = (cells: readonly Cell[], part: Partial<Grid> = {}): Grid => ({
  model: "oral-messages",
  bug: null,
  axes: ["nodes", "traitors"],
  cells,
  bounds: ["synchronous rounds", "no crashes"],
  unit: "message",
  commandOf: ({ nodes, traitors }) => `check --nodes ${nodes} --traitors ${traitors}`,
  ...part,
});

const cells = [
  cell(3, 1, violated(1, 2)),
  cell(3, 2, empty),
  cell(4, 1),
  cell(4, 2, { ...violated(2, 8), method: "composition", states: 1234 }),
];

const wholeText = (grid: Grid): string =>
  withEnding(gridText(grid, true), "passed", gridEnding(grid));

const linesOf = (text: string): readonly string[] => text.trimEnd().split("\n");

describe("the text of a grid", () => {
  it("has one footnote for each mark", () => {
    const assuming = [
      cell(3, 1, { method: null, assumptions: ["a", "b"] }),
      cell(4, 1, { method: "composition", assumptions: ["c"] }),
    ];
    expect(linesOf(wholeText(gridOf(assuming))).filter((line) => /^[*†]/.test(line))).toEqual([
      "* by composition of recursive calls, 10 decision vectors in all, assuming that c",
      "† assuming that a, and that b",
    ]);
  });

  it("has verdicts by nodes and traitors, a legend, and a command for each counterexample", () => {
    expect(linesOf(wholeText(gridOf(cells)))).toEqual([
      "oral-messages: verdicts by nodes and traitors",
      "bounds  m = traitors; synchronous rounds; no crashes",
      "",
      "         traitors",
      "  nodes  1                2",
      "  3      violated: 1 lie  n/a",
      "  4      holds            violated: 2 lies*",
      "",
      "* by composition of recursive calls, 1,234 decision vectors in all; the others by search",
      "holds: no violation at this size; larger sizes are not covered",
      "n/a: fewer than two loyal nodes, so agreement is trivial",
      "",
      "4 cells, 0.75 s of search",
      "",
      "counterexamples",
      "  nodes 3, traitors 1  ic2, 1 lie, 2 messages   check --nodes 3 --traitors 1",
      "  nodes 4, traitors 2  ic2, 2 lies, 8 messages  check --nodes 4 --traitors 2",
      "",
      "DONE  oral-messages: it holds in 1 case and violates the property ic2 in 2 cases; 1 more is n/a",
      "  n > 3m: the checked cells hold exactly where nodes > 3 × traitors",
      "  all 4 verdicts are those that theory predicts",
      "  not covered  sizes outside the table, and the faults of other scenarios",
      "  next         read a counterexample:",
      "               check --nodes 3 --traitors 1",
    ]);
  });

  it("has one command for cells of a row with the same failure", () => {
    const failing = [1, 2, 3].map((traitors) =>
      cell(3, traitors, violated(1, traitors === 2 ? 5 : 2)),
    );
    expect(linesOf(gridText(gridOf([...failing, cell(4, 1, violated(1, 2))]))).slice(-3)).toEqual([
      "  nodes 3, traitors 1 and 3  ic2, 1 lie, 2 messages  check --nodes 3 --traitors 1",
      "  nodes 3, traitors 2        ic2, 1 lie, 5 messages  check --nodes 3 --traitors 2",
      "  nodes 4, traitors 1        ic2, 1 lie, 2 messages  check --nodes 4 --traitors 1",
    ]);
  });

  it("lists the cells that contradict the theory", () => {
    const stopped = { verdict: "budget-exceeded" } as const;
    const text = wholeText(gridOf([cell(3, 1), cell(4, 1, violated(0, 3)), cell(5, 1, stopped)]));
    const surprising = { ...cell(4, 1, violated(0, 3)), expected: "holds-within-bounds" } as const;
    const worse = wholeText(gridOf([cell(3, 1), surprising, cell(5, 1, stopped)], { bug: "tie" }));
    expect(text).toContain("as theory predicts: 2 of 3 verdicts; the others are unknown\n");
    expect(text).toContain("unknown: stopped at a limit");
    expect(text).toContain("4      violated: no lies\n");
    expect(worse).toContain("oral-messages with the bug tie: verdicts");
    expect(worse).toContain(
      "as theory predicts of the model without the bug: 1 of 3 verdicts; mismatches:\n" +
        "  nodes 4, traitors 1: expected holds-within-bounds, actual violated\n",
    );
  });

  it("uses the singular for a single cell", () => {
    const text = wholeText(gridOf([cell(4, 1, { method: "composition" })]));
    expect(text).toContain("* by composition of recursive calls, 10 decision vectors in all\n");
    expect(text).toContain(
      "1 cell, 0.25 s of search\n\nDONE  oral-messages: it holds in 1 case\n  the verdict is the one that theory predicts\n",
    );
  });

  it("makes no comparison if the model predicts nothing", () => {
    const text = wholeText(gridOf([cell(3, 1, { ...violated(1, 2), expected: null })]));
    expect(text).toContain("it violates the property ic2 in 1 case\n  not covered");
  });

  it.each([
    ["m = 1", [1, 1, 1, 1]],
    ["m = traitors", [1, 2, 1, 2]],
    ["m = nodes", [3, 3, 4, 4]],
    ["m: the model's default", [2, 1, 1, 2]],
  ])("prints %s for a parameter that is not an axis", (wording, values) => {
    const with_ = cells.map((it, at) => ({
      ...it,
      parameters: { ...it.parameters, m: values[at]! },
    }));
    expect(wholeText(gridOf(with_))).toContain(`bounds  ${wording}; synchronous rounds`);
  });

  it("never claims a proof, and escapes control characters", () => {
    const evil = "\u001b[2J|`";
    const failing = cell(3, 1, { ...violated(1, 2), property: evil, parameters: { [evil]: evil } });
    const grid = gridOf([failing], {
      model: evil,
      bug: evil,
      bounds: [evil],
      commandOf: () => evil,
    });
    for (const text of [wholeText(grid), gridMarkdown(grid)]) {
      expect(text).not.toContain("\u001b");
      expect(text).not.toMatch(/prove[dn]/);
    }
  });
});

describe("the resilience bound of a grid", () => {
  /** Builds verdicts for 3 to 7 nodes and 0 to 2 traitors: violated wherever `holds` is false. */
  const cellsWhere = (holds: (nodes: number, traitors: number) => boolean): readonly Cell[] =>
    [3, 4, 5, 6, 7].flatMap((nodes) =>
      [0, 1, 2].map((traitors) =>
        cell(nodes, traitors, holds(nodes, traitors) ? {} : violated(1, 2)),
      ),
    );
  const boundOf = (some: readonly Cell[], part: Partial<Grid> = {}): string | null =>
    /(?<=^ +)n > \d+m/m.exec(wholeText(gridOf(some, part)))?.[0] ?? null;

  it.each([2, 3, 4])("is n > %im if the cells hold exactly there", (factor) => {
    const some = cellsWhere((nodes, traitors) => nodes > factor * traitors);
    expect(boundOf(some)).toBe(`n > ${factor}m`);
    expect(boundOf(some, { axes: ["traitors", "nodes"] })).toBe(`n > ${factor}m`);
  });

  it("ignores cells without a verdict", () => {
    expect(boundOf([...cells, cell(7, 2, { verdict: "budget-exceeded" })])).toBe("n > 3m");
  });

  it.each<readonly [string, readonly Cell[]]>([
    ["all cells hold", cellsWhere(() => true)],
    ["all cells are violated", cellsWhere(() => false)],
    ["only cells without traitors hold", cellsWhere((_, traitors) => traitors === 0)],
    ["a cell above the bound is violated", [...cells, cell(7, 2, violated(1, 2))]],
    ["a cell below the bound holds", [...cells, cell(6, 2)]],
    ["a cell without traitors is violated", [cell(3, 0, violated(0, 2)), cell(4, 0)]],
    ["both n > 2m and n > 3m fit", [cell(4, 1), cell(4, 2, violated(1, 2))]],
    ["a cell is vacuous", [...cells, cell(5, 1, { verdict: "vacuous" })]],
  ])("is not stated if %s", (_, some) => {
    expect(boundOf(some)).toBeNull();
  });

  it("is not stated unless nodes and traitors are both axes", () => {
    expect(boundOf(cells, { axes: ["nodes", "m"] })).toBeNull();
  });
});

describe("the Markdown of a grid", () => {
  it("is a table, and a list of failures with their commands", () => {
    expect(linesOf(gridMarkdown(gridOf(cells)))).toEqual([
      "## oral-messages: verdicts by nodes and traitors",
      "",
      "m = traitors; synchronous rounds; no crashes",
      "",
      "| nodes | traitors 1 | traitors 2 |",
      "| ---: | --- | --- |",
      "| 3 | violated: 1 lie | n/a |",
      "| 4 | holds | violated: 2 lies\\* |",
      "",
      "n \\> 3m: the checked cells hold exactly where nodes \\> 3 × traitors",
      "",
      "- \\* by composition of recursive calls, 1,234 decision vectors in all; the others by search",
      "- holds: no violation at this size; larger sizes are not covered",
      "- n/a: fewer than two loyal nodes, so agreement is trivial",
      "",
      "4 cells, 0.75 s of search; all 4 verdicts are those that theory predicts",
      "",
      "Counterexamples:",
      "",
      "- nodes 3, traitors 1: ic2, 1 lie, 2 messages: `check --nodes 3 --traitors 1`",
      "- nodes 4, traitors 2: ic2, 2 lies, 8 messages: `check --nodes 4 --traitors 2`",
    ]);
  });

  it("escapes markup in names", () => {
    const failing = cell(3, 1, { ...violated(1, 2), property: "a|b_c" });
    const text = gridMarkdown(gridOf([failing], { commandOf: () => "check 'a`b'" }));
    expect(text).toContain(
      "- nodes 3, traitors 1: a\\|b\\_c, 1 lie, 2 messages: `` check 'a`b' ``",
    );
  });
});

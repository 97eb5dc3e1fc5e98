import { describe, expect, it } from "vitest";
import { scenes } from "../../checks/index.ts";
import { modelNamed, modelSourceText } from "../../checks/io/loaders/catalogue.ts";
import { gridGuideOf } from "../../checks/reports/bounds/grid-guide.ts";
import { pageOfGrid } from "../../checks/reports/bounds/bounds-page.ts";
import { htmlOf } from "../../checks/reports/html.ts";
import type { BoundsPage, CellView } from "../../checks/reports/bounds/page-data.ts";
import { pageOfScenes } from "../../checks/reports/scenes/scenes-page.ts";
import oralMessages from "../../models/traitors/oral-messages.ts";
import { GRID, hasDetails, idOf } from "../../checks/pages/bounds/ids.ts";
import { cell, failureOf, gridOf, nothing, violated } from "./grids.ts";
import { documentIn } from "./page-in.ts";

const cellsOf = ({ rows }: BoundsPage): readonly CellView[] => rows.flatMap(({ cells }) => cells);

describe("the page of a grid", () => {
  it("has a row for each number of nodes, with the texts of the terminal", () => {
    const empty = cell(3, 2, { verdict: "n/a", expected: "n/a", ...nothing });
    const composed = cell(4, 2, { ...violated, expected: "violated", method: "composition" });
    const cells = [cell(3, 1, { ...violated, expected: "violated" }), empty, cell(4, 1), composed];
    const page = pageOfGrid(gridOf(cells), []);
    const shown = { difference: null, counterexample: null, cases: null };
    const fails = { verdict: "violated" };
    const searched = ["1,234 states by search", "72 strategies", "0.25 s"];
    expect(page).toEqual({
      kind: "bounds",
      title: "oral-messages: verdicts by nodes and traitors",
      bounds: ["m = traitors", "synchronous rounds"],
      rowAxes: ["nodes"],
      columnAxis: "traitors",
      columns: [1, 2],
      rows: [
        {
          values: [3],
          cells: [
            {
              ...shown,
              ...fails,
              place: "nodes 3, traitors 1",
              word: "violated: 1 lie",
              details: ["ic2, 1 lie, 2 messages", ...searched],
            },
            {
              ...shown,
              place: "nodes 3, traitors 2",
              verdict: "n/a",
              word: "n/a",
              details: [],
            },
          ],
        },
        {
          values: [4],
          cells: [
            {
              ...shown,
              place: "nodes 4, traitors 1",
              verdict: "holds-within-bounds",
              word: "holds",
              details: searched,
            },
            {
              ...shown,
              ...fails,
              place: "nodes 4, traitors 2",
              word: "violated: 1 lie*",
              details: [
                "ic2, 1 lie, 2 messages",
                "1,234 decision vectors by composition",
                "72 strategies",
                "0.25 s",
              ],
            },
          ],
        },
      ],
      resilience: "n > 3m: the checked cells hold exactly where nodes > 3 × traitors",
      legend: [
        "* by composition of recursive calls, 1,234 decision vectors in all; the others by search",
        "holds: no violation at this size; larger sizes are not covered",
        "n/a: fewer than two loyal nodes, so agreement is trivial",
      ],
      summary: ["4 cells, 0.75 s of search", "all 4 verdicts are those that theory predicts"],
      metrics: [],
      excerpts: {},
    });
  });

  it("marks a cell that contradicts the prediction, but not one with an unknown verdict", () => {
    const stopped = { verdict: "budget-exceeded", ...nothing } as const;
    const page = pageOfGrid(gridOf([cell(3, 1, violated), cell(4, 1, stopped)]), []);
    expect(cellsOf(page).map(({ word, difference }) => [word, difference])).toEqual([
      ["violated: 1 lie", "expected holds-within-bounds, actual violated"],
      ["unknown", null],
    ]);
    expect(page.summary.slice(1)).toEqual([
      "as theory predicts: 0 of 2 verdicts; mismatches:",
      "nodes 3, traitors 1: expected holds-within-bounds, actual violated",
    ]);
  });

  it("has the counterexample of each failing cell, and each source excerpt only once", async () => {
    const failures = [await failureOf(3, 1), null];
    const page = pageOfGrid(gridOf([cell(3, 1, violated), cell(4, 1)]), failures);
    const [failing, holding] = cellsOf(page);
    expect(holding?.counterexample).toBeNull();
    expect(failing?.counterexample).toMatchObject({
      heading: "counterexample: 1 lie, 2 messages read; traitor: lieutenant2",
      end: "violates ic2",
      isBad: true,
      commands: ["check --nodes 3 --traitors 1"],
    });
    const places = failing?.counterexample?.steps.flatMap((step) => step.places) ?? [];
    const property = failing?.counterexample?.trace.why?.source ?? "";
    expect(Object.keys(page.excerpts).toSorted()).toEqual(
      [...new Set([...places, property])].toSorted(),
    );
  });

  it("includes the traitor behaviours of a cell that holds, if they are provided", async () => {
    const report = await scenes(oralMessages, { parameters: { nodes: 4, traitors: 1 } });
    const scenesPage = pageOfScenes(report, {}, "scenes --nodes 4");
    const page = pageOfGrid(gridOf([cell(4, 1), cell(7, 1)]), [], [scenesPage, null]);
    const [small, large] = cellsOf(page);
    expect(small?.cases).toBe(scenesPage);
    expect([hasDetails(small!), hasDetails(large!)]).toEqual([true, false]);
  });

  it("has a table for each metric, over the axes on which it depends", () => {
    const cells = [3, 4].flatMap((nodes) =>
      [1, 2].map((traitors) => cell(nodes, traitors, { figures: { share: traitors / nodes } })),
    );
    const { metrics } = pageOfGrid(gridOf([...cells, cell(5, 1), cell(5, 2)]), []);
    expect(metrics).toEqual([
      {
        title: "share, by nodes and traitors",
        rowAxes: ["nodes"],
        columnAxis: "traitors",
        columns: [1, 2],
        rows: [
          { values: [3], cells: ["0.3333", "0.6667"] },
          { values: [4], cells: ["0.2500", "0.5000"] },
          { values: [5], cells: ["n/a", "n/a"] },
        ],
      },
    ]);
  });

  it("summarises a turn that reads many messages, and lists its lies", async () => {
    const page = pageOfGrid(gridOf([cell(6, 2, violated)]), [await failureOf(6, 2)]);
    const { steps, lies } = cellsOf(page)[0]!.counterexample!;
    expect(lies).toHaveLength(6);
    expect(steps.at(-1)?.sentence).toBe("lieutenant3 reads 12 messages, 4 of them lies");
    expect(steps.map(({ sentence }) => sentence ?? "").join()).not.toContain("LIE");
  });
});

describe("the guide to a grid", () => {
  const source = modelSourceText("oral-messages", null);
  const grid = gridOf([cell(4, 1)]);

  it("quotes the comment on each property, with control characters escaped", () => {
    const edited = source.replace(/IC2: .*\./, "Obey\u202e.");
    expect(gridGuideOf(grid, oralMessages, edited).properties).toEqual([
      { name: "ic1", meaning: "All loyal lieutenants obey the same order." },
      { name: "ic2", meaning: "Obey\\u{202e}." },
    ]);
  });

  it("describes a property without a comment by its kind", () => {
    const { summary, properties } = gridGuideOf(grid, oralMessages, "");
    expect(summary).toBe("");
    expect(properties[0]?.meaning).toBe("Must be true at every moment of every run.");
  });

  it("defines the model's kind of network, and no other", async () => {
    const { checkerTerms } = gridGuideOf(grid, (await modelNamed("two-phase-commit"))!, "");
    const names = checkerTerms.map(({ name }) => name);
    expect(names.filter((name) => /messages|rounds/.test(name))).toEqual(["messages in any order"]);
  });

  it("lists only the property that an injected bug breaks", () => {
    const { properties } = gridGuideOf(
      { ...grid, bug: "believes-any-relayer" },
      oralMessages,
      source,
    );
    expect(properties.map(({ name }) => name)).toEqual(["ic2"]);
  });

  it.each([
    ["decision vector", { method: "composition" }],
    ["abstract state", { method: "abstraction" }],
    ["solver", { method: "proof" }],
    ["counterexample", violated],
    ["lie", violated],
  ] as const)("defines %s only if a cell needs it", (term, part) => {
    const termsOf = (shown: typeof grid) =>
      gridGuideOf(shown, oralMessages, source).checkerTerms.flatMap(({ name }) => name.split(", "));
    expect(termsOf(gridOf([cell(4, 1, part)]))).toContain(term);
    expect(termsOf(grid)).not.toContain(term);
  });
});

describe("the URL fragment of a cell", () => {
  it("has its values on both axes, and differs from that of the grid", () => {
    expect(idOf({ place: "nodes 3, traitors 1" })).toBe("nodes-3-traitors-1");
    expect(idOf({ place: "nodes 3, traitors 1" })).not.toBe(GRID);
  });
});

describe("names in the page of a grid", () => {
  it("cannot inject markup or hide text", () => {
    const evil = "</script><script>alert(1)</script>\u202e\u0007";
    const failing = cell(3, 1, { ...violated, property: evil, parameters: { [evil]: evil } });
    const page = pageOfGrid(gridOf([failing], { model: evil, bug: evil, bounds: [evil] }), []);
    const html = htmlOf(page);
    expect(documentIn(html)).toEqual(page);
    expect(html).not.toContain("<script>alert");
    expect(JSON.stringify(page)).not.toMatch(/\p{Cc}|\p{Cf}/u);
    expect(cellsOf(page)[0]?.details[0]).toBe(
      "</script><script>alert(1)</script>\\u{202e}\\u{7}, 1 lie, 2 messages",
    );
  });
});

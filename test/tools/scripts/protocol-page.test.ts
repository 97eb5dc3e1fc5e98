import { describe, expect, it } from "vitest";
import { commandLine, listed } from "../../../checks/base/text.ts";
import { check } from "../../../checks/index.ts";
import {
  block,
  code,
  escapeMarkdown,
  prose,
  markdownTable,
} from "../../../checks/reports/render/markdown.ts";
import { commentAbove, headerCommentOf } from "../../../checks/reports/trace/source-comments.ts";
import {
  always,
  become,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { indexOf } from "../../../tools/scripts/protocol-page/index-page.ts";
import { nodesText } from "../../../tools/scripts/protocol-page/nodes.ts";
import { pageOf } from "../../../tools/scripts/protocol-page/page.ts";
import type { Protocol } from "../../../tools/scripts/protocol-page/protocol.ts";
import { inScenarios } from "../../../tools/scripts/protocol-page/rules.ts";

describe("Markdown", () => {
  it.each([
    [
      "a|b <i> *c* _d_ [e] `f` ~g~ $h \\",
      "a\\|b \\<i\\> \\*c\\* \\_d\\_ \\[e\\] \\`f\\` \\~g\\~ \\$h \\\\",
    ],
    ["Chang & Roberts, R&D", "Chang & Roberts, R&D"],
    ["&lt; &#60;", "\\&lt; \\&#60;"],
  ])("has no markup in escaped text: %s", (text, markdown) => {
    expect(escapeMarkdown(text)).toBe(markdown);
  });

  it.each([
    ["`R*` is not R*", "`R*` is not R\\*"],
    ["a lone ` is no name", "a lone \\` is no name"],
    ["hidden \u001b[2J", "hidden \\\\u{1b}\\[2J"],
  ])("keeps code spans in prose: %s", (text, markdown) => {
    expect(prose(text)).toBe(markdown);
  });

  it("delimits code spans and blocks by more backticks than their text has", () => {
    expect([code("a"), code("a`b")]).toEqual(["`a`", "`` a`b ``"]);
    expect(block("text", "a\n```\nb\n")).toEqual(["````text", "a\n```\nb", "````"]);
  });

  it("escapes bars in table cells", () => {
    expect(markdownTable(["a", "b"], [[code("x|y"), escapeMarkdown("x|y")]], 1)).toEqual([
      "| a | b |",
      "| --- | ---: |",
      "| `x\\|y` | x\\|y |",
    ]);
  });

  it("joins one, two and more items", () => {
    const lists = [[], ["a"], ["a", "b"], ["a", "b", "c"]].map((items) => listed(items));
    expect(lists).toEqual(["", "a", "a and b", "a, b and c"]);
  });
});

describe("comments in the source of a model", () => {
  it("are parsed into a summary, labelled paragraphs and other paragraphs", () => {
    const source = [
      "/**",
      " * A lock: at most",
      " * one holds it.",
      " *",
      " * Source    A paper,",
      " *           section 3.",
      " * Left out  Loss.",
      " *",
      " * It is often said",
      " * otherwise.",
      " */",
      "/** Another. */",
    ].join("\n");
    expect(headerCommentOf(source)).toEqual({
      summary: "A lock: at most one holds it.",
      labelled: [
        ["Source", "A paper, section 3."],
        ["Left out", "Loss."],
      ],
      rest: ["It is often said otherwise."],
    });
  });

  it("are empty if the file has no header comment", () => {
    expect(headerCommentOf("const x = 1;\n")).toEqual({ summary: "", labelled: [], rest: [] });
  });

  const model = (...properties: readonly string[]): string =>
    [
      "export default model({",
      "  properties: {",
      ...properties,
      "  },",
      "  bugs: {",
      "  },",
      "});",
    ].join("\n");

  it.each([
    ["of one line", ["    /** AC1: all agree. */"], "AC1: all agree."],
    ["of several", ["    /**", "     * All", "     * agree.", "     */"], "All agree."],
    ["of slashes", ["    // All", "    // agree."], "All agree."],
    ["of the entry before", ["    /** No. */", "    other: x,"], null],
    ["that is not there", [], null],
  ])("are found above an entry: %s", (_, above, comment) => {
    const source = model(...above, "    agreement: always(x),");
    expect(commentAbove(source, "properties", "agreement")).toBe(comment);
    expect(commentAbove(source, "bugs", "agreement")).toBeNull();
  });

  it("are ignored if it is uncertain which entry they describe", () => {
    const entry = ["    /** All agree. */", '    "agree-ment": always(x),'];
    expect(commentAbove(model(...entry), "properties", "agree-ment")).toBe("All agree.");
    expect(commentAbove(model(...entry, ...entry), "properties", "agree-ment")).toBeNull();
    expect(commentAbove(model(...entry).repeat(2), "properties", "agree-ment")).toBeNull();
    expect(commentAbove(model(...entry), "scenarios", "agree-ment")).toBeNull();
  });
});

describe("the scenarios in which a rule fires or a property has a status", () => {
  it.each([
    [[], "in no scenario"],
    [["a"], "in `a`"],
    [["a", "b"], "in `a` and `b`"],
    [["a", "b", "c"], "in all scenarios but `d`"],
    [["a", "b", "c", "d"], "in all scenarios"],
  ])("%j are summarised as: %s", (some, text) => {
    expect(inScenarios(some, ["a", "b", "c", "d"])).toBe(text);
  });

  it("are named if there is only one", () => {
    expect(inScenarios(["a"], ["a"])).toBe("in `a`");
  });
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ "wait|s": int(1, 3), twice: int(0, 9) }),
  history: S.Struct({ heard: S.ReadonlySet(NodeId) }),
  roles: {
    desk: {
      state: S.Struct({ calls: int(0, "wait|s"), disk: int(0, 9), draft: int(0, 9) }),
      durable: ["disk", "draft"],
      ordered: "first_come|served",
      unsynced: { draft: "disk" },
      receives: { Call: { of: NodeId, "l|ine": S.Literal("a|b", "c_d") } },
    },
    caller: { state: S.Struct({ told: S.Boolean }), requests: { Dial: {} } },
  },
});
const evil = model({
  name: "d_e*sk",
  source: "<b>a note</b>",
  defaults: { twice: (given) => given["wait|s"] },
  population: () => ({ desk: 1, caller: 1 }),
  initial: {
    desk: () => [become({ calls: 0, disk: 0, draft: 0 })],
    caller: () => [become({ told: false })],
  },
  rules: {
    desk: rules.desk({
      Call: (node, _, { parameters }) =>
        node.calls < parameters["wait|s"] ? become({ ...node, calls: node.calls + 1 }) : null,
    }),
    caller: rules.caller({
      Dial: ({ told }, _, { self, nodes }) =>
        told ? null : become({ told: true }, to(nodes.desk, "Call", { of: self, "l|ine": "a|b" })),
    }),
  },
  history: { initial: { heard: new Set() }, record: {} },
  properties: {
    "qui|et": always(observe({ desk: ({ calls }) => calls }), ({ desk }) => !desk.includes(1)),
    rings: sometimes(observe({ desk: ({ calls }) => calls }), ({ desk }) => desk.includes(1)),
  },
  scenarios: {
    "one|call": { parameters: { "wait|s": 1 }, faults: { crash: { desk: 1 } } },
  },
});

describe("the page of a model with nightly scenarios and bugs", () => {
  const found = { verdict: "holds-within-bounds", states: 1_234, generated: 5_678 } as const;
  const slow = { parameters: { "wait|s": 2 }, nightly: true } as const;
  const protocol: Protocol = {
    model: {
      ...evil,
      scenarios: {
        long: { ...slow, expect: found },
        broken: { ...slow, expect: { verdict: "violated", property: "rings", length: 7 } },
      },
      bugs: { late: { breaks: "rings", in: "long", length: 9, nightly: true } },
    },
    file: "models/desk.ts",
    source: "",
    scenarios: [],
    bugs: [],
    success: null,
    witnesses: [],
    grid: null,
    scenes: null,
    commands: { of: commandLine, again: () => [] },
  };

  it("shows the expected results, without running a search", () => {
    const page = pageOf(protocol);
    expect(page).toContain("npx strategos check --all --nightly 'd_e*sk'\n");
    expect(page).toContain("| holds (with `--nightly`) | 1,234 | 5,678 |  |\n");
    expect(page).toContain("| violates `rings` after 7 steps (with `--nightly`) |  |  |  |\n");
    expect(page).toMatch(
      /### late\n\nViolates .*`rings`.* in scenario `long`, after 9 steps\. This is the expected/,
    );
    expect(page).toContain("npx strategos check 'd_e*sk' --bug late\n");
  });

  it("has an index row that counts the nightly scenarios", () => {
    const index = indexOf([{ title: "Counting", protocols: [protocol] }]);
    expect(index).toContain("\n## Counting\n");
    expect(index).toContain("| 2 with `--nightly` | 1 |\n");
  });
});

describe("the page of a model with Markdown in its names", () => {
  it("describes the nodes, their durable fields and their events", () => {
    expect(nodesText(evil).join("\n\n").split("\n")).toEqual([
      "## Nodes",
      "",
      "### desk",
      "",
      "1 node. Durable fields survive a crash. The nodes are not symmetric: first\\_come\\|served.",
      "",
      "| field | type | durable |",
      "| --- | --- | --- |",
      "| `calls` | an integer from 0 to `wait\\|s` | no |",
      "| `disk` | an integer from 0 to 9 | yes |",
      "| `draft` | an integer from 0 to 9 | synced up to `disk` |",
      "",
      '- Receives: `Call` (`of`: a node; `l|ine`: `"a|b"` or `c_d`)',
      "",
      "### caller",
      "",
      "1 node. Crashes are permanent (crash-stop).",
      "",
      "| field | type |",
      "| --- | --- |",
      "| `told` | `false` or `true` |",
      "",
      "- Requests (inputs from the environment): `Dial`",
      "",
      "### History variables",
      "",
      "| field | type |",
      "| --- | --- |",
      "| `heard` | a set of nodes |",
    ]);
  });

  it("has tables in which every row has a cell for each column", async () => {
    const report = await check(evil, { scenario: "one|call" });
    const page = pageOf({
      model: evil,
      file: "models/desk.ts",
      source: "/**\n * A <desk>.\n */\n",
      scenarios: [{ report, complete: await check(evil, { scenario: "one|call", goOn: true }) }],
      bugs: [],
      success: null,
      witnesses: [],
      grid: null,
      scenes: null,
      commands: { of: commandLine, again: () => [] },
    });
    const tables = page.match(/^\|.*\|\n(?:\|.*\|\n)+/gm) ?? [];
    expect(tables.length).toBe(8);
    for (const table of tables) {
      const widths = table
        .trimEnd()
        .split("\n")
        .map((row) => row.split(/(?<!\\)\|/).length);
      expect(new Set(widths).size, table).toBe(1);
    }
    expect(page).toMatch(/^# d\\_e\\\*sk\n\nA \\<desk\\>\.\n/);
    expect(page).toContain("### one\\|call violates qui\\|et\n");
    expect(page).toContain("| violates `qui\\|et` after 2 steps | 5 | 6 | 3 |");
    expect(page).toContain("npx strategos check 'd_e*sk' --scenario 'one|call'\n");
  });
});

/** The layout of each medium, against a golden file. Other tests of reports are about wording. */
import { describe, expect, it } from "vitest";
import { junitText } from "../../checks/reports/render/junit.ts";
import {
  block,
  cellCode,
  collapsedSection,
  markdownTable,
  prose,
} from "../../checks/reports/render/markdown.ts";
import {
  headLines,
  reproductionLines,
  rowLines,
  verdictLines,
} from "../../checks/reports/render/summary-text.ts";
import type { Summary } from "../../checks/reports/render/summary.ts";
import { paragraphs, stripColours } from "../../checks/reports/render/terminal.ts";
import { CONCLUSIONS } from "../../checks/results/conclusion.ts";

const HOSTILE = '\u001b[2J<a href="x">&|`';
const LONG = "many words ".repeat(10).trim();
const PATH = "folder/".repeat(16);

const summary: Summary = {
  title: `lock ${HOSTILE}`,
  subtitle: `, scenario ${HOSTILE}`,
  bounds: ["nodes = 3", LONG, HOSTILE],
  setting: [["adversary", "1 traitor"]],
  conclusion: "failed",
  headline: `violated: ${HOSTILE}, assuming ${LONG}`,
  sentences: [`${LONG}.`, HOSTILE],
  rows: [
    ["source", PATH],
    ["", HOSTILE],
  ],
};

describe("the renderer for", () => {
  it("a terminal aligns, wraps and escapes every part of a summary", async () => {
    const narrow = { labelWidth: 14, breaksWords: true };
    const text = paragraphs([
      headLines(summary),
      verdictLines(summary),
      rowLines(summary.rows!),
      [],
      reproductionLines([`npx strategos check ${HOSTILE} ${LONG}`]),
      headLines(summary, narrow),
      rowLines(summary.rows!, narrow),
    ]);
    await expect(stripColours(`${text}\n`)).toMatchFileSnapshot("golden/summary.txt");
  });

  it("JUnit separates failures from errors, and counts them", async () => {
    const reason = { message: HOSTILE, type: "a verdict", text: `why\n${HOSTILE}` };
    const cases = CONCLUSIONS.map((conclusion) => ({
      name: conclusion,
      seconds: 0.25,
      conclusion,
      reason,
    }));
    const others = [
      {
        name: "noted",
        seconds: 1,
        conclusion: "passed",
        output: HOSTILE,
        place: { file: "lock.ts", line: 7 },
      },
      { name: "nightly", seconds: 0, conclusion: "skipped", reason: { message: "too large" } },
    ] as const;
    const suites = [
      { name: "lock", cases },
      { name: HOSTILE, cases: others },
    ];
    await expect(junitText("all", suites)).toMatchFileSnapshot("golden/junit.xml");
  });

  it("Markdown lets no text of a model act as markup", async () => {
    const rows = [[cellCode("a|b"), "1", prose(HOSTILE)]];
    const lines = [
      ...markdownTable(["name", "states", "note"], rows, (column) => column === 1),
      "",
      ...collapsedSection("a trace", block("text", "```\nstep")),
    ];
    await expect(`${lines.join("\n")}\n`).toMatchFileSnapshot("golden/markdown.txt");
  });
});

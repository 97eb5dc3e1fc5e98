/** Tests that the README and the pages it links to agree with each other and with the CLI. */
import { describe, expect, it } from "vitest";
import { strategos } from "../cli/strategos.ts";
import { blocksOf, pageAt, textsOf } from "./page.ts";

const readme = pageAt("README.md");
const commandPages = pageAt("docs/reference/cli.md") + pageAt("docs/start/commands.md");
const [grid = ""] = textsOf(pageAt("docs/learn/generals.md"), "text");

describe("the README, with the pages that it links to,", () => {
  it("shows the same verdict grid as the oral-messages page", () => {
    const cellsOf = (text: string, row: RegExp, between: RegExp) =>
      [...text.matchAll(row)].map(([line]) => line.trim().split(between));
    const page = pageAt("docs/protocols/oral-messages.md").replaceAll("\\*", "*");
    const rows = cellsOf(grid, /^ +[3-7] .*$/gm, /\s{2,}/);
    expect(rows).toEqual(cellsOf(page, /(?<=^\| )[3-7] .*(?= \|$)/gm, / \| /));
    expect(rows).toHaveLength(5);
  });

  it("quotes only code and output of pages that are executed", () => {
    const sources = ["start/example", "code/testing-consensus", "learn/generals", "scale/lemmas"];
    const executed = new Set(sources.flatMap((name) => pageAt(`docs/${name}.md`).split("\n")));
    const quoted = blocksOf(readme).filter(({ language }) => language !== "sh");
    const lines = quoted.flatMap(({ text }) => text.split("\n"));

    expect(quoted).toHaveLength(5);
    expect(lines.filter((line) => !executed.has(line))).toEqual([]);
  });

  it("mentions only commands that exist", async () => {
    const text = readme + commandPages;
    const commands = [...text.matchAll(/npx strategos (\w[\w-]*)(?![.\w-])/g)].map(
      ([, name = ""]) => name,
    );
    const { out } = await strategos(["help"]);
    expect(commands.length).toBeGreaterThan(4);
    for (const command of commands) expect(out).toContain(`\n  ${command} `);
  });
});

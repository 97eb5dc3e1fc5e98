import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { root, strategos as strategosIn } from "../cli/strategos.ts";
import { blocksOf, pageAt, executePage } from "./page.ts";
import { Project } from "./project.ts";

const [readme = "", tutorial = "", cli = "", library = ""] = [
  "README.md",
  "docs/TUTORIAL.md",
  "docs/CLI.md",
  "docs/LIBRARY.md",
].map(pageAt);
const blocks = (page: string, language: string): readonly string[] =>
  blocksOf(page).flatMap((block) => (block.language === language ? [block.text] : []));
const file = (page: string, wanted: string): string =>
  blocksOf(page).find(({ language, name }) => `${language} ${name}` === `ts ${wanted}`)?.text ?? "";
const [grid = "", threeGenerals = "", fourGenerals = ""] = blocks(
  pageAt("docs/GENERALS.md"),
  "text",
);

const project = new Project();
const model = file(tutorial, "lock.ts");
project.write("lock.ts", model);
project.write("program.ts", file(library, "program.ts"));

const strategos = (...args: readonly string[]) => strategosIn(args, { cwd: project.folder });

describe("the README, with the pages that it links to,", () => {
  it("shows the same verdict grid as the oral-messages page", () => {
    const cellsOf = (text: string, row: RegExp, between: RegExp) =>
      [...text.matchAll(row)].map(([line]) => line.trim().split(between));
    const page = pageAt("docs/protocols/oral-messages.md").replaceAll("\\*", "*");
    const rows = cellsOf(grid, /^ +[3-7] .*$/gm, /\s{2,}/);
    expect(rows).toEqual(cellsOf(page, /(?<=^\| )[3-7] .*(?= \|$)/gm, / \| /));
    expect(rows).toHaveLength(5);
  });

  it("shows the actual verdict grid for the generals, also with a bug or more rounds", async () => {
    const bounds = (...args: readonly string[]) =>
      strategosIn(["bounds", "oral-messages", ...args]);
    const { out, status } = await bounds("--nodes", "3..4", "--traitors", "0..2");
    expect(out).toContain(`\n${grid.split("\n").slice(0, 4).join("\n")}\n`);
    expect(status).toBe(0);
    const four = ["--nodes", "4", "--traitors", "1"];
    const hasty = await bounds(...four, "--bug", "one-round-too-few");
    expect(hasty.out).toMatch(/^ +4 +violated: 1 lie$/m);
    expect((await bounds(...four, "--param", "m=2")).out).toMatch(/^ +4 +violated: 2 lies$/m);
  });

  it("shows the actual counterexample for three generals", async () => {
    const { out, status } = await strategosIn(["check", "oral-messages"]);
    expect(out).toContain(`\n${threeGenerals}`);
    expect(status).toBe(0);
  });

  it("shows the actual case analysis for four generals and one traitor", async () => {
    const four = ["--nodes", "4", "--traitors", "1"];
    const { out, status } = await strategosIn(["scenes", "oral-messages", ...four]);
    expect(fourGenerals).toContain("case 5");
    expect(out.endsWith(`\n\n${fourGenerals}`)).toBe(true);
    expect(status).toBe(0);
  });

  it("shows the counterexample of the tutorial", () => {
    const [shown = ""] = blocks(readme, "text");
    expect(shown).toContain("counterexample: 7 actions");
    expect(tutorial).toContain(`\n${shown}`);
  });

  it("has a 39-line model that is safe if no lease expires", async () => {
    project.write("patient.ts", model.replace("LeaseEnd: 1 }", "LeaseEnd: 0 }"));
    const { out, status } = await strategos("check", "patient.ts");
    expect(model.trimEnd().split("\n").length).toBe(39);
    expect(out).toContain("holds within these bounds");
    expect(status).toBe(0);
  });

  it("has a library example that runs against the installed package", async () => {
    const loader = join(root, "node_modules/tsx/dist/loader.mjs");
    const [printed] = await project.run([`node --import '${loader}' program.ts`]);
    expect(printed?.text).toMatch(/^violated \[/);
  });

  it("has a tutorial whose commands print what it shows", async () => {
    const text = await executePage(tutorial, new Project());
    await expect(text).toMatchFileSnapshot(join(root, "docs/TUTORIAL.md"));
  });

  it("has a tutorial that goes from a bug to a fix and a regression test", () => {
    const commands = blocks(tutorial, "console").flatMap((block) => [
      ...block.matchAll(/^\$ (.*)$/gm),
    ]);
    expect(commands.map(([, command]) => command)).toEqual([
      "npx strategos check lock.ts",
      "npx strategos replay lock.ts --path 0.0.1.0.0.0.0.1",
      "npx strategos check lock.ts --out test/pinned",
      "npx vitest run test/pinned",
      "npx strategos check lock.ts",
      "npx vitest run test/pinned",
      "npx strategos check lock.ts",
      "npx strategos check lock.ts --param clients=20 --max-states 100000",
      "npx strategos simulate lock.ts --param clients=20 --runs 200",
      "npx strategos simulate lock.ts --param clients=20",
      "npx vitest run test/lock.test.ts",
    ]);
  });

  it("mentions only commands that exist", async () => {
    const commands = [...`${readme}${cli}`.matchAll(/npx strategos (\w[\w-]*)(?![.\w-])/g)].map(
      ([, name = ""]) => name,
    );
    const { out } = await strategos("--help");
    expect(commands.length).toBeGreaterThan(4);
    for (const command of commands) expect(out).toContain(`\n  ${command} `);
  });
});

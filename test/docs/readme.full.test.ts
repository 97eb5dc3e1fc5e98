/** Runs the examples that the README quotes, and that of the library. The doctest runner skips them. */
import { describe, expect, it } from "vitest";
import { strategos } from "../cli/strategos.ts";
import { pageAt, textsOf } from "./page.ts";
import { Project } from "./project.ts";

it("the first example shows the actual counterexample of its model", async () => {
  const [model = ""] = textsOf(pageAt("docs/start/example.md"), "ts");
  const [shown = ""] = textsOf(pageAt("docs/start/example.md"), "text");
  const project = new Project();
  project.write("lock.ts", model);
  const [printed] = await project.run(["npx strategos check lock.ts"]);
  expect(shown).toContain("counterexample: 7 steps");
  expect(printed?.text).toContain(`\n${shown}`);
});

describe("docs/learn/generals.md", () => {
  const [grid = "", fourGenerals = ""] = textsOf(pageAt("docs/learn/generals.md"), "text");

  it("shows the actual verdict grid for the generals, also with a bug or more rounds", async () => {
    const bounds = (...args: readonly string[]) => strategos(["bounds", "oral-messages", ...args]);
    const { out, status } = await bounds("--nodes", "3..4", "--traitors", "0..2");
    expect(out).toContain(`\n${grid.split("\n").slice(0, 4).join("\n")}\n`);
    expect(status).toBe(0);
    const four = ["--nodes", "4", "--traitors", "1"];
    const hasty = await bounds(...four, "--bug", "one-round-too-few");
    expect(hasty.out).toMatch(/^ +4 +violated: 1 lie$/m);
    expect((await bounds(...four, "--param", "m=2")).out).toMatch(/^ +4 +violated: 2 lies$/m);
  });

  it("shows the actual case analysis for four generals and one traitor", async () => {
    const four = ["--nodes", "4", "--traitors", "1"];
    const { out, status } = await strategos(["scenes", "oral-messages", ...four]);
    expect(fourGenerals).toContain("case 5");
    expect(out).toContain(`\n\n${fourGenerals}\nDONE  `);
    expect(status).toBe(0);
  });
});

describe("docs/code/library.md", () => {
  it("has an example that runs against the installed package", async () => {
    const project = new Project();
    project.write("lock.ts", textsOf(pageAt("docs/start/example.md"), "ts")[0] ?? "");
    project.write("program.ts", textsOf(pageAt("docs/code/library.md"), "ts")[0] ?? "");
    const [printed] = await project.run(["node program.ts"]);
    expect(printed?.text).toMatch(/^violated \[/);
  });
});

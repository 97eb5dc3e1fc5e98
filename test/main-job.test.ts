/** The product's main job, end to end with the built program. `npm test` always runs this file. */
import { expect, it } from "vitest";
import { strategos } from "./cli/strategos.ts";
import { blocksOf, pageAt } from "./docs/page.ts";
import { Project } from "./docs/project.ts";

/** Returns the exit status, and the fields of the JSON report. */
const run = async (line: string, project?: Project) => {
  const args = [...line.split(" "), "--json"];
  const { status, out } = await strategos(args, project && { cwd: project.folder });
  return { status, ...JSON.parse(out) };
};

it("three generals fail with one traitor, and four hold", async () => {
  expect(await run("bounds oral-messages --nodes 3..4 --traitors 1")).toMatchObject({
    status: 0,
    cells: [
      { nodes: 3, verdict: "violated", property: "ic2", lies: 1 },
      { nodes: 4, verdict: "holds-within-bounds", strategies: 32 },
    ],
  });
});

it("a user's model gets its minimal counterexample, which replays", async () => {
  const project = new Project();
  const model = blocksOf(pageAt("docs/start/example.md")).find(({ name }) => name === "lock.ts")!;
  project.write("lock.ts", model.text);

  expect(await run("check lock.ts --out found", project)).toMatchObject({
    status: 1,
    verdict: "violated",
    property: "exclusive",
    counterexample: { length: 7 },
  });
  expect(await run("replay found/trace.json", project)).toMatchObject({
    status: 0,
    outcome: "violates",
  });
});

it("an implementation conforms to its model", async () => {
  expect(await run("conform two-phase-commit --scenario participants-crash")).toMatchObject({
    status: 0,
    results: [{ verdict: "conforms-within-bounds", states: 1_564 }],
  });
});

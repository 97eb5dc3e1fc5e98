/** Doctest of the tutorial: runs its commands, and compares the output. */
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { root } from "../cli/strategos.ts";
import { executePage, pageAt, textsOf } from "./page.ts";
import { Project } from "./project.ts";

const PATH = "docs/TUTORIAL.md";
const tutorial = pageAt(PATH);

describe("the tutorial", () => {
  it("shows the actual output of its commands", async () => {
    await expect(await executePage(tutorial, new Project())).toMatchFileSnapshot(join(root, PATH));
  });

  it("has a model that is safe if no lease expires", async () => {
    const [model = ""] = textsOf(tutorial, "ts");
    const project = new Project();
    project.write("lock.ts", model.replace("LeaseEnd: 1 }", "LeaseEnd: 0 }"));
    const [printed] = await project.run(["npx strategos check lock.ts"]);
    expect(printed?.text).toContain("holds within these bounds");
    expect(printed?.status).toBe(0);
  });
});

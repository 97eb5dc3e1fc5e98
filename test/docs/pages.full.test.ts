/** Doctests of the guides other than the tutorial: runs their commands, and compares the output. */
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { root } from "../cli/strategos.ts";
import { blocksOf, pageAt, executePage } from "./page.ts";
import { Project } from "./project.ts";

const pages = [
  "SKILL.md",
  "docs/READING-A-VERDICT.md",
  "docs/EXPLORE.md",
  "docs/EXPORTS.md",
  "docs/HISTORIES.md",
  "docs/CONFORMANCE.md",
  "docs/CLUSTERS.md",
  "docs/SIMULATOR.md",
  "docs/RECIPES.md",
  "docs/REFINEMENT.md",
  "docs/TIME.md",
  "docs/TRAITORS.md",
  "docs/LIBRARY.md",
  "docs/CI.md",
  "docs/PROPERTIES-OF-SCHEDULES.md",
  "docs/VALIDATION.md",
].map((path) => ({ path, page: pageAt(path), project: new Project() }));

describe("a page with commands", () => {
  it.concurrent.for(pages)("shows their actual output: $path", async (one, { expect }) => {
    const { path, page, project } = one;
    await expect(await executePage(page, project)).toMatchFileSnapshot(join(root, path));
  });

  it.for(pages)("has no code block that is never run: $path", ({ path, page }) => {
    // A cluster runs until it is stopped, so its commands and their output are only shown.
    const languages = path === "docs/CLUSTERS.md" ? ["console", "sh", "text"] : ["console"];
    const known = blocksOf(page).filter(
      ({ language, name }) => languages.includes(language) || name !== "",
    );
    expect(known.length).toBe((page.match(/^```/gm)?.length ?? 0) / 2);
  });
});

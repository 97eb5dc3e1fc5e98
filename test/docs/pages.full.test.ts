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
  "docs/BRING-YOUR-OWN.md",
  "docs/IMPLEMENTATIONS.md",
  "docs/SIMULATOR.md",
  "docs/RECIPES.md",
  "docs/REFINEMENT.md",
  "docs/TIME.md",
  "docs/TRAITORS.md",
  "docs/VITEST.md",
  "docs/CI.md",
  "docs/PROPERTIES-OF-SCHEDULES.md",
  "docs/TRANSACTIONS.md",
  "docs/VALIDATION.md",
].map((path) => ({ path, page: pageAt(path), project: new Project() }));

describe("a page with commands", () => {
  it.concurrent.for(pages)("shows their actual output: $path", async (one, { expect }) => {
    const { path, page, project } = one;
    await expect(await executePage(page, project)).toMatchFileSnapshot(join(root, path));
  });

  it.for(pages)("has no code block that is never run: $path", ({ page }) => {
    const known = blocksOf(page).filter(
      ({ language, name }) => language === "console" || name !== "",
    );
    expect(known.length).toBe((page.match(/^```/gm)?.length ?? 0) / 2);
  });
});

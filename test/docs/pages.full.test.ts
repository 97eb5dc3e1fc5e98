/** Doctests of the guides other than the tutorial: runs their commands, and compares the output. */
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { root } from "../cli/strategos.ts";
import { blocksOf, pageAt, executePage } from "./page.ts";
import { Project } from "./project.ts";

const pages = [
  "SKILL.md",
  "docs/VERDICTS.md",
  "docs/THINKING.md",
  "docs/DEBUGGING.md",
  "docs/DIAGRAMS.md",
  "docs/MODELS.md",
  "docs/STORE.md",
  "docs/SCENARIOS.md",
  "docs/UNFINISHED.md",
  "docs/LEMMAS.md",
  "docs/PROPERTIES.md",
  "docs/BYZANTINE.md",
  "docs/THRESHOLDS.md",
  "docs/CONSENSUS.md",
  "docs/CONSENSUS-MODEL.md",
  "docs/HISTORIES.md",
  "docs/CONFORMANCE.md",
  "docs/OTHER-LANGUAGES.md",
  "docs/CLUSTERS.md",
  "docs/SIMULATOR.md",
  "docs/TESTING-CONSENSUS.md",
  "docs/APPLICATIONS.md",
  "docs/LIBRARY.md",
  "docs/RUNS.md",
  "docs/CI.md",
  "docs/VALIDATION.md",
].map((path) => ({ path, page: pageAt(path), project: new Project() }));

/** How many blocks of a guide are excerpts for its reference part, which cannot run alone. */
const excerpts: Readonly<Record<string, number>> = {
  "docs/MODELS.md": 6,
  "docs/STORE.md": 2,
  "docs/THRESHOLDS.md": 1,
  "docs/UNFINISHED.md": 2,
  "docs/LEMMAS.md": 2,
  "docs/SCENARIOS.md": 4,
  "docs/PROPERTIES.md": 10,
  "docs/BYZANTINE.md": 5,
};

describe("a page with commands", () => {
  it.concurrent.for(pages)("shows their actual output: $path", async (one, { expect }) => {
    const { path, page, project } = one;
    for (const name of ["node_modules/pg", "node_modules/z3-solver"])
      symlinkSync(join(root, name), join(project.folder, name));
    await expect(await executePage(page, project)).toMatchFileSnapshot(join(root, path));
  });

  it.for(pages)("has no code block that is never run: $path", ({ path, page }) => {
    // A cluster runs until it is stopped, so its commands and their output are only shown.
    const languages = path === "docs/CLUSTERS.md" ? ["console", "sh", "text"] : ["console"];
    const known = blocksOf(page).filter(
      ({ language, name }) => languages.includes(language) || name !== "",
    );
    expect(known.length + (excerpts[path] ?? 0)).toBe((page.match(/^```/gm)?.length ?? 0) / 2);
  });
});

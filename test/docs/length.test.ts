/** Keeps the manual short: a new subject joins a guide, and what is said twice becomes a link. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { root } from "../cli/strategos.ts";
import { pageAt } from "./page.ts";

/** The index, and the pages about the catalogue. */
const OTHERS = new Set(["README.md", "CLAIMS.md", "COMPARISON.md", "SPLIT-BRAIN.md"]);

/** The generated part of `docs/CLI.md`. */
const GENERATED = /\n## Reference\n[^]*/;

const guides = readdirSync(join(root, "docs"))
  .filter((name) => name.endsWith(".md") && !OTHERS.has(name))
  .map((name) => {
    const page = pageAt(`docs/${name}`);
    return { name, text: name === "CLI.md" ? page.replace(GENERATED, "") : page };
  });

/** Counts words as `wc -w` does, so code and printed output count too. */
const countWords = (text: string): number => text.match(/\S+/g)?.length ?? 0;

describe("the manual", () => {
  it("has at most 20 guides", () => {
    expect(guides.length).toBeLessThanOrEqual(20);
  });

  it("has at most 60,000 hand-written words", () => {
    expect(countWords(guides.map(({ text }) => text).join("\n"))).toBeLessThanOrEqual(60_000);
  });

  it.for(guides)("has no table cell above 50 words: $name", ({ text }) => {
    const cells = (text.match(/^\|.*/gm) ?? []).flatMap((row) => row.split(/(?<!\\)\|/));
    expect(cells.filter((cell) => countWords(cell) > 50)).toEqual([]);
  });
});

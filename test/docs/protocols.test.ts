/** Tests that the pages in `docs/protocols` are up to date with the models and the checker. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { catalogue } from "../../models/index.ts";
import { checkProtocols, PAGES, pagesOf, tracesOf } from "../../scripts/protocol-pages.ts";
import { root } from "../cli/strategos.ts";
import { cachedCheck } from "../support/cached-check.ts";
import { sized } from "../support/tiers.ts";

const names = ["README.md", ...catalogue.map(({ name }) => `${name}.md`)];

/** Extracts the counterexample blocks of a page, in order. */
const counterexamplesOf = (page: string): readonly string[] =>
  [...page.matchAll(/^```text\n(counterexample: [^]*?)^```$/gm)].map(([, text = ""]) => text);

const hasGrids = sized(false, true);

/** Matches a page's verdict grid section, and the text that replaces it if there is no grid. */
const GRID = /## [^\n]+\n\n(?:Each verdict comes from|Verdicts over all sets)[^]*?\n(?=## |---\n)/;
const NO_GRID = /Theory predicts for which[^]*?\n```\n\n/;

/** Strips the verdict grids from a page, except in the nightly run. */
const compared = (page = ""): string =>
  hasGrids ? page : page.replace(GRID, "").replace(NO_GRID, "");

describe("the generated protocol pages", () => {
  let pages: ReadonlyMap<string, string> = new Map();
  let traces: ReadonlyMap<string, string> = new Map();
  beforeAll(async () => {
    const protocols = await checkProtocols(cachedCheck, undefined, hasGrids);
    pages = pagesOf(protocols);
    traces = tracesOf(protocols);
  });

  it.for(names)("are up to date: %s", (name) => {
    const written = compared(readFileSync(`${PAGES}${name}`, "utf8"));
    expect(written, `docs/protocols/${name} is out of date: run \`npm run docs\``).toBe(
      compared(pages.get(name)),
    );
  });

  it("exist for exactly the protocols of the catalogue", () => {
    expect(readdirSync(PAGES).toSorted()).toEqual(names.toSorted());
  });

  it.for(catalogue)("show the counterexamples of test/traces: $name", ({ name }) => {
    const folder = join(root, "test/traces", name);
    const goldens = new Map(
      readdirSync(folder).map((file) => [
        `${name}/${file}`,
        readFileSync(join(folder, file), "utf8"),
      ]),
    );
    expect(new Map([...traces].filter(([file]) => file.startsWith(`${name}/`)))).toEqual(goldens);
    const shown = counterexamplesOf(pages.get(`${name}.md`) ?? "");
    const counterexamples = [...goldens.values()].filter((text) =>
      text.startsWith("counterexample: "),
    );
    expect(shown.toSorted()).toEqual(counterexamples.toSorted());
  });

  it("contain no timings or machine-specific paths", () => {
    for (const [name, page] of pages) {
      expect(page, name).not.toMatch(/\d s\b|states\/s|MiB/);
      expect(page, name).not.toContain(root);
    }
  });

  it("link to source lines that exist", () => {
    for (const [name, page] of pages)
      for (const [, file = "", line] of page.matchAll(/\]\((\.\.\/[^)#]+)(?:#L(\d+))?\)/g)) {
        const text = readFileSync(join(PAGES, file), "utf8").split("\n");
        expect(text[Number(line ?? 1) - 1]?.trim(), `${name}: ${file}`).toMatch(/\S/);
      }
  });
});

/** Tests that the pages in `docs/protocols` are up to date with the models and the checker. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { catalogue } from "../../models/index.ts";
import { pageOf } from "../../tools/scripts/protocol-page/page.ts";
import { checkProtocol, indexPage, PAGES } from "../../tools/scripts/protocol-pages.ts";
import { cachedCheck } from "../support/cached-check.ts";
import { IS_NIGHTLY } from "../support/tiers.ts";

const hasGrids = IS_NIGHTLY;

/**
 * Matches a page's section with the table of verdicts, or the text that stands in for the table.
 */
const GRID = /## [^\n]+\n\n(?:Each verdict comes from|Verdicts over all sets)[^]*?\n(?=## |---\n)/;
const NO_GRID = /The model predicts for which[^]*?\n```\n\n/;

/** Strips the tables of verdicts by parameter from a page, except in the soak. */
const compared = (page: string): string =>
  hasGrids ? page : page.replace(GRID, "").replace(NO_GRID, "");

const expectUpToDate = (file: string, page: string): void => {
  const written = compared(readFileSync(`${PAGES}${file}`, "utf8"));
  expect(written, `docs/protocols/${file} is out of date: run \`npm run docs\``).toBe(
    compared(page),
  );
};

describe("docs/protocols", () => {
  it.for(catalogue)("matches the checker's results, with every trace: $name", async (model) => {
    const protocol = await checkProtocol(model, cachedCheck, hasGrids);
    const page = pageOf(protocol);
    expectUpToDate(`${model.name}.md`, page);
    const { scenarios, bugs, witnesses } = protocol;
    const reports = [...scenarios.map(({ report }) => report), ...bugs];
    const shown = (title: string) => page.split(`\n\`\`\`text\n${title}: `).length - 1;
    expect(shown("counterexample")).toBe(reports.filter((it) => it.counterexample !== null).length);
    expect(shown("witness")).toBe(witnesses.length);
  });

  // This test runs last, so that it finds every check report in the cache.
  it("has an index that matches the checker's results", async () => {
    const protocols = [];
    for (const model of catalogue) protocols.push(await checkProtocol(model, cachedCheck, false));
    expectUpToDate("README.md", indexPage(protocols));
  });
});

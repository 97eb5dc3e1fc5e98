/** Accessibility audit of the HTML reports with axe: names, roles, contrast, keyboard access. */
import type { Page } from "playwright-core";
import { beforeAll, describe, expect, it } from "vitest";
import { runs } from "../support/tiers.ts";
import { violationsIn, violationsInBothSchemes } from "./axe.ts";
import { DESKTOP, PHONE, usePages } from "./browser.ts";
import { written } from "./written.ts";

const open = usePages();

/** User interactions to perform in order; the page is audited after each. */
type Interactions = readonly ((page: Page) => Promise<void>)[];

const asOpened = async (): Promise<void> => {};

/**
 * A trace needs no audit as it is opened: expanding "Details" hides nothing, so the first audit
 * covers that view too. It never opens at its start, so the second interaction steps back.
 */
const TRACE: Interactions = [
  (page) => page.getByText("Details", { exact: true }).click(),
  (page) => page.keyboard.press("ArrowLeft"),
];
const GRID: Interactions = [
  asOpened,
  (page) => page.getByRole("link", { name: "nodes 3, traitors 1" }).click(),
];
const SCENES: Interactions = [
  asOpened,
  async (page) => {
    await page.keyboard.press("ArrowRight");
    await page.keyboard.press("ArrowRight");
  },
  (page) => page.getByRole("button", { name: "to the end" }).click(),
];
const GALLERY: Interactions = [
  async (page) => {
    await page.getByRole("link", { name: "tidb-retry" }).click();
    await page.getByText("Details", { exact: true }).click();
  },
  (page) => page.keyboard.press("ArrowLeft"),
  async (page) => {
    await page.getByRole("link", { name: "all bugs" }).click();
    await page.locator(".gallery").waitFor();
  },
];
const COMPARISON: Interactions = [
  asOpened,
  async (page) => {
    await page.locator("tbody th a").first().click();
    await page.locator(".player").waitFor();
    await page.keyboard.press("End");
  },
];

const PAGES: readonly (readonly [what: string, command: string, ways: Interactions])[] = [
  ["a trace", "check two-phase-commit --bug decides-on-first-vote", [asOpened, ...TRACE]],
  ["a trace with crashes", "check three-phase-commit --bug commits-on-votes", TRACE],
  ["lies", "check oral-messages --scenario three-generals-one-traitor", TRACE],
  ["a refinement", "check paxos-refinement --bug proposes-its-own-value", TRACE],
  ["a witness", "witness two-phase-commit commits", TRACE],
  ["a grid, and a cell of it", "bounds oral-messages --nodes 3..4", GRID],
  ["scenes", "scenes oral-messages", SCENES],
  ["all traitor behaviours", "scenes oral-messages --nodes 4 --traitors 1", [asOpened]],
  ["no scenes", "scenes oral-messages --nodes 4 --traitors 1 --param m=2", [asOpened]],
  ["famous bugs", "gallery tidb-retry", GALLERY],
  ["a comparison", "compare three-phase-commit", COMPARISON],
  ["split brain", "split-brain zen-discovery", COMPARISON],
];

/** Each colour scheme and each width once; the soak adds the other two combinations. */
const APPEARANCES = (
  [
    ["light", DESKTOP],
    ["dark", PHONE],
    ["dark", DESKTOP],
    ["light", PHONE],
  ] as const
).slice(0, runs({ usual: 2, nightly: 4 }));

describe.each(PAGES)("the page of %s", (_, command, interactions) => {
  let html = "";
  beforeAll(async () => {
    html = await written(...command.split(" "));
  });

  it.each(APPEARANCES)(
    "has no serious accessibility violations: %s, %o",
    async (colorScheme, viewport) => {
      const page = await open(html, { colorScheme, viewport });
      for (const go of interactions) {
        await go(page);
        expect(await violationsIn(page)).toEqual([]);
      }
    },
  );
});

it("the axe audit detects planted accessibility violations", async () => {
  const html = (await written("scenes", "oral-messages")).replace("<html lang", "<html data-lang");
  const page = await open(html);
  await page.evaluate(() => document.body.append(document.createElement("button")));
  await page.locator("h1").evaluate(({ style }) => style.setProperty("color", "black"));
  expect(await violationsInBothSchemes(page)).toEqual([
    "button-name body > button",
    "html-has-lang html",
    "dark: color-contrast h1",
  ]);
});

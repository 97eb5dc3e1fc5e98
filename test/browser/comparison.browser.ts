/** The pages of `compare` and `split-brain`. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, expect, it } from "vitest";
import { measureProtocol } from "../../checks/analyses/compare/compare.ts";
import type { CheckedVariant, RunCheck } from "../../checks/analyses/compare/run-check.ts";
import { checkSplitBrain } from "../../checks/analyses/compare/split-brain.ts";
import { check } from "../../checks/index.ts";
import {
  pageOfComparison,
  pageOfSplitBrain,
} from "../../checks/reports/compare/comparison-page.ts";
import { htmlOf } from "../../checks/reports/html.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import { agreements } from "../../models/compare.ts";
import leLann from "../../models/elections/le-lann.ts";
import { elections } from "../../models/split-brain.ts";
import { write } from "../cli/strategos.ts";
import { DESKTOP, PHONE, usePages, ZOOMED } from "./browser.ts";
import { flawsIn } from "./first-screen.ts";
import { expectToFit, widthOf } from "./fitting.ts";
import { expectNoInjection, LONG } from "./injection.ts";
import { toEnd, withTab } from "./shown.ts";
import { focus } from "./tab-stops.ts";
import { written } from "./written.ts";

const open = usePages();
const folder = mkdtempSync(join(tmpdir(), "strategos-comparison-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const commits = await written("compare", "two-phase-commit", "three-phase-commit");
const splits = await written("split-brain", "zen-discovery");

const cellsIn = (page: Page, row: number) =>
  page.locator("tbody tr").nth(row).locator("td:not(.notes)").allTextContents();

it("a cell of `compare` leads to its run by keyboard alone, and back", async () => {
  const page = await open(commits);
  expect((await cellsIn(page, 0)).join()).toBe("4,2,4,0 of 3,–,may block,leaderless side");
  await focus(page, "agreement: three-phase-commit");
  await page.keyboard.press("Enter");
  await page.locator(".player").waitFor();
  expect(await page.locator(".why .bad").textContent()).toBe("two nodes decide differently");
  expect(await (await toEnd(page)).locator(".diagram .span.cut-off").count()).toBeGreaterThan(0);
  await page.keyboard.press("Shift+Tab");
  await page.keyboard.press("Enter");
  await expect.poll(() => page.locator(":focus").textContent()).toBe("three-phase-commit");
});

it("a protocol's page says after which steps the survivors block", async () => {
  const page = await open(commits, { hash: "#run-1-1" });
  const row = page.locator(".survivors tr", { hasText: "participant1, participant2" });
  expect((await row.locator("td").allTextContents()).join(" ")).toBe(
    "yes yes yes yes yes no no no",
  );
});

it("a cell of `split-brain` leads to the two leaders, or says that there is none", async () => {
  const page = await open(splits);
  expect(await cellsIn(page, 1)).toEqual(["one", "none", "one", "one", "one", "one"]);
  await page.locator("td.bad a").first().click();
  await page.locator(".player").waitFor();
  await withTab(page, "Stage");
  expect(await (await toEnd(page)).locator(".actor.isCulprit").count()).toBe(2);
  await page.goBack();
  await page.getByRole("link", { name: "none" }).click();
  await page.getByText(/^no leader in any of \d+ states?$/).waitFor();
  expect(await page.locator(".within").textContent()).toContain("nodes = 4; minimum = 3");
});

it("searches that did not finish are unknown, and never green", async () => {
  const checks: CheckedVariant[] = [];
  const stopping: RunCheck = async (model, options) => {
    const report = await check(model, { ...options, signal: AbortSignal.abort() });
    checks.push({ model, report });
    return report;
  };
  const compared = await measureProtocol(twoPhaseCommit, agreements[0]!, stopping);
  const split = await checkSplitBrain(leLann, elections[0]!, stopping);
  for (const document of [
    pageOfComparison([{ result: compared, checks }], ""),
    pageOfSplitBrain([{ result: split, checks }], ""),
  ]) {
    const page = await open(htmlOf(document));
    expect(new Set(await cellsIn(page, 0))).toEqual(new Set(["unknown"]));
    expect(await page.locator("td:not(.notes, .doubtful)").count()).toBe(0);
    await page.locator("th a").click();
    await page.getByText("the search did not finish").waitFor();
  }
});

it.each([DESKTOP, PHONE, ZOOMED])(
  "tables and runs have no overlap and no JSON: %o",
  async (viewport) => {
    for (const html of [commits, splits]) {
      const page = await open(html, { viewport });
      expect([await flawsIn(page), await widthOf(page)]).toEqual([[], viewport.width]);
      await page.locator("td.bad a").first().click();
      await page.locator(".player").waitFor();
      expect([await flawsIn(page), await widthOf(page)]).toEqual([[], viewport.width]);
    }
  },
);

it.each([
  [
    "compare",
    "two-phase-commit",
    'agreement = { decided: { participant: (node) => node.phase === "committed" ? [1] : [] }, scenario: { parameters: { participants: 2 } }',
  ],
  [
    "split-brain",
    "bully",
    "election = { leads: { node: (node, { self }) => node.leader === self }",
  ],
])("%s shows the texts of a user's model as text", async (command, model, exported) => {
  const name = "<svg onload=alert(1)>.ts";
  const file = write(
    folder,
    `${command}${name}`,
    `export { default } from "strategos/models/${model}";`,
    `export const ${exported}, because: ${JSON.stringify(LONG.join(" "))} };`,
  );
  const page = await open(await written(command, file));
  expect(await page.locator("th a").textContent()).toContain(name);
  await expectNoInjection(page);
  await expectToFit(page);
  await page.locator("th a").click();
  await page.locator(".player").waitFor();
  expect(await page.locator("main > p").first().textContent()).toContain(LONG[1]);
  await expectNoInjection(page);
  await expectToFit(page);
});

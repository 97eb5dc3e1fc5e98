/** The gallery of famous bugs: its pictures, its filters, and the changed lines of a bug. */
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { htmlOf } from "../../checks/reports/html.ts";
import type { GalleryPage } from "../../checks/reports/gallery/page-data.ts";
import { GALLERY } from "../../tools/scripts/gallery-page.ts";
import { pageIn } from "../pages/page-in.ts";
import { violationsIn } from "./axe.ts";
import { DESKTOP, PHONE, usePages, ZOOMED } from "./browser.ts";
import { flawsIn } from "./first-screen.ts";
import { expectToFit, widthOf } from "./fitting.ts";
import { expectNoInjection, LONG, SHORT } from "./injection.ts";
import { focus } from "./tab-stops.ts";

const open = usePages();
// Reproducing all bugs is slow, and test/docs checks that this data is current.
const gallery = pageIn(GALLERY) as GalleryPage;
const html = htmlOf(gallery);

const namesIn = (page: Page) => page.locator(".gallery h2 a").allTextContents();
const tileOf = (page: Page, name: string) => page.locator(`.gallery > li:has([href="#${name}"])`);

describe("the list", () => {
  it("draws each bug from its counterexample", async () => {
    const page = await open(html);
    expect(await page.getByRole("img").count()).toBe(gallery.bugs.length);
    const blocking = tileOf(page, "two-phase-blocking");
    expect(await blocking.locator("svg text").allTextContents()).toEqual(["✕"]);
    expect(await blocking.locator(".message").count()).toBe(1);
    expect(await blocking.locator(".end.bad").allTextContents()).toEqual(["phase prepared"]);
    expect(await blocking.locator(".wall, .repeats").count()).toBe(0);
    expect(await tileOf(page, "hazelcast-lock").locator(".wall").count()).toBeGreaterThan(0);
    expect(await tileOf(page, "dueling-proposers").locator(".repeats").count()).toBe(1);
  });

  it("is filtered by keyboard alone, and keeps filter and focus over a visit to a bug", async () => {
    const page = await open(html);
    await focus(page, "search");
    await page.keyboard.type("Commit  PHASE");
    await expect.poll(() => namesIn(page)).toEqual(["two-phase-blocking", "three-phase-split"]);
    await focus(page, "property");
    await page.keyboard.type("liveness");
    await expect.poll(() => namesIn(page)).toEqual(["two-phase-blocking"]);
    expect(await page.getByRole("status").textContent()).toBe(`1 of ${gallery.bugs.length} shown`);
    await focus(page, "two-phase-blocking");
    await page.keyboard.press("Enter");
    await page.locator(".player").waitFor();
    await page.keyboard.press("Shift+Tab");
    await page.keyboard.press("Enter");
    await expect.poll(() => namesIn(page)).toEqual(["two-phase-blocking"]);
    expect(await page.locator(":focus").textContent()).toBe("two-phase-blocking");
  });

  it("is filtered by fault and origin", async () => {
    const page = await open(html);
    await page.getByLabel("fault").first().selectOption("partition");
    expect(await namesIn(page)).toEqual(["three-phase-split", "hazelcast-lock"]);
    await page.getByLabel("origin").first().selectOption("product");
    expect(await namesIn(page)).toEqual(["hazelcast-lock"]);
  });

  it.each([
    ["light", DESKTOP],
    ["dark", PHONE],
    ["dark", ZOOMED],
  ] as const)("is accessible, and has no overlap: %s, %o", async (colorScheme, viewport) => {
    const page = await open(html, { colorScheme, viewport });
    expect(await flawsIn(page)).toEqual([]);
    expect(await widthOf(page)).toBe(viewport.width);
    if (viewport !== ZOOMED) expect(await violationsIn(page)).toEqual([]);
  });
});

it("a bug's page marks the changed lines by a sign, and a button leads to them", async () => {
  const page = await open(html, { hash: "#figure-8" });
  await focus(page, "The fix");
  await page.keyboard.press("Enter");
  for (const [mark, sign, code] of [
    ["del", "−", "return copy(leader, others, isHeld);"],
    ["ins", "+", "isHeld && lastTerm(leader.log) === leader.term"],
  ] as const) {
    const line = page.locator(mark).and(page.locator(".change *"));
    expect(await line.allTextContents()).toEqual([expect.stringContaining(code)]);
    expect(
      await line.evaluate((element) => getComputedStyle(element, "::before").content),
    ).toContain(sign);
    expect((await line.boundingBox())!.y).toBeLessThan(DESKTOP.height);
  }
});

it("every bug has a changed line", () => {
  const unmarked = gallery.bugs.filter(({ changes }) =>
    changes.flat().every(({ changed }) => changed.length === 0),
  );
  expect(unmarked.map(({ name }) => name)).toEqual([]);
});

it("hostile names are plain text in the list and in a bug's page", async () => {
  const bug = gallery.bugs.find(({ name }) => name === "figure-8")!;
  const json = [
    ["server1", SHORT[1]!],
    ["isHeld", SHORT[0]!],
    [bug.where, LONG.at(-1)!],
  ].reduce(
    (text, [own, name]) => text.replaceAll(own!, () => JSON.stringify(name).slice(1, -1)),
    JSON.stringify({ ...gallery, bugs: [bug] }),
  );
  const page = await open(htmlOf(JSON.parse(json)));
  expect(await page.locator(".sketch p").first().textContent()).toBe(SHORT[1]);
  await expectNoInjection(page);
  await expectToFit(page);
  await page.getByRole("link", { name: "figure-8" }).click();
  expect(await page.locator(".change del").textContent()).toContain(SHORT[0]);
  await expectNoInjection(page);
  await expectToFit(page);
});

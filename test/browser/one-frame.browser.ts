/** A counterexample fits into one frame, whose rows unfold. */
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import type { GalleryPage } from "../../checks/reports/gallery/page-data.ts";
import { htmlOf } from "../../checks/reports/html.ts";
import { GALLERY } from "../../tools/scripts/gallery-page.ts";
import { pageIn } from "../pages/page-in.ts";
import { violationsInBothSchemes } from "./axe.ts";
import { PHONE, usePages } from "./browser.ts";
import { stepOf, withTab } from "./shown.ts";
import { focus } from "./tab-stops.ts";
import { written } from "./written.ts";

const LAPTOP = { width: 1366, height: 768 };
const HALF_A_LAPTOP = { width: 700, height: 660 };

const open = usePages();
const html = await written("check", "paxos", "--bug", "proposes-its-own-value");

const rowsIn = (page: Page) => page.locator(".sentences b").allTextContents();

/** Lists the rows that are not wholly visible in the window and in the diagram's frame. */
const hiddenRowsIn = (page: Page) =>
  page.evaluate(() => {
    const { bottom: top } = document.querySelector(".lanes")!.getBoundingClientRect();
    const { bottom } = document.querySelector(".swimlanes")!.getBoundingClientRect();
    return [...document.querySelectorAll(".sentences li")]
      .filter((row) => {
        const edges = row.getBoundingClientRect();
        return edges.top < top - 1 || edges.bottom > Math.min(innerHeight, bottom) + 1;
      })
      .map(({ textContent }) => textContent);
  });

describe("the first screen", () => {
  it.each([LAPTOP, HALF_A_LAPTOP, PHONE])(
    "has the whole run, the verdict once, and no success: %o",
    async (viewport) => {
      const page = await open(html, { viewport });
      await expect.poll(() => hiddenRowsIn(page)).toEqual([]);
      const text = await page.locator("main").innerText();
      expect(text.match(/violates|are both chosen|meets/g)).toEqual([
        "violates",
        "are both chosen",
      ]);
      expect(await page.locator(".sentences .faulty-step").count()).toBe(1);
    },
  );

  it("has the whole run of each famous bug", async () => {
    const gallery = pageIn(GALLERY) as GalleryPage;
    const page = await open(htmlOf(gallery), { viewport: LAPTOP });
    for (const { name } of gallery.bugs) {
      await page.getByRole("link", { name, exact: true }).click();
      await page.locator(".player").waitFor();
      await expect.poll(async () => [name, await hiddenRowsIn(page)]).toEqual([name, []]);
      await page.getByRole("link", { name: "all bugs" }).click();
    }
  });

  it("marks a delayed message in its row and on its arrows", async () => {
    const page = await open(html, { viewport: LAPTOP });
    const row = page.locator(".sentences li:has(.delay)");
    expect(await row.textContent()).toMatch(/^8, 10 .* delayed since step 2/);
    expect(await page.locator(".diagram:not(.over) .arrow.delayed").count()).toBe(2);
  });

  it.each([
    ["Stage", ".stage"],
    ["Step", ".panel.step"],
  ])("shows the tab %s in the same frame, accessibly", async (tab, part) => {
    const page = await withTab(await open(html, { viewport: HALF_A_LAPTOP }), tab);
    const { y, height } = (await page.locator(part).boundingBox())!;
    expect(y + height).toBeLessThan(HALF_A_LAPTOP.height);
    expect(await page.locator(".swimlanes").isVisible()).toBe(false);
    expect(await violationsInBothSchemes(page)).toEqual([]);
  });

  it("ends at the bottom of a box that scrolls", async () => {
    const page = await open(html, { viewport: LAPTOP });
    await page.locator("main").evaluate(({ style }) => {
      Object.assign(style, { flex: "none", width: "680px", height: "640px", overflow: "auto" });
      dispatchEvent(new Event("resize"));
    });
    const { y, height } = (await page.locator("main").boundingBox())!;
    const bottomOf = async () => {
      const frame = (await page.locator(".columns").boundingBox())!;
      return frame.y + frame.height;
    };
    await expect.poll(bottomOf).toBeLessThanOrEqual(y + height);
    await expect.poll(() => hiddenRowsIn(page)).toEqual([]);
  });
});

describe("unfolding", () => {
  it("a broadcast shows its steps with their labels, and Enter folds it again", async () => {
    const page = await open(html, { viewport: LAPTOP });
    const folded = await rowsIn(page);
    await page.getByRole("button", { name: /^7, 9 /, expanded: false }).click();
    expect(await rowsIn(page)).toEqual(
      folded.flatMap((row) => (row === "7, 9" ? ["7", "9"] : row)),
    );
    expect(await page.locator(".label.delivered").allTextContents()).toEqual([
      "Accept {ballot: 1, value: 1}",
      "Accept {ballot: 1, value: 1}",
    ]);
    await page.keyboard.press("Enter");
    expect(await rowsIn(page)).toEqual(folded);
  });

  it("all rows restores the order of the trace", async () => {
    const page = await open(html, { viewport: LAPTOP });
    await focus(page, "Unfold all");
    await page.keyboard.press("Enter");
    expect((await rowsIn(page)).join(" ")).toBe("1 2 3 4 5 6 7 8 9 10 11 12 13 14");
  });

  it("follows a step into merged rows", async () => {
    const page = await open(html, { viewport: PHONE });
    expect(await page.locator("li.stretch").count()).toBe(1);
    await page.keyboard.press("Home");
    await page.keyboard.press("ArrowRight");
    expect([await stepOf(page), await page.locator("li.stretch").count()]).toEqual([1, 0]);
  });
});

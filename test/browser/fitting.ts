/** Asserts that a page does not overflow horizontally on desktop, phone or paper. */
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { A4, DESKTOP, PHONE } from "./browser.ts";

export const widthOf = (page: Page): Promise<number> =>
  page.evaluate(() => document.documentElement.scrollWidth);

/** Asserts that the page fits each viewport. Leaves the page in print mode. */
export const expectToFit = async (page: Page): Promise<void> => {
  for (const [viewport, media] of [
    [DESKTOP, "screen"],
    [PHONE, "screen"],
    [A4, "print"],
  ] as const) {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ media });
    expect([media, await widthOf(page)]).toEqual([media, viewport.width]);
  }
};

/** Runs the axe accessibility checker on a page. */
import axe from "axe-core";
import type { Page } from "playwright-core";

/** Returns serious and critical violations as rule and selector: `color-contrast .count`. */
export const violationsIn = async (page: Page): Promise<readonly string[]> => {
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
  return page.evaluate(async () => {
    const { violations } = await window.axe.run(document, { resultTypes: ["violations"] });
    return violations
      .filter(({ impact }) => impact === "serious" || impact === "critical")
      .flatMap(({ id, nodes }) => nodes.map(({ target }) => `${id} ${target.join(" ")}`));
  });
};

declare global {
  interface Window {
    readonly axe: typeof axe;
  }
}

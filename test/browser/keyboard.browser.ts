/** Keyboard accessibility: every control is reachable and usable, with a visible focus. */
import { describe, expect, it } from "vitest";
import { htmlOf } from "../../checks/reports/html.ts";
import { syntheticPage, ringTrace } from "../pages/synthetic.ts";
import { usePages } from "./browser.ts";
import { stepOf, toEnd, toStart, withTab } from "./shown.ts";
import { focus, stopsIn } from "./tab-stops.ts";
import { written } from "./written.ts";

const open = usePages();
const html = await written("check", "two-phase-commit", "--bug", "decides-on-first-vote");

describe("keyboard navigation with Tab", () => {
  it("reaches every control, with a visible focus", async () => {
    const stops = await stopsIn(await toEnd(await open(html)));
    expect(stops.map(({ name }) => name)).toEqual([
      "Parameters",
      "colours",
      "Details",
      "Diagram",
      "Stage",
      "Play",
      "to the start",
      "one step back",
      "one step forward",
      "to the end",
      "step",
      "sequence diagram",
      expect.stringMatching(/^5 participant2 on expiry of CoordinatorTimeout/),
      expect.stringMatching(/old all$/),
      "details",
      "final values",
      expect.stringContaining("Starts in idle."),
      expect.stringContaining("Starts in working."),
      "As Mermaid",
    ]);
    expect(stops.filter(({ hasOutline }) => !hasOutline)).toEqual([]);
  });

  it("has the same number of tab stops for short and long traces", async () => {
    const counts: number[] = [];
    for (const steps of [20, 200]) {
      const page = await open(htmlOf(await syntheticPage(ringTrace(4, steps))));
      counts.push((await stopsIn(page)).length);
    }
    expect(counts[1]).toBe(counts[0]);
  });
});

describe("without a mouse", () => {
  it("the controls work with Enter and Space, and keep the focus", async () => {
    const page = await toEnd(await open(html));
    await focus(page, "one step back");
    await page.keyboard.press("Enter");
    await page.keyboard.press("Space");
    expect(await stepOf(page)).toBe(3);
    await page.keyboard.press("Shift+Tab");
    await page.keyboard.press("Enter");
    expect(await stepOf(page)).toBe(0);
    // The button is now disabled, but keeps the focus.
    await page.keyboard.press("Enter");
    expect(await stepOf(page)).toBe(0);
    await page.keyboard.press("Tab");
    await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    expect(await stepOf(page)).toBe(1);
  });

  it("collapsed sections open and close", async () => {
    const page = await open(html);
    const more = page.getByText("to see it again");
    expect(await more.isVisible()).toBe(false);
    await focus(page, "Details");
    await page.keyboard.press("Enter");
    expect(await more.isVisible()).toBe(true);
    await page.keyboard.press("Space");
    expect(await more.isVisible()).toBe(false);

    await withTab(page, "Stage");
    const properties = page.locator(".property");
    expect(await properties.count()).toBe(3);
    await focus(page, "and 5 more");
    await page.keyboard.press("Enter");
    expect(await properties.count()).toBe(8);
    await page.keyboard.press("Enter");
    expect(await properties.count()).toBe(3);
  });

  it("selecting a theme does not change the current step", async () => {
    const page = await toStart(await open(html));
    await focus(page, "colours");
    await page.keyboard.press("ArrowDown");
    expect(await page.locator("html").getAttribute("data-theme")).toBe("light");
    await page.keyboard.press("End");
    expect(await page.locator("html").getAttribute("data-theme")).toBe("dark");
    expect(await stepOf(page)).toBe(0);
  });

  it("the overflowing panels use the vertical keys for scrolling", async () => {
    const page = await toEnd(await open(html, { viewport: { width: 1280, height: 620 } }));
    await focus(page, "details");
    // Use synthetic events: real key presses start smooth scrolls that would interfere.
    const left = await page.evaluate(() =>
      ["ArrowDown", "ArrowUp", "PageDown", "PageUp", "Home", "End"].filter((key) => {
        const press = new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true });
        return document.activeElement!.dispatchEvent(press);
      }),
    );
    expect(left).toEqual(["ArrowDown", "ArrowUp", "PageDown", "PageUp", "Home", "End"]);
    await page.keyboard.press("End");
    const top = () => page.evaluate(() => document.activeElement!.scrollTop);
    await expect.poll(top).toBeGreaterThan(0);
    expect(await stepOf(page)).toBe(5);
    // Keys that do not scroll the focused panel still move through the trace.
    await page.keyboard.press("ArrowLeft");
    expect(await stepOf(page)).toBe(4);
  });

  it("a diagram wider than its frame scrolls sideways only", async () => {
    const page = await toEnd(await open(htmlOf(await syntheticPage(ringTrace(20, 40)))));
    await withTab(page, "Unfold all");
    await focus(page, "sequence diagram");
    const left = () => page.evaluate(() => document.querySelector(".swimlanes")!.scrollLeft);
    const before = await left();
    await page.keyboard.press("ArrowRight");
    await expect.poll(left).toBeGreaterThan(before);
    expect(await stepOf(page)).toBe(40);
    await page.keyboard.press("ArrowUp");
    expect(await stepOf(page)).toBe(39);
  });
});

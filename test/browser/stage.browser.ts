/** The first screen of a trace page, its stage, and the button that plays it. */
import type { Page } from "playwright-core";
import { describe, expect, it, onTestFinished } from "vitest";
import { htmlOf } from "../../checks/reports/html.ts";
import { ringTrace, syntheticPage } from "../pages/synthetic.ts";
import { violationsInBothSchemes } from "./axe.ts";
import { DESKTOP, PHONE, usePages, ZOOMED } from "./browser.ts";
import { flawsIn } from "./first-screen.ts";
import { widthOf } from "./fitting.ts";
import { stepOf, toEnd, toStart, withTab } from "./shown.ts";
import { focus } from "./tab-stops.ts";
import { written } from "./written.ts";

const open = usePages();
const openStage: typeof open = async (...what) => withTab(await open(...what), "Stage");
const checked = (words: string): Promise<string> => written("check", ...words.split(" "));

const figure8 = await checked("figure-8 --bug commits-old-entries");
const generals = await checked("oral-messages --scenario three-generals-one-traitor");
const four = await checked("oral-messages --scenario four-generals-one-round-too-many");
const splitBrain = await checked("bully --scenario network-is-cut");
const lasso = await checked("dueling-proposers --scenario two-proposers");
const crash = await checked("two-phase-commit --scenario coordinator-crashes");

const textsOf = (page: Page, selector: string): Promise<readonly string[]> =>
  page
    .locator(selector)
    .allInnerTexts()
    .then((texts) => texts.map((text) => text.trim().split(/\s+/).join(" ")));

describe.each([
  ["Figure 8", figure8],
  ["Raft", await checked("raft --bug votes-twice")],
  ["three generals", generals],
  ["four generals", four],
  ["a crash", crash],
  ["a partition", splitBrain],
  ["a lasso", lasso],
  ["20 nodes", htmlOf(await syntheticPage(ringTrace(20, 6)))],
])("the first screen of %s", (_, html) => {
  it.each([DESKTOP, PHONE, ZOOMED])(
    "has no JSON and no overlap in any step: %o",
    async (viewport) => {
      const page = await open(html, { viewport });
      const last = Number(await page.getByRole("slider").getAttribute("max"));
      for (const tab of ["Diagram", "Stage"]) {
        await toStart(await withTab(page, tab));
        for (let step = 0; step <= last; step++) {
          expect([tab, step, await flawsIn(page)]).toEqual([tab, step, []]);
          await page.keyboard.press("ArrowRight");
        }
      }
      expect(await widthOf(page)).toBe(viewport.width);
    },
  );

  it("shows the violation, its step and the final values, but no parameters", async () => {
    const page = await open(html);
    // A trace with a faulty step opens there, and not at the violation.
    if ((await page.locator(".faulty-row").count()) > 0) await toEnd(page);
    expect(await page.locator(".count").textContent()).toMatch(/^step (\d+) of \1$/);
    for (const part of [".why", ".play", ".lanes", ".cursor", ".final-values"]) {
      const { y, height } = (await page.locator(part).boundingBox())!;
      expect([part, y >= 0 && y + height <= DESKTOP.height]).toEqual([part, true]);
    }
    const clipped = await page
      .locator(".lanes .node, .sentences li")
      .evaluateAll((parts) =>
        parts
          .filter(
            (part) => part.scrollWidth > part.clientWidth || part.scrollHeight > part.clientHeight,
          )
          .map(({ textContent }) => textContent),
      );
    expect(clipped).toEqual([]);
    expect(await page.locator(".bounds").isVisible()).toBe(false);
    await page.getByText("Parameters", { exact: true }).click();
    expect(await page.locator(".bounds").isVisible()).toBe(true);
  });
});

it("planted overlaps and JSON are detected", async () => {
  const page = await openStage(generals);
  await page.evaluate(() => {
    const [first, second] = document.querySelectorAll<HTMLElement>(".actor");
    second!.style.translate = first!.style.translate;
    document.querySelector("h1")!.textContent = "{a: 1}";
  });
  expect(await flawsIn(page)).toEqual(
    expect.arrayContaining(['"lieutenant1" overlaps "commander"', "JSON: {a: 1}"]),
  );
});

describe("the stage shows", () => {
  it("logs as rows of boxes, in which the committed entry is missing from the leader's", async () => {
    const page = await toEnd(await openStage(figure8));
    expect(await textsOf(page, ".logs tbody tr")).toEqual(["S1 1", "S2 2", "S3 1"]);
    expect(await textsOf(page, ".logs tr:has(.is-committed) th")).toEqual(["S1"]);
  });

  it("three generals as a triangle, and the lie on its message", async () => {
    const page = await toEnd(await openStage(generals));
    const [top, left, right] = await Promise.all(
      [0, 1, 2].map(async (at) => (await page.locator(".actor").nth(at).boundingBox())!),
    );
    expect([left!.x < top!.x, top!.x < right!.x]).toEqual([true, true]);
    expect(top!.y + top!.height).toBeLessThan(Math.min(left!.y, right!.y));
    expect(await textsOf(page, ".actor")).toEqual([
      "C commander order attack",
      "L1 lieutenant1 decision retreat told attack via L2 retreat",
      "L2 lieutenant2 traitor",
    ]);
    expect(await textsOf(page, ".letter.is-lie")).toEqual([
      "lie: Report {path: [L2], order: retreat} loyal: {order: attack, …} lieutenant2 to lieutenant1, delivered",
    ]);
  });

  it("four generals in the corners of a phone, with the lies between them", async () => {
    const page = await toEnd(await openStage(four, { viewport: PHONE }));
    const cards = await Promise.all(
      (await page.locator(".actor").all()).map((actor) => actor.boundingBox()),
    );
    expect(new Set(cards.map((card) => card!.x)).size).toBe(2);
    expect(
      await page.locator(".letter.is-lie", { hasText: /loyal:\s*\{order: attack/ }).count(),
    ).toBe(2);
  });

  it("a crashed node as down", async () => {
    const page = await toStart(await openStage(crash));
    expect(await page.locator(".actor.is-down").count()).toBe(0);
    await toEnd(page);
    expect(await textsOf(page, ".actor.is-down b")).toEqual(["coordinator"]);
  });

  it("a partition as a wall", async () => {
    const page = await toStart(await openStage(splitBrain));
    expect(await page.locator(".wall").count()).toBe(0);
    await toEnd(page);
    expect(await page.locator(".wall").count()).toBe(1);
    expect(await textsOf(page, ".letter.is-wall")).toEqual(["partition"]);
  });

  it("all of these accessibly", async () => {
    for (const html of [figure8, splitBrain, lasso]) {
      const page = await openStage(html, { viewport: ZOOMED });
      expect(await violationsInBothSchemes(await toEnd(page))).toEqual([]);
    }
  });
});

describe("the play button", () => {
  /** Presses Play by keyboard, and returns a function that lets one step's time pass. */
  const played = async (page: Page): Promise<() => Promise<number>> => {
    onTestFinished(() => page.close());
    await page.clock.install({ time: 0 });
    await page.clock.pauseAt(1e7);
    await focus(page, "Play");
    await page.keyboard.press("Enter");
    return async () => {
      await page.clock.runFor(1800);
      return stepOf(page);
    };
  };

  it("plays to the end, and then from the start again", async () => {
    const page = await toStart(await open(crash));
    const next = await played(page);
    const steps = [await stepOf(page)];
    for (let count = 0; count < 5; count++) steps.push(await next());
    expect(steps).toEqual([1, 2, 3, 4, 5, 5]);
    expect(await textsOf(page, ".play")).toEqual(["Play"]);
    await page.keyboard.press("Enter");
    expect([await stepOf(page), await next()]).toEqual([0, 1]);
  });

  it.each([
    ["Space", 1],
    ["ArrowRight", 2],
  ])("is stopped by %s", async (key, step) => {
    const page = await toStart(await open(crash));
    const next = await played(page);
    await page.keyboard.press(key);
    expect([await next(), await next()]).toEqual([step, step]);
  });

  it("repeats the cycle of a lasso, and counts the laps", async () => {
    const page = await toEnd(await openStage(lasso));
    const [before = ""] = await textsOf(page, ".lasso");
    const [first = 0, last = 0] = /^steps (\d+)–(\d+) repeat forever: lap 1$/
      .exec(before)!
      .slice(1)
      .map(Number);
    const next = await played(page);
    expect(await stepOf(page)).toBe(first);
    for (let step = first + 1; step <= last; step++) expect(await next()).toBe(step);
    expect(await next()).toBe(first);
    expect(await textsOf(page, ".lasso")).toEqual([before.replace("lap 1", "lap 3")]);
  });
});

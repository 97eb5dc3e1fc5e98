/** An HTML report is a single file: it makes no requests, and logs nothing to the console. */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, it, onTestFinished } from "vitest";

import { strategos } from "../cli/strategos.ts";
import { useBrowser, useFolder } from "./browser.ts";
import { stepOf, toEnd } from "./shown.ts";
import { written } from "./written.ts";

const open = useBrowser();
const save = useFolder();

const TRACES = [
  ["a vote that came too soon", "check two-phase-commit --bug decides-on-first-vote"],
  ["a partition", "check three-phase-commit --scenario network-falls-apart"],
  ["crashes", "check three-phase-commit --bug commits-on-votes"],
  ["lies", "check oral-messages --scenario three-generals-one-traitor"],
  ["power losses", "check presumed-abort --bug coordinator-loses-its-log"],
  ["two counterexamples", "check le-lann --bug sends-its-own-id-last --counterexamples 2"],
  ["a witness", "witness two-phase-commit commits"],
] as const;

const html = await written(...TRACES[0][1].split(" "));

describe("a page", () => {
  it.each(TRACES)("of %s causes no errors or warnings", async (_, command) => {
    const url = save(await written(...command.split(" ")));
    const { page, complaints } = await open(url, { reducedMotion: "no-preference" });
    const last = await stepOf(await toEnd(page));
    expect(last).toBeGreaterThan(0);
    await page.keyboard.press("Home");
    for (let step = 0; step <= last; step++) {
      expect(await stepOf(page)).toBe(step);
      await page.keyboard.press("ArrowRight");
    }
    await page.getByText("Details", { exact: true }).click();
    await page.getByLabel("colours").selectOption("dark");
    expect(complaints).toEqual([]);
  });

  it.each([
    ["a grid", "bounds oral-messages --nodes 3..4", "all 6 verdicts are those"],
    ["scenes", "scenes oral-messages", "no decision rule works: a chain of 3 scenes"],
    [
      "all traitor behaviours",
      "scenes oral-messages --nodes 4 --traitors 1",
      "oral-messages holds: its 32 runs make 5 cases",
    ],
    [
      "no scenes",
      "scenes oral-messages --nodes 4 --traitors 1 --param m=2",
      "no chain: some decision rule works",
    ],
    ["famous bugs", "gallery tidb-retry", "2019, TiDB 2.1"],
    ["a comparison", "compare cap-register", "BASE, partitioned"],
  ])("of %s renders offline without errors or warnings", async (_, command, expectedText) => {
    const html = await written(...command.split(" "));
    const { page, complaints } = await open(save(html), { offline: true });
    for (const link of await page.locator("a.cell").all()) {
      // The page follows its address only in a later task.
      await link.click();
      await link.waitFor({ state: "hidden" });
      await page.keyboard.press("Home");
      await page.keyboard.press("Escape");
      await link.waitFor();
    }
    for (let step = 0; step <= 5; step++) await page.keyboard.press("ArrowRight");
    await page.getByLabel("colours").selectOption("dark");
    expect(await page.getByText(expectedText).isVisible()).toBe(true);
    expect(complaints).toEqual([]);
  });

  it("needs no network", async () => {
    const { page, complaints } = await open(save(html), { offline: true });
    expect(await stepOf(await toEnd(page))).toBe(5);
    expect(complaints).toEqual([]);
  });

  it("is the same when served over HTTP", async () => {
    const { url, requested } = await serve(html);
    const { page, complaints } = await open(url);
    expect(await stepOf(await toEnd(page))).toBe(5);
    // The browser requests the favicon by itself.
    expect(requested.filter((path) => path !== "/favicon.ico")).toEqual(["/trace.html"]);
    expect(complaints).toEqual([]);
  });

  it("with injected markup triggers policy violations that these tests detect", async () => {
    const { url, requested } = await serve(html);
    const broken = html.replace(
      "</body>",
      `<img src="${url}"><script>console.log(1)</script></body>`,
    );
    const { page, complaints } = await open(save(broken));
    await page.evaluate(() => console.log("heard"));
    expect(complaints).toContain("log: heard");
    expect(complaints).not.toContain("log: 1");
    expect(complaints.filter((text) => text.includes("img-src"))).not.toEqual([]);
    expect(complaints.filter((text) => text.includes("script-src"))).not.toEqual([]);
    expect(requested).toEqual([]);
  });

  it("cannot fetch anything, whatever script runs in it", async () => {
    const { page } = await open(save(html));
    const { url, requested } = await serve(html);
    const fetched = page.evaluate((address) => fetch(address).then(String, String), url);
    expect(await fetched).toBe("TypeError: Failed to fetch");
    expect(requested).toEqual([]);
  });
});

/** Serves a page on a free local port. Returns its URL and the list of requested paths. */
const serve = async (html: string): Promise<{ url: string; requested: readonly string[] }> => {
  const requested: string[] = [];
  const server = createServer(({ url = "" }, response) => {
    requested.push(url);
    response.setHeader("content-type", "text/html; charset=utf-8");
    response.end(html);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}/trace.html`, requested };
};

describe("a browser without the new methods of maps", () => {
  const playground = async () => (await strategos(["explore", "--output-file", "-"])).out;

  it.each([
    ["a report", async () => html],
    ["the playground", playground],
  ])("is refused by %s in one sentence", async (_, htmlOfPage) => {
    const { page, complaints } = await open(save(await htmlOfPage()));
    onTestFinished(() => page.close());
    await page.addInitScript(() => {
      for (const { prototype } of [Map, WeakMap])
        for (const name of ["getOrInsert", "getOrInsertComputed"])
          Reflect.deleteProperty(prototype, name);
    });
    await page.reload();

    const sentence =
      "This browser is too old for this page: use Chrome 145, Firefox 144, Safari 26.2 or later.";
    await expect.poll(() => complaints).toEqual([`error: ${sentence}`]);
    expect(await page.getByRole("alert").innerText()).toBe(sentence);
    expect(await page.locator("body").innerText()).toBe(sentence);
  });
});

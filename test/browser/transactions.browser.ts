/** The HTML report of `transactions`: cycles drawn as boxes and labelled arrows. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { nameText } from "../../checks/histories/transactions/steps.ts";
import { sanitize } from "../../checks/base/text.ts";
import { write } from "../cli/strategos.ts";
import { inSession, ring } from "../histories/transactions/notation.ts";
import { violationsIn } from "./axe.ts";
import { DESKTOP, PHONE, usePages } from "./browser.ts";
import { expectToFit } from "./fitting.ts";
import { expectNoInjection, LONG } from "./injection.ts";
import { written } from "./written.ts";

const open = usePages();
const folder = mkdtempSync(join(tmpdir(), "strategos-transactions-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const pageOf = (name: string, records: readonly object[], ...flags: string[]): Promise<string> =>
  written("transactions", write(folder, name, JSON.stringify(records)), ...flags);

const level = "strong-session-serializable";
const stale = await pageOf("stale.json", inSession("x+1", "y=1 x=", "y+1"), "--consistency", level);
const long = await pageOf("long.json", ring(Array.from({ length: 50 }, (_, at) => `k${at}`)));
const hostile = await pageOf("<svg onload=alert(1)>.json", ring(LONG));

it("a cycle has a box for each transaction, and a labelled arrow after each", async () => {
  const page = await open(stale);
  expect(await page.locator(".tone").textContent()).toBe(
    `FAIL: the history violates the isolation level ${level}`,
  );
  const parts = await page.locator(".cycle :is(.transaction, abbr)").all();
  expect(await Promise.all(parts.map((part) => part.textContent()))).toEqual([
    "T1 operation 1read [1] in yread [] in x",
    "process",
    "T2 operation 2append 1 to y",
    "wr",
  ]);
  const tops = await Promise.all(parts.map(async (part) => (await part.boundingBox())!.y));
  expect(tops).toEqual([...new Set(tops)].toSorted((a, b) => a - b));
});

it("a long cycle shows its ends, and counts the rest", async () => {
  const page = await open(long);
  const names = await page.locator(".transaction b").allTextContents();
  expect(names).toEqual(["T1", "T2", "T3", "T4", "T49", "T50"]);
  expect(await page.locator(".omitted").textContent()).toBe("44 more transactions, T5 to T48");
});

it("hostile names of files and keys are plain text", async () => {
  const page = await open(hostile);
  await expectNoInjection(page);
  expect(await page.locator(".transaction code").allTextContents()).toEqual(
    expect.arrayContaining(LONG.map((key) => `read [] in ${sanitize(nameText(key))}`)),
  );
});

describe.each([
  ["a short cycle", stale],
  ["hostile names", hostile],
])("the page of %s", (_, html) => {
  it("is no wider than a screen or a sheet of paper", async () => {
    await expectToFit(await open(html));
  });

  it.each([
    ["light", DESKTOP],
    ["dark", PHONE],
  ] as const)("has no serious accessibility violations: %s, %o", async (colorScheme, viewport) => {
    expect(await violationsIn(await open(html, { colorScheme, viewport }))).toEqual([]);
  });
});

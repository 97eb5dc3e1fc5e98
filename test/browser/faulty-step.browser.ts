/** Pages name the faulty step of a bug or an edit, mark its row, and open on it. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { editHashOf, packText } from "../../checks/pages/explore/editor/edit-link.ts";
import type { ExplorePage } from "../../checks/reports/explore/document.ts";
import { htmlOf } from "../../checks/reports/html.ts";
import { GALLERY } from "../../tools/scripts/gallery-page.ts";
import { strategos, strategosHere } from "../cli/strategos.ts";
import { documentIn, pageIn } from "../pages/page-in.ts";
import { violationsInBothSchemes } from "./axe.ts";
import { PHONE, useBrowser, useFolder } from "./browser.ts";
import { shownBy, stepOf, toEnd } from "./shown.ts";
import { written } from "./written.ts";

const LAPTOP = { width: 1366, height: 768 };
const SILENT = ["paxos", "--bug", "promises-in-silence"];

const folder = mkdtempSync(join(tmpdir(), "strategos-faulty-step-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const openUrl = useBrowser();
const save = useFolder();
const open = async (html: string, hash = "", viewport = LAPTOP) =>
  (await openUrl(save(html), { viewport, hash })).page;

const sentencesIn = (page: Page) => page.locator(".story .faulty-step").allTextContents();
const markedRowsIn = (page: Page) =>
  page.locator(".sentences button:has(.faulty-step) > b").allTextContents();

/** Whether the marked row lies in the window, and in the visible part of the diagram. */
const showsMarkedRow = (page: Page) =>
  page.evaluate(() => {
    const [row, names, box] = [".faulty-row", ".lanes", ".swimlanes"].map((selector) =>
      document.querySelector(selector)!.getBoundingClientRect(),
    );
    return (
      row!.top >= Math.max(0, names!.bottom) && row!.bottom <= Math.min(innerHeight, box!.bottom)
    );
  });

const expectToOpenOn = async (page: Page, step: number): Promise<void> => {
  expect(await stepOf(page)).toBe(step);
  expect(await markedRowsIn(page)).toEqual([String(step)]);
  await expect.poll(() => showsMarkedRow(page)).toBe(true);
};

const expectNoFaultyStep = async (page: Page): Promise<void> => {
  expect((await shownBy(page)).count).toMatch(/^step (\d+) of \1$/);
  expect(await page.locator(".faulty-step, .faulty-row").count()).toBe(0);
};

describe("the page of a bug", () => {
  it("opens on the faulty step, with the terminal's sentence and the faulty rule", async () => {
    const page = await open(await written("check", ...SILENT));
    await expectToOpenOn(page, 8);

    const { out, err } = await strategosHere(["check", ...SILENT]);
    const [sentence] = await sentencesIn(page);
    expect(sentence).toMatch(/^faulty step 8: /);
    expect(`${out}${err}`.replaceAll(/\s+/g, " ")).toContain(sentence);
    expect(await page.locator(".sources").innerText()).toContain("const omitsAccepted");
    expect(await violationsInBothSchemes(page)).toEqual([]);
  });

  it("keeps the mark while another step is selected", async () => {
    const page = await toEnd(await open(await written("check", ...SILENT)));
    expect(await stepOf(page)).toBe(14);
    expect(await markedRowsIn(page)).toEqual(["8"]);
  });

  it("scrolls the diagram to the faulty step on a phone, where it is below the first screen", async () => {
    const page = await open(await written("check", ...SILENT), "", PHONE);
    await page
      .locator(".swimlanes")
      .evaluate((diagram) => diagram.scrollIntoView({ block: "end" }));
    await expectToOpenOn(page, 8);
  });

  it("opens on the faulty step in the gallery", async () => {
    const page = await open(htmlOf(pageIn(GALLERY)), "#paxos-forgotten-promise");
    await expectToOpenOn(page, 6);
  });
});

describe("the page of a replay", () => {
  const reportOf = async (...words: string[]) =>
    JSON.parse((await strategosHere(["check", ...words, "--json"])).out);
  const replayed = async (name: string, report: object) => {
    writeFileSync(join(folder, name), JSON.stringify(report));
    return open(await written("replay", join(folder, name)));
  };

  it("opens on the faulty step of a path", async () => {
    const { path } = (await reportOf(...SILENT)).counterexample;
    await expectToOpenOn(await open(await written("replay", ...SILENT, "--path", path)), 8);
  });

  it("finds the faulty step of a file anew", async () => {
    const report = await reportOf(...SILENT);
    const outdated = { ...report, faultyStep: { ...report.faultyStep, step: 99 } };
    await expectToOpenOn(await replayed("outdated.json", outdated), 8);
  });

  it("does not give the correct rules a bug that consists of parameters", async () => {
    const report = await reportOf("pbft", "--bug", "quorums-too-small");
    await expectToOpenOn(await replayed("parameters.json", report), report.faultyStep.step);
  });

  it("opens on the last step if the file has no faulty step", async () => {
    const { faultyStep: _, ...older } = await reportOf(...SILENT);
    await expectNoFaultyStep(await replayed("older.json", older));
  });
});

describe("the editor", () => {
  const ADOPTS = "if (latest !== null) return propose(node, latest.value, nodes.acceptor);";
  let url: string;
  let models: ExplorePage["models"];
  beforeAll(async () => {
    const { out } = await strategos(["explore", "--output-file", "-"], { cwd: folder });
    url = save(out);
    ({ models } = documentIn(out) as unknown as ExplorePage);
  });

  type Edit = readonly [old: string | RegExp, replacement: string];
  const failing = async (link: Parameters<typeof editHashOf>[0], ...edits: readonly Edit[]) => {
    const text = edits.reduce(
      (before, [old, replacement]) => {
        const after = before.replaceAll(old, replacement);
        expect(after, String(old)).not.toBe(before);
        return after;
      },
      models.find(({ name }) => name === link.model)!.source,
    );
    const hash = editHashOf({ ...link, code: await packText(text) });
    const { page } = await openUrl(url, { viewport: LAPTOP, hash });
    await page.getByRole("button", { name: "Check", exact: true }).click();
    expect(await page.locator(".ending").innerText()).toMatch(/^FAIL/);
    return page;
  };
  const failingPaxos = (...edits: readonly Edit[]) =>
    failing({ model: "paxos", scenario: "two-ballots" }, ...edits);

  it("names the step at which a deleted line is missed, once", async () => {
    const page = await failingPaxos([ADOPTS, ""]);
    await expectToOpenOn(page, 12);
    expect(await page.getByText("with the correct rules").allTextContents()).toEqual([
      "faulty step 12: with the correct rules, proposer2 would have sent Accept {ballot: 2, value: 1}, not Accept {ballot: 2, value: 2}",
    ]);
    expect(await page.locator(".sources").textContent()).toContain("const latest = highest(");
  });

  it("names the step of a deleted guard, although the search has to ignore a hint", async () => {
    const page = await failingPaxos(["if (ballot < node.promised) return null;", ""]);
    expect(await page.locator(".scope").innerText()).toContain("ignored obsolete");
    expect((await sentencesIn(page)).join()).toMatch(/acceptor\d would not have taken this step$/);
  });

  it("names the restart that loses a field which is no longer durable", async () => {
    const edit = ['durable: ["promised", "accepted"]', 'durable: ["accepted"]'] as const;
    const page = await failing({ model: "paxos", scenario: "restarts" }, edit);
    expect((await sentencesIn(page)).join()).toMatch(/would have left promised = \d, not 0$/);
  });

  it("compares in a scenario that the user has added", async () => {
    const renamed = ['"two-ballots"', '"mine"'] as const;
    const page = await failing({ model: "paxos", scenario: "mine" }, [ADOPTS, ""], renamed);
    await expectToOpenOn(page, 12);
  });

  it.each([
    ["paxos", "promises-in-silence"],
    ["pbft", "quorums-too-small"],
    ["signed-messages", "believes-late-orders"],
  ])("names the same step as the terminal for %s with the bug %s", async (model, bug) => {
    const { out } = await strategosHere(["check", model, "--bug", bug, "--json"]);
    await expectToOpenOn(await failing({ model, bug }), JSON.parse(out).faultyStep.step);
  });

  it.each<[string, ...Edit[]]>([
    ["a message is renamed", [/\bPrepare\b/g, "Ask1a"]],
    ["a phase is renamed", ['"preparing"', '"asking"']],
    ["a request is renamed", [/\bPropose\b/g, "Begin"]],
    [
      "a message has a further field",
      ["Prepare: { ballot: Ballot }", "Prepare: { ballot: Ballot, note: Ballot }"],
      ['"Prepare", { ballot }', '"Prepare", { ballot, note: 1 }'],
    ],
    [
      "the scenario sets a new parameter",
      ["ballots: int(1, 9),", "ballots: int(1, 9), spare: int(0, 1),"],
      ["const two = {", "const two = { spare: 1,"],
    ],
  ])("names no step if %s", async (_, ...edits) =>
    expectNoFaultyStep(await failingPaxos([ADOPTS, ""], ...edits)),
  );

  it("names no step if only the scenario is at fault", async () =>
    expectNoFaultyStep(
      await failingPaxos([
        "{ ...three, expect: holds(315) }",
        "{ ...three, parameters: { ...two, prepare: 1 } }",
      ]),
    ));

  it("does not blame an edit for the violation that a scenario is meant to show", async () => {
    const harmless = ['phase: "proposing", promises: empty', 'phase: "proposing"'] as const;
    const page = await failing({ model: "paxos", scenario: "halves" }, harmless);
    expect(await page.locator(".ending").innerText()).toContain("meant to show this violation");
    await expectNoFaultyStep(page);
  });
});

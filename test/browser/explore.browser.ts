/** The playground, with the checker in its worker. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { stopHash } from "../../checks/pages/explore/place.ts";
import { TOURS } from "../../checks/pages/explore/tours/index.ts";
import { exploring, LOCK } from "../cli/exploring.ts";
import { strategos, strategosHere, write } from "../cli/strategos.ts";
import { checkerWordsIn } from "../pages/checker-words.ts";
import { violationsIn } from "./axe.ts";
import { DESKTOP, PHONE, useBrowser, usePages, type Conditions } from "./browser.ts";
import { flawsIn } from "./first-screen.ts";
import { widthOf } from "./fitting.ts";
import { expectNoInjection, SHORT } from "./injection.ts";
import { movesOf, settled } from "./playing.ts";
import { focus } from "./tab-stops.ts";

const cwd = mkdtempSync(join(tmpdir(), "strategos-explore-"));
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

const pageOf = async (...words: readonly string[]): Promise<string> => {
  const { out, err } = await strategos(["explore", ...words, "--output-file", "-"], { cwd });
  expect(err).toBe("");
  return out;
};

const outlookOf = async (page: Page): Promise<string> => {
  await settled(page);
  // On a busy machine, a search may reach the playground's time limit.
  const longer = page.locator(".outlook button", { hasText: /Look further|Search longer/ });
  if (await longer.isVisible()) {
    await longer.dispatchEvent("click");
    await settled(page);
  }
  return page.locator(".outlook [role=status]").innerText();
};

const press = async (page: Page, name: string): Promise<string> => {
  await page.getByRole("button", { name, exact: true }).click();
  return outlookOf(page);
};

/** All that a player sees or hears: texts, tooltips and labels. Closed details have none. */
const wordsOn = (page: Page): Promise<string> =>
  page.evaluate(() => {
    const labels = [...document.querySelectorAll("#page *")]
      .filter((element) => element.checkVisibility())
      .flatMap((element) => ["title", "aria-label"].map((name) => element.getAttribute(name)));
    return [document.body.innerText, ...labels].join("\n");
  });

describe("the playground of the catalogue", () => {
  const openPage = usePages();
  let html = "";
  beforeAll(async () => void (html = await pageOf()));
  const open = async (hash: string, conditions: Conditions = {}): Promise<Page> => {
    const page = await openPage(html, { hash, ...conditions });
    await settled(page);
    return page;
  };
  const CRASHES = "#model=two-phase-commit&scenario=coordinator-crashes";

  it("lets a traitor beat three generals, offline and by keyboard alone", async () => {
    const page = await open("", { offline: true });
    expect(await outlookOf(page)).toContain("In 1 step, a loyal lieutenant can disobey");
    await focus(page, "Undo");
    await page.keyboard.press("Tab");
    await page.keyboard.press("ArrowDown");
    await focus(page, "Send to lieutenant1");
    await page.keyboard.press("Enter");
    expect(await outlookOf(page)).toContain("lieutenant disobeys");
    expect(await page.locator(".letter.is-lie").count()).toBe(1);
    expect(await page.evaluate(() => document.activeElement?.ariaLabel)).toBe("your steps");
    await page.keyboard.press("ArrowLeft");
    expect(await outlookOf(page)).toContain("In 1 step");
    expect(await press(page, "Send to lieutenant1")).toMatch(/cannot disobey.*within the limits/);
  });

  it.each(TOURS)(
    "shows no word of the checker in the tour $name, from each stop to its end",
    async (tour) => {
      const page = await open("");
      for (const [at, { setting, script, explains }] of tour.stops.entries()) {
        const expectPlain = async (): Promise<void> => {
          await settled(page);
          expect(checkerWordsIn(await wordsOn(page), setting.model), page.url()).toEqual([]);
        };
        await page.evaluate((next) => void (location.hash = next), stopHash(tour, at + 1));
        await page.waitForURL(new RegExp(`model=.*stop=${at + 1}$`));
        await expectPlain();
        if (explains) continue;
        if (script) await page.getByRole("button", { name: "to the end" }).click();
        await expectPlain();
        const hint = page.getByRole("button", { name: "Hint", disabled: false });
        while ((await hint.count()) > 0) {
          await hint.click();
          await expectPlain();
        }
      }
    },
  );

  it("keeps the checker's words for the details of a tour, and draws why three fail", async () => {
    const page = await open("");
    await page.getByText("Why?", { exact: true }).click();
    await page.getByText("A fourth general breaks the tie").waitFor();
    expect(await page.locator(".drawing").count()).toBe(6);
    expect(checkerWordsIn(await wordsOn(page), "oral-messages")).toEqual([]);
    await page.getByText("Details", { exact: true }).click();
    expect(checkerWordsIn(await wordsOn(page), "oral-messages")).toEqual(
      expect.arrayContaining(["ic2", "violated", "scenario", "three-generals-one-traitor"]),
    );
  });

  it("has one counter, and a heading that leads back to its first page", async () => {
    const page = await open(CRASHES);
    const counters = async () =>
      (await page.locator("main :is(.tour, .count, .caption):visible").allInnerTexts())
        .join(" ")
        .match(/\w+ \d+ of \d+|(?:round|step) \d+/g);
    expect(await press(page, "Hint")).toMatch(/violated in \d+ steps/);
    expect(await counters()).toEqual(["step 1 of 1"]);
    expect(await page.locator("h1").innerText()).toBe("Strategos / Playground");

    await page.locator("h1").getByRole("link").click();
    await page.waitForURL(/tour=generals&stop=1$/);
    await settled(page);
    expect(await counters()).toEqual(["Part 1 of 6"]);
  });

  it("keeps a chosen lie when its receiver is clicked", async () => {
    const page = await open("");
    await page.getByRole("radio", { name: "retreat" }).check();
    await page.locator('[data-node="lieutenant1"]').click();
    expect(await press(page, "Send to lieutenant1")).toContain("lieutenant disobeys");
  });

  it("leads to the moves on a phone, and says when a tour's game is lost", async () => {
    const page = await open("", { viewport: PHONE });
    await press(page, "Your next step ↓");
    const send = await page.getByRole("button", { name: "Send" }).boundingBox();
    expect(send!.y + send!.height).toBeLessThan(PHONE.height);
    await press(page, "Send to lieutenant1");
    expect(await page.locator(".tour").innerText()).toContain("ended short of the goal");
  });

  it("shows the tab of the current tour on a phone", async () => {
    const page = await open("#tour=raft&stop=2", { viewport: PHONE });
    const tab = (await page.locator('.tours [aria-current="true"]').boundingBox())!;
    expect(tab.x).toBeGreaterThan(0);
    expect(tab.x + tab.width).toBeLessThan(PHONE.width);
  });

  it("has an address that replay understands before the first move of a tour", async () => {
    const page = await open("#tour=commit&stop=2");
    await page.waitForURL(/model=/);
    const { status, out } = await strategosHere(["replay", page.url()]);
    expect([status, out]).toEqual([1, expect.stringContaining("receives Prepare")]);
  });

  it("lets no traitor beat four generals, and shows why", async () => {
    const page = await open("#model=oral-messages&scenario=four-generals-one-traitor");
    await page.getByRole("radio", { name: "lieutenant3" }).check();
    let outlook = await press(page, "Start");
    const turn = page.locator(".move-list button");
    for (let left = 10; left > 0 && (await turn.count()) > 0; left--) {
      expect(outlook).toContain("No violation is reachable from here, within the bounds.");
      for (const lie of await page.getByRole("radio", { name: "retreat" }).all()) await lie.check();
      await turn.click();
      outlook = await outlookOf(page);
    }
    expect(await page.locator(".letter.is-lie").count()).toBe(2);
    expect(await page.locator(".your-moves").innerText()).toContain("No step is possible");
    expect(await page.locator(".caption").innerText()).toContain("lied to by lieutenant3");
    await page.getByText("Why?").click();
    await page.getByText("each loyal node counts at least 2 of 3 votes").waitFor();
  });

  it("blocks two-phase commit by clicks on the stage, in a link that replay understands", async () => {
    const page = await open(CRASHES);
    const click = async (target: string): Promise<string> => {
      await page.locator(`${target}[data-enabled]`).first().click();
      return outlookOf(page);
    };
    await click('[data-node="coordinator"]');
    await click("[data-message]");
    await page.getByRole("button", { name: "Crash", exact: true }).click();
    let outlook = await click('[data-node="coordinator"]');
    expect(movesOf(page)).toEqual([
      expect.stringMatching(/^request \w+ at coordinator$/),
      expect.stringMatching(/^deliver Prepare from coordinator to participant\d$/),
      "crash coordinator",
    ]);
    for (let left = 10; left > 0 && outlook.includes("can be violated"); left--)
      outlook = await press(page, "Hint");
    expect(outlook).toContain("violates nobody-blocked");
    const { status, out } = await strategosHere(["replay", page.url()]);
    expect([status, out]).toEqual([0, expect.stringContaining("violates nobody-blocked")]);
    await page.reload();
    expect(await outlookOf(page)).toBe(outlook);
  });

  it("keeps a line when it is rewound or forked, and forgets a move that is undone", async () => {
    const page = await open(CRASHES);
    for (const _ of [1, 2, 3]) await press(page, "Hint");
    const first = movesOf(page);
    await press(page, "one step back");
    await press(page, "one step back");
    expect(await page.locator(".count").innerText()).toBe("step 1 of 3");
    await page.locator(".move-list button").last().click();
    await outlookOf(page);
    const branches = page.getByRole("region", { name: "branches" }).getByRole("link");
    expect(await branches.count()).toBe(2);
    await branches.first().click();
    await outlookOf(page);
    expect(movesOf(page)).toEqual(first);
    await press(page, "Undo");
    expect(await page.locator(".count").innerText()).toBe("step 2 of 2");
    expect(await branches.count()).toBe(2);
  });

  it("lets a primary of PBFT equivocate, but not hide a certificate", async () => {
    const page = await open("#tour=pbft&stop=2");
    for (const message of ["PrePrepare", "Prepare", "Commit"]) {
      await press(page, `you send replica2 a ${message} for “a”`);
      await press(page, `you send replica3 a ${message} for “b”`);
    }
    expect(await outlookOf(page)).toContain("have executed different requests");

    await page.evaluate(() => void (location.hash = "#tour=pbft&stop=7"));
    await page.waitForURL(/model=.*stop=7$/);
    expect(await outlookOf(page)).toContain("cannot execute different requests");
    expect(await page.locator('.mark[title="certificate: a"]').count()).toBe(2);
    const offered = await page.locator(".move-list button").allInnerTexts();
    expect(offered).not.toEqual([]);
    for (const label of offered) expect(label).toContain("NewView with a certificate for “a”");
  });

  it("opens Raft in a scenario that it decides, and a bug in the bug's own", async () => {
    const page = await open("#model=raft");
    await page.waitForURL(/#v=1&model=raft&scenario=two-terms$/);
    expect(await outlookOf(page)).toContain("No violation is reachable");

    const choose = (name: string, option: string) =>
      page.getByRole("combobox", { name, exact: true }).selectOption(option);
    await choose("bug", "forgets-its-vote");
    expect(await outlookOf(page)).toContain("election-safety can be violated");
    await choose("bug", "none");
    await page.waitForURL(/model=raft&scenario=two-terms$/);
    await choose("model", "mongodb-pv1");
    await page.waitForURL(/model=mongodb-pv1&scenario=three-terms$/);
  });

  it("composes a lie in a model without rounds", async () => {
    // The outlook takes long here, and nothing waits for it.
    const page = await openPage(html, { hash: "#model=pbft&do=start;+betray+with+replica1" });
    await page.locator('[data-node="replica1"]').click();
    await page.getByRole("combobox", { name: "to", exact: true }).selectOption("replica3");
    expect(await violationsIn(page)).toEqual([]);
    await page.getByRole("button", { name: "Send" }).click();
    await page.locator(".letter.is-lie").waitFor();
    expect(movesOf(page).at(-1)).toMatch(/^say .* from replica1 to replica3$/);
  });

  it.each([
    ["#model=nothing", 'there is no model "nothing"'],
    ["#model=paxos&scenario=nothing", 'unknown scenario "nothing"'],
    ["#model=oral-messages&param=nodes=101", "nodes"],
  ])("says what is wrong with %s, and shows no verdict", async (hash, problem) => {
    const page = await open(hash);
    expect(await outlookOf(page)).toContain(problem);
    expect(await page.locator(".is-problem").count()).toBe(1);
  });

  // At 150 % zoom, a window of 1280 x 720 has 853 x 480 CSS pixels.
  it.each([
    ["light", DESKTOP],
    ["dark", PHONE],
    ["dark", { width: 853, height: 480 }],
  ] as const)(
    "fits, without JSON, overlaps or axe findings: %s, %o",
    async (colorScheme, viewport) => {
      const page = await open("", { colorScheme, viewport });
      const challenges = TOURS.map((tour) => stopHash(tour, tour.stops.length));
      for (const hash of [stopHash(TOURS[0]!, 1), CRASHES, ...challenges]) {
        await page.evaluate((next) => void (location.hash = next), hash);
        await settled(page);
        const found = {
          flaws: await flawsIn(page),
          axe: await violationsIn(page),
          width: await widthOf(page),
        };
        expect(found, hash).toEqual({ flaws: [], axe: [], width: viewport.width });
      }
    },
  );

  it("shows a model's names and values as text", async () => {
    const words = SHORT.filter((word) => word !== "__proto__");
    write(cwd, "words.json", JSON.stringify(words));
    write(
      cwd,
      "hostile.ts",
      `/** ${SHORT[1]} </script> */`,
      `import { always, become, Schema as S, vocabulary } from "strategos/model";`,
      `import words from "./words.json";`,
      `const Word = S.Literal(...words);`,
      `const { model, observe, rules } = vocabulary({ parameters: S.Struct({}),`,
      `  roles: { a: { state: S.Struct({ word: Word }), requests: { Set: { word: Word } } } } });`,
      `export default model({ name: "hostile", source: words[0], population: () => ({ a: 1 }),`,
      `  initial: { a: () => words.slice(1, 3).map((word) => become({ word })) },`,
      `  rules: { a: rules.a({ Set: (_, { word }) => become({ word }) }) },`,
      `  properties: { [words[1]]: always(observe({ a: (n) => n.word }), ({ a }) => a[0] !== words[0]) },`,
      `  scenarios: { [words[2]]: { parameters: {} } }, bugs: {} });`,
    );
    const page = await openPage(await pageOf("hostile.ts"));
    await outlookOf(page);
    await press(page, "Start");
    await page.getByText("Goal and bounds").click();
    await expectNoInjection(page);
    expect(await press(page, "Hint")).toContain(`violates ${SHORT[1]}`);
    await expectNoInjection(page);
    expect(await page.locator("body").innerText()).not.toMatch(/[\u202e\u2066\u200b]/);
  });
});

describe("the playground of a watched model", () => {
  const open = useBrowser();

  it("shows the same run under the changed rules, as far as it is possible", async (test) => {
    const fenced = LOCK.replace(
      "lease < node.fence ? node :",
      "isStale(lease, node.fence) ? node :",
    );
    write(cwd, "lock.ts", `import { isStale } from "./stale.js";`, fenced);
    const rule = (body: string) =>
      write(cwd, "stale.ts", `export const isStale = (a: number, b: number) => ${body};`);
    rule("a < b");
    const { url } = await exploring(test, ["lock.ts"], cwd);
    const { page } = await open(url);
    expect(await outlookOf(page)).toMatch(
      /^No violation is reachable.*Checked: fenced and one-at-a-time/,
    );
    await press(page, "request Lock at client1");
    await press(page, "deliver Acquire from client1 to server");
    await press(page, "timer LeaseEnd at server");
    const moves = movesOf(page);
    const shows = (text: string | RegExp) => page.getByText(text).waitFor();

    rule("a <");
    await shows(/The page shows the last model that loaded.*stale\.ts:1:\d+/);

    rule("a < b");
    write(cwd, "lock.ts", LOCK.replace("(node.held ? become(", "(false ? become("));
    await shows('The run stops before step 3: "timer LeaseEnd at server" is not enabled.');
    expect(movesOf(page)).toEqual(moves);
    expect(await page.locator(".history s").allInnerTexts()).toEqual([moves[2]]);
    expect(await page.locator(".controls .count").innerText()).toBe("step 2 of 3");

    write(
      cwd,
      "lock.ts",
      LOCK.replace("server, client, store }", "server, client, store: unfenced }"),
    );
    await shows("fenced can be violated in 6 steps.");
  });
});

/** The site as `npm run site` builds it, served below a path. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { findDeadLinks } from "../../tools/site/links.ts";
import { createMarkdown } from "../../tools/site/markdown.ts";
import { root } from "../cli/strategos.ts";
import { runNode } from "../support/processes.ts";
import { runs } from "../support/tiers.ts";
import { violationsInBothSchemes } from "./axe.ts";
import { useBrowser, type Conditions } from "./browser.ts";
import { widthOf } from "./fitting.ts";
import { serveFolder, type StaticHost } from "./static-host.ts";

const BASE = "/some/path/";
const PHONE = { width: 390, height: 844 } as const;
/** Scripts draw these, and their anchors are routes. */
const APPLICATIONS = ["docs/gallery.html", "playground.html", "three-generals.html"];

const folder = mkdtempSync(join(tmpdir(), "strategos-site-"));
const out = join(folder, "site");
const build = (...args: readonly string[]) =>
  runNode(["tools/site/build.ts", ...args], { cwd: root });

let host: StaticHost;
beforeAll(async () => {
  expect(await build("--base", BASE, "--out", out)).toMatchObject({ status: 0, err: "" });
  host = await serveFolder(out, BASE);
});
afterAll(() => {
  host?.close();
  rmSync(folder, { recursive: true, force: true });
});

const openTab = useBrowser();
const complaints: string[][] = [];
afterEach(() => expect(complaints.splice(0).flat()).toEqual([]));

/** The test fails on any console message, failed request, or request outside the site. */
const open = async (path: string, conditions: Conditions = {}): Promise<Page> => {
  const tab = await openTab(host.url + path, {
    site: host.url,
    ...conditions,
  });
  complaints.push(tab.complaints);
  return tab.page;
};

const filesIn = (path: string, end: string): readonly string[] =>
  readdirSync(path, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(end))
    .toSorted();
const headingOf = (path: string): string =>
  /^# (.*)/m.exec(readFileSync(join(root, path), "utf8"))![1]!.replaceAll("`", "");
const expectHeading = (page: Page, path: string) =>
  page.getByRole("heading", { level: 1, name: headingOf(path), exact: true }).waitFor();

describe("the start page", () => {
  it("shows a counterexample on a phone's first screen", async () => {
    const page = await open("", { viewport: PHONE });
    const counterexample = page.locator("pre", { hasText: "exclusive is violated" });
    const { y, height } = (await counterexample.boundingBox())!;
    expect(y + height).toBeLessThan(PHONE.height);
  });

  it("opens the model of a protocol's page in the editor", async () => {
    const page = await open("docs/protocols/two-phase-commit.html");
    await page.getByRole("link", { name: "Edit this model" }).click();
    await page.getByRole("button", { name: "Check", exact: true }).click();
    expect(await page.locator(".ending").innerText()).toMatch(/^PASS.* two-phase-commit > /);
  });

  it("leads to the three generals, the playground, the gallery and the tutorial, on a phone", async () => {
    const page = await open("", { viewport: PHONE });
    const visit = async (name: string, use: () => Promise<unknown>): Promise<void> => {
      await page.getByLabel("Where to start").getByRole("link", { name }).click();
      await use();
      expect([name, await widthOf(page)]).toEqual([name, PHONE.width]);
      await page.goto(host.url);
    };
    await visit("Why three generals fail", () =>
      page.locator("#page").getByText("traitor").first().waitFor(),
    );
    await visit("Playground", async () => {
      await page.getByRole("radio", { name: "retreat" }).check();
      await page.getByRole("button", { name: "Send" }).click();
      await page.locator(".is-over").waitFor();
    });
    await visit("Gallery", async () => {
      await page.getByRole("link", { name: "figure-8" }).click();
      await page.locator(".player").waitFor();
    });
    await visit("Tutorial", () => expectHeading(page, "docs/start/tutorial.md"));

    await page.getByRole("button", { name: "Menu" }).click();
    for (const name of ["Reference", "Terms, limits and versions"])
      await page.getByLabel("Manual").getByText(name, { exact: true }).click();
    await page
      .getByLabel("Manual")
      .getByRole("link", { name: headingOf("docs/reference/limits.md"), exact: true })
      .click();
    await expectHeading(page, "docs/reference/limits.md");
  });

  it("has every guide in its sidebar, and leads through a protocol's diagram to its source", async () => {
    const page = await open("");
    const sidebar = page.getByLabel("Manual").locator("a");
    const guides = filesIn(join(root, "docs"), ".md").filter((name) =>
      /^(?:start|design|code|scale|learn|reference|internals)\/(?!README)/.test(name),
    );
    const titles = await sidebar.allTextContents();
    expect(titles).toEqual(expect.arrayContaining(guides.map((name) => headingOf(`docs/${name}`))));
    expect(titles).not.toContain("paxos");

    await page.getByLabel("Manual").getByText("Learn the protocols").click();
    await sidebar.getByText("Protocols", { exact: true }).click();
    await page.getByRole("link", { name: "oral-messages", exact: true }).first().click();
    await page.locator(".mermaid svg").getByText("commander").waitFor();
    expect(await page.locator("details[open] [aria-current]").textContent()).toBe("Protocols");
    const model = "models/traitors/oral-messages.ts";
    await page.getByRole("link", { name: model }).click();
    await page.waitForURL(`**/${model}.html`);
    expect(await page.locator("pre").textContent()).toBe(readFileSync(join(root, model), "utf8"));
  });
});

it("the search finds English and Chinese terms, and leads to their section", async () => {
  const page = await open("docs/decisions/index.html");
  await page.getByRole("button", { name: "Search" }).click();
  for (const [term, section] of [
    ["linearizability", "docs/code/histories.html"],
    ["将军", "docs/learn/claims.html#byzantine-generals-拜占庭将军问题"],
    ["脑裂", "docs/learn/claims.html#split-brain-脑裂"],
  ] as const) {
    await page.locator("pagefind-input input").fill(term);
    const found = () =>
      page
        .locator("dialog a")
        .evaluateAll((links: HTMLAnchorElement[]) => links.map(({ href }) => decodeURI(href)));
    await expect.poll(found).toContain(host.url + section);
  }
  await page.locator("dialog").getByRole("link", { name: "Split brain (脑裂)" }).click();
  await page.waitForURL("**/learn/claims.html#*");
  expect(await page.locator(":target").textContent()).toBe("Split brain (脑裂)");
});

describe("the first result of a search", () => {
  const openSearch = async () => {
    const page = await open("");
    await page.getByRole("button", { name: "Search" }).click();
    const first = async () =>
      (await page.locator("dialog a").first().getAttribute("href"))!.replace(BASE, "");
    const search = async (query: string): Promise<void> => {
      await page.locator("pagefind-input input").fill(query);
      await page
        .locator("pagefind-summary", { hasText: new RegExp(`results? for ${query}$`) })
        .waitFor();
    };
    return { page, first, search };
  };

  it("is the page that a newcomer needs", async () => {
    const { first, search } = await openSearch();
    for (const [query, path] of [
      ["install", ""],
      ["debug", "docs/design/debugging.html"],
      ["too many states", "docs/design/unfinished.html"],
      ["saga", "docs/protocols/saga.html"],
      ["state explosion", "docs/design/unfinished.html"],
      ["getting started", "docs/start/tutorial.html"],
      ["out of memory", "docs/design/unfinished.html"],
      ["deadlock", "docs/design/properties.html"],
      ["partition", "docs/design/scenarios.html"],
      ["race condition", "docs/code/simulator.html"],
      ["raft", "docs/protocols/raft.html"],
      ["python", "docs/code/other-languages.html"],
      ["leadsTo", "docs/design/liveness.html"],
      ["exit status", "docs/reference/exit-statuses.html"],
    ] as const) {
      await search(query);
      await expect.poll(first, { message: query }).toBe(path);
    }
  });

  it("is a design decision only on request", async () => {
    const { page, first, search } = await openSearch();
    await search("Eleventy");
    await expect.poll(first).toBe("CONTRIBUTING.html");
    await page.getByLabel("Also search internals").check();
    await expect.poll(first).toBe("docs/decisions/28-the-site.html");
  });
});

describe("every page", () => {
  const pages = (): readonly string[] =>
    filesIn(out, ".html").filter((path) => !APPLICATIONS.includes(path));

  it("of docs is published", () => {
    const wanted = filesIn(join(root, "docs"), ".md").map(
      (name) => `docs/${name.replace("README", "index").replace(/md$/, "html")}`,
    );
    expect(pages()).toEqual(expect.arrayContaining(wanted));
  });

  // The build checks this too, but by patterns. Here the browser parses and resolves.
  it("has only links and anchors that resolve, and embeds nothing from other hosts", async () => {
    const page = await open("404.html");
    const files = pages().map(
      (path) => [host.url + path, readFileSync(join(out, path), "utf8")] as const,
    );
    const { links, anchors } = await page.evaluate((all) => {
      const [links, anchors] = [new Set<string>(), new Set<string>()];
      for (const [url, html] of all) {
        const parsed = new DOMParser().parseFromString(html, "text/html");
        for (const { id } of parsed.querySelectorAll("[id]")) anchors.add(`${url}#${id}`);
        for (const one of parsed.querySelectorAll('[src], link, a:not([href^="http"])'))
          links.add(
            decodeURI(new URL(one.getAttribute("src") ?? one.getAttribute("href")!, url).href),
          );
      }
      return { links: [...links], anchors: [...anchors] };
    }, files);
    const targets = new Set([...anchors, ...filesIn(out, "").map((path) => host.url + path)]);
    const isRoute = (link: string) =>
      APPLICATIONS.some((path) => link.startsWith(`${host.url}${path}#`));
    expect(links.filter((link) => !targets.has(link) && !isRoute(link))).toEqual([]);
    expect(links.length).toBeGreaterThan(pages().length);
  });

  it("of prose fits a phone, and draws its diagrams", async () => {
    const page = await open("", { viewport: PHONE });
    const prose = pages().filter((path) => /^(?:docs\/|[^/]*$)/.test(path));
    // One template generates all pages of protocols, so only the soak opens them all.
    const stride = runs({ usual: 10, nightly: 1 });
    const sample = prose.filter((path, at) => !path.includes("/protocols/") || at % stride === 0);
    const tooWide: string[] = [];
    for (const path of sample) {
      await page.goto(host.url + path);
      await page.locator(".mermaid:not(:has(> svg .actor))").first().waitFor({ state: "detached" });
      if ((await widthOf(page)) > PHONE.width) tooWide.push(path);
    }
    expect(tooWide).toEqual([]);
  });
});

it("a code block keeps its text, and shows its file", async () => {
  const page = await open("docs/start/example.html");
  const [, code] = /^```ts lock\.ts\n([^]*?)^```/m.exec(
    readFileSync(join(root, "docs/start/example.md"), "utf8"),
  )!;
  const figure = page.getByRole("figure", { name: "lock.ts" });
  expect(await figure.locator("pre").textContent()).toBe(code);
  expect(await figure.locator(".hljs-keyword").first().textContent()).toBe("import");
});

it("the manual is accessible", async () => {
  for (const path of ["", "docs/start/tutorial.html", "docs/api/vitest.html"])
    expect(await violationsInBothSchemes(await open(path))).toEqual([]);
});

it.for(APPLICATIONS)("%s leads home", async (path) => {
  const page = await open(path);
  await page.getByRole("link", { name: "Strategos", exact: true }).click();
  await expectHeading(page, "README.md");
});

it("the page for a wrong address leads back, from any depth", async () => {
  const { page } = await openTab(`${host.url}docs/no/such/page.html`, { site: host.url });
  await page.getByRole("link", { name: "Strategos", exact: true }).click();
  await expectHeading(page, "README.md");
});

describe("the build", () => {
  it.for([
    [
      "Set<T> of <MODEL>, in <b>README.md</b>",
      "<p>Set&lt;T> of &lt;MODEL>, in <b>README.md</b></p>",
    ],
    ["## `--out`, [2PC](a.md)\n## --out 2PC", '<h2 id="--out-2pc-1">'],
    [
      "```diff a.ts taken back\n-a\n```",
      "<figcaption>a.ts (Undo this before you go on)</figcaption>",
    ],
  ] as const)("renders %j", ([markdown, html]) => {
    expect(createMarkdown(true).render(markdown)).toContain(html);
  });

  it("reports links to missing files and anchors", () => {
    const small = join(folder, "small");
    mkdirSync(join(small, "docs"), { recursive: true });
    const good = [
      "docs/a.html#%E8%84%91",
      "/base/docs/a.html",
      "app.html#route",
      "https://example.org/a",
    ];
    const bad = [
      "docs/b.html",
      "docs/a.html#b",
      "#脑",
      "/docs/a.html",
      "../site/index.html",
      "docs",
    ];
    writeFileSync(
      join(small, "index.html"),
      [...good, ...bad].map((link) => `<a href="${link}">`).join(""),
    );
    writeFileSync(join(small, "docs/a.html"), '<h2 id="脑"></h2><img alt="" src="a.png">');
    writeFileSync(join(small, "app.html"), "");
    expect(findDeadLinks(small, ["app.html"], "/base/").toSorted()).toEqual(
      ["docs/a.html links to a.png", ...bad.map((link) => `index.html links to ${link}`)]
        .map((line) => `${line}, which does not exist`)
        .toSorted(),
    );
  });

  it("refuses a folder that has files, and a base that is no path", async () => {
    expect(await build("--out", out)).toMatchObject({
      status: 1,
      err: `site: ${out} is not empty\n`,
    });
    expect((await build("--base", "https://example.org/", "--out", out)).err).toContain(
      "is a path",
    );
  });
});

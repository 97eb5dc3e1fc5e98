/** Launches one Chromium per test file, and records console output and errors of its pages. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium, type Browser, type BrowserContext, type Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { findChromium, NOT_FOUND } from "../../tools/scripts/chromium.mjs";
import { WAIT_TIMEOUT_MS } from "./timeouts.ts";

/** Chromium reads only the last `--disable-features`, so ours must repeat those of Playwright. */
const DISABLED_BY_PLAYWRIGHT = [
  "AimEnabled",
  "AvoidCorsURLLoaderRestartOnRedirect",
  "AvoidUnnecessaryBeforeUnloadCheckSync",
  "DestroyProfileOnBrowserClose",
  "HttpsFirstBalancedModeAutoEnable",
  "HttpsUpgrades",
  "LensOverlay",
  "MediaRouter",
  "NetworkTimeServiceQuerying",
  "OptimizationHints",
  "PaintHolding",
  "PreconnectToSearch",
  "TcpPortRandomizationWin",
  "ThirdPartyStoragePartitioning",
];
/** Each context would start renderers for the address bar and in reserve: a second of CPU time. */
const UNUSED_RENDERERS = [
  "WebUIOmniboxPopup",
  "WebUIOmniboxAimPopup",
  "SpareRendererForSitePerProcess",
];
/** Each navigation would rebuild the tab's frame and its compositor. */
const NEW_FRAME_PER_DOCUMENT = "RenderDocument";

const FLAGS = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-software-rasterizer",
  "--disable-smooth-scrolling",
  // In MiB: axe and the checker allocate heavily.
  "--js-flags=--min-semi-space-size=16",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  `--disable-features=${[...DISABLED_BY_PLAYWRIGHT, ...UNUSED_RENDERERS, NEW_FRAME_PER_DOCUMENT].join()}`,
];

export const DESKTOP = { width: 1280, height: 720 } as const;
export const PHONE = { width: 360, height: 740 } as const;
/** The desktop at 150 %. */
export const ZOOMED = { width: 853, height: 480 } as const;
/** Size of A4 paper in CSS pixels. */
export const A4 = { width: 794, height: 1123 } as const;

export interface Conditions {
  readonly viewport?: { readonly width: number; readonly height: number };
  readonly colorScheme?: "light" | "dark";
  /** Motion is reduced by default, since animations are rendered in software. */
  readonly reducedMotion?: "reduce" | "no-preference";
  readonly offline?: boolean;
  /** URL fragment to open, such as `#grid`. */
  readonly hash?: string;
  /** The address of the site that the page belongs to, and from which it may load files. */
  readonly site?: string;
}

export interface Tab {
  readonly page: Page;
  /** Console messages, errors, dialogs, network requests and content security policy violations. */
  readonly complaints: string[];
}

/**
 * Starts a browser for the test file, and returns a function that opens a URL. Each page replaces
 * the last one in the same tab, which takes half the CPU time of a new renderer process.
 * A test that changes the tab for good, as by a fake clock, must close it.
 */
export const useBrowser = (): ((url: string, conditions?: Conditions) => Promise<Tab>) => {
  let browser: Browser;
  let page: Page | undefined;
  beforeAll(async () => {
    const executablePath = findChromium();
    if (executablePath === null) throw new Error(NOT_FOUND);
    browser = await chromium.launch({ executablePath, args: FLAGS });
  });
  // After a failure, the page may hang, or the test may still be using it.
  afterEach(({ task }) => (task.result?.state === "fail" ? page?.close() : unload(page)));
  afterAll(() => browser?.close());
  return async (url, { viewport = DESKTOP, hash = "", offline = false, site, ...media } = {}) => {
    await unload(page);
    if (page === undefined || page.isClosed()) page = await newTab(browser);
    await page.setViewportSize(viewport);
    await page.emulateMedia({
      media: null,
      colorScheme: "light",
      reducedMotion: "reduce",
      ...media,
    });
    await page.context().setOffline(offline);
    const complaints = complaintsIn(page.context(), url, site);
    await page.goto(`${url}${hash}`);
    // Wait for the first render: large reports are decompressed asynchronously.
    if (site === undefined) await page.locator("#page > *").first().waitFor();
    return { page, complaints };
  };
};

const newTab = async (browser: Browser): Promise<Page> => {
  const page = await browser.newPage();
  page.setDefaultTimeout(WAIT_TIMEOUT_MS);
  await page.addInitScript(() =>
    addEventListener("securitypolicyviolation", ({ violatedDirective, blockedURI }) =>
      console.error(`the policy ${violatedDirective} forbids ${blockedURI}`),
    ),
  );
  return page;
};

/** Ends a page's scripts and workers, and the recording of its complaints. */
const unload = async (page: Page | undefined): Promise<void> => {
  if (page === undefined || page.isClosed() || page.url() === "about:blank") return;
  for (const event of ["console", "weberror", "request", "dialog"])
    page.context().removeAllListeners(event);
  // The playground keeps its branches there. A page without an origin has no such storage.
  await page.evaluate(() => sessionStorage.clear()).catch(() => {});
  await page.goto("about:blank");
  // The pointer would otherwise hover over a part of the next page.
  await page.mouse.move(0, 0);
};

/**
 * Returns a function that opens HTML in a browser; the test fails on any console output or error.
 */
export const usePages = (): ((html: string, conditions?: Conditions) => Promise<Page>) => {
  const open = useBrowser();
  const save = useFolder();
  const all: string[][] = [];
  afterEach(() => expect(all.splice(0).flat()).toEqual([]));
  return async (html, conditions) => {
    const { page, complaints } = await open(save(html), conditions);
    all.push(complaints);
    return page;
  };
};

/** Returns a function that saves HTML in a temporary folder and returns its file URL. */
export const useFolder = (): ((html: string) => string) => {
  const folder = mkdtempSync(join(tmpdir(), "strategos-pages-"));
  let saved = 0;
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  return (html) => {
    const file = join(folder, `${++saved}.html`);
    writeFileSync(file, html);
    return pathToFileURL(file).href;
  };
};

const complaintsIn = (context: BrowserContext, url: string, site?: string): string[] => {
  const complaints: string[] = [];
  context.on("console", (message) => complaints.push(`${message.type()}: ${message.text()}`));
  context.on("weberror", (error) => complaints.push(`error: ${error.error().message}`));
  context.on("request", (request) => {
    if (site !== undefined && request.url().startsWith(site)) return;
    // A blob is made by the page itself, for its worker.
    if (request.url() !== url && !request.url().startsWith("blob:"))
      complaints.push(`request: ${request.url()}`);
  });
  context.on("dialog", (dialog) => {
    complaints.push(`dialog: ${dialog.message()}`);
    void dialog.dismiss();
  });
  return complaints;
};

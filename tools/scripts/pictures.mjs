// Takes the screenshots in docs/images: `npm run pictures`. Fonts differ between machines, so no test
// compares them.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { chromium } from "playwright-core";
import { findChromium, NOT_FOUND } from "./chromium.mjs";

const root = join(import.meta.dirname, "../..");
const executablePath = findChromium();
if (executablePath === null) throw new Error(NOT_FOUND);
const cwd = mkdtempSync(join(tmpdir(), "strategos-pictures-"));
const browser = await chromium.launch({ executablePath, args: ["--no-sandbox"] });

/**
 * @param {string} command writes the page.
 * @param {string} file
 */
const opened = async (command, file) => {
  const main = join(root, "dist/checks/cli/main.js");
  execFileSync(process.execPath, [main, ...command.split(" ")], { cwd });
  const viewport = { width: 1280, height: 720 };
  const page = await browser.newPage({ viewport, reducedMotion: "reduce" });
  await page.goto(pathToFileURL(join(cwd, file)).href);
  await page.locator(".stage, .player, .drawing, figure").first().waitFor();
  return page;
};

try {
  const play = await opened("explore --output-file play.html", "play.html");
  await play.getByRole("radio", { name: "retreat" }).check();
  await play.getByRole("button", { name: "Send" }).click();
  await play.locator(".is-over").waitFor();
  await play.screenshot({ path: join(root, "docs/images/explore.png") });

  await play.setViewportSize({ width: 1366, height: 768 });
  await play.goto(`${pathToFileURL(join(cwd, "play.html")).href}#edit=paxos`);
  await play.locator(".cm-line", { hasText: "const acceptor =" }).waitFor();
  await play.locator(".cm-scroller").evaluate((scroller) => scroller.scrollBy(0, 600));
  await play.getByTitle("latest !== null is always false").click();
  await play.locator(".faulty-row").waitFor();
  await play.screenshot({ path: join(root, "docs/images/editor.png") });

  const command = "check two-phase-commit --scenario coordinator-crashes --out trace";
  const trace = await opened(command, "trace/trace.html");
  await trace.locator(".final-values").waitFor();
  await trace.screenshot({ path: join(root, "docs/images/trace-page.png") });

  const states = await opened("check two-phase-commit --out states", "states/states.html");
  await states.setViewportSize({ width: 800, height: 720 });
  await states
    .locator(".state-diagrams > div")
    .screenshot({ path: join(root, "docs/images/state-diagrams.png") });

  const generals = await opened("scenes oral-messages --out scenes", "scenes/scenes.html");
  const parts = { "three-generals": ".chain-frame", "four-generals": ".repeats" };
  for (const [name, part] of Object.entries(parts))
    await generals.locator(part).screenshot({ path: join(root, `docs/images/${name}.png`) });
} finally {
  await browser.close();
  rmSync(cwd, { recursive: true });
}

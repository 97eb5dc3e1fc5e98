/**
 * Regenerates documentation: `npm run docs`. Writes `docs/CLI.md` from the help texts, and from the
 * models and their checks `docs/protocols`, the counterexamples in `test/traces`,
 * `docs/gallery.html`, `docs/SPLIT-BRAIN.md` and `docs/COMPARISON.md`. Files of removed protocols,
 * bugs and scenarios are deleted.
 *
 * `npm run docs -- NAME...` writes only the pages and counterexamples of these models.
 */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

// Set before anything reads the width of the terminal, so that pages are the same everywhere.
process.stdout.isTTY = false;
const { htmlOf } = await import("../checks/reports/page/html.ts");
const { CLI_PAGE, cliPage } = await import("./command-reference.ts");
const { COMPARISON, comparisonPage } = await import("./comparison-page.ts");
const { GALLERY, galleryPage } = await import("./gallery-page.ts");
const { SPLIT_BRAIN, splitBrainPage } = await import("./split-brain-page.ts");
const { checkProtocols, PAGES, pagesOf, TRACES, tracesOf } = await import("./protocol-pages.ts");

const names = process.argv.slice(2);
if (names.length === 0) {
  writeFileSync(CLI_PAGE, cliPage());
  console.log("docs/CLI.md: reference written");

  writeFileSync(GALLERY, htmlOf(await galleryPage()));
  console.log("docs/gallery.html: written");

  writeFileSync(SPLIT_BRAIN, await splitBrainPage());
  console.log("docs/SPLIT-BRAIN.md: written");

  writeFileSync(COMPARISON, await comparisonPage());
  console.log("docs/COMPARISON.md: written");
}

const protocols = await checkProtocols(undefined, names.length === 0 ? undefined : names);
for (const [folder, end, texts] of [
  [PAGES, ".md", pagesOf(protocols)],
  [TRACES, ".txt", tracesOf(protocols)],
] as const) {
  mkdirSync(folder, { recursive: true });
  const known = readdirSync(folder, { encoding: "utf8", recursive: true });
  for (const name of names.length === 0 ? known : [])
    if (name.endsWith(end) && !texts.has(name.replaceAll("\\", "/"))) rmSync(join(folder, name));
  for (const [name, text] of texts) {
    if (names.length > 0 && name === "README.md") continue;
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}
console.log(`docs/protocols, test/traces: written for ${protocols.length} protocols`);

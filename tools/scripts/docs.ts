/**
 * Regenerates documentation: `npm run docs`. Writes `docs/generated`, `docs/protocols` and
 * `docs/gallery.html` from the help texts, the models and their checks. Pages of removed models are
 * deleted.
 *
 * `npm run docs -- NAME...` writes only the pages of these models. The name `options` stands for
 * the command reference, `warnings` for the list of warnings, and `gallery` for the gallery.
 *
 * The editor's margin is computed again for a model whose text has changed. The name `margins`
 * computes all margins again, which takes minutes.
 */
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Protocol } from "./protocol-page/protocol.ts";

// Set before anything reads the width of the terminal, so that pages are the same everywhere.
process.stdout.isTTY = false;
const { htmlOf } = await import("../../checks/reports/html.ts");
const { CLI_PAGE, cliPage } = await import("./command-reference.ts");
const { WARNINGS_PAGE, warningsPage } = await import("./warnings-page/page.ts");
const { COMPARISON, comparisonPage } = await import("./comparison-page.ts");
const { GALLERY, galleryPage } = await import("./gallery-page.ts");
const { splitBrainPages } = await import("./split-brain-page.ts");
const { checkProtocol, indexPage, PAGES } = await import("./protocol-pages.ts");
const { pageOf } = await import("./protocol-page/page.ts");
const { isStale, SHOWPIECES, writeMargin } = await import("./margins.ts");
const { catalogue } = await import("../../models/index.ts");

const names = process.argv.slice(2);
const writesAll = names.length === 0;
if (writesAll || names.includes("options")) {
  writeFileSync(CLI_PAGE, cliPage());
  console.log("docs/generated/options.md: written");
}
if (writesAll || names.includes("warnings")) {
  writeFileSync(WARNINGS_PAGE, warningsPage());
  console.log("docs/generated/warnings.md: written");
}
if (writesAll || names.includes("gallery")) {
  writeFileSync(GALLERY, htmlOf(await galleryPage()));
  console.log("docs/gallery.html: written");
}
if (writesAll) {
  for (const [path, page] of await splitBrainPages()) writeFileSync(path, page);
  console.log("docs/generated/split-brain.md: written");

  writeFileSync(COMPARISON, await comparisonPage());
  console.log("docs/generated/comparison.md: written");
}

for (const name of SHOWPIECES)
  if (names.includes("margins") || ((writesAll || names.includes(name)) && isStale(name))) {
    await writeMargin(name, names.includes("margins"));
    console.log(`the editor's margin: written for ${name}`);
  }

mkdirSync(PAGES, { recursive: true });
const protocols: Protocol[] = [];
for (const model of catalogue.filter(({ name }) => writesAll || names.includes(name))) {
  const protocol = await checkProtocol(model);
  writeFileSync(join(PAGES, `${model.name}.md`), pageOf(protocol));
  protocols.push(protocol);
}
if (writesAll) {
  const current = new Set(catalogue.map(({ name }) => `${name}.md`));
  for (const file of readdirSync(PAGES))
    if (file.endsWith(".md") && !current.has(file)) rmSync(join(PAGES, file));
  writeFileSync(join(PAGES, "README.md"), indexPage(protocols));
}
if (protocols.length > 0) console.log(`docs/protocols: written for ${protocols.length} protocols`);

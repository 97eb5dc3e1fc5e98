/**
 * Builds the static site: `npm run site`. Fails if a link or an anchor is dead.
 *
 *     --base PATH    the path from which it is served, such as /strategos/ (default: /)
 *     --out FOLDER   a new or empty folder (default: out/site, which is replaced)
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join, posix, resolve } from "node:path";
import { parseArgs } from "node:util";
import { collectContents, ROOT } from "./contents.ts";
import { findDeadLinks } from "./links.ts";
import { writeSearchIndex } from "./search.ts";
import { indexesOf } from "./sidebar.ts";

const [GALLERY, GENERALS, PLAYGROUND] = [
  "docs/gallery.html",
  "three-generals.html",
  "playground.html",
] as const;

function fail(message: string): never {
  console.error(message.replaceAll(/^/gm, "site: "));
  process.exit(1);
}

const { values } = parseArgs({
  options: { base: { type: "string", default: "/" }, out: { type: "string" } },
});
if (!/^[\w./~-]*$/.test(values.base))
  fail(`--base is a path such as /strategos/, not ${values.base}`);
const base = posix.join("/", values.base, "/");
const out = resolve(values.out ?? join(ROOT, "out/site"));
if (values.out === undefined) rmSync(out, { recursive: true, force: true });
mkdirSync(out, { recursive: true });
if (readdirSync(out).length > 0) fail(`${out} is not empty`);

const strategos = (command: string): unknown =>
  execFileSync(process.execPath, [join(ROOT, "dist/checks/cli/main.js"), ...command.split(" ")], {
    cwd: out,
  });
strategos(`explore --output-file ${PLAYGROUND}`);
strategos("scenes oral-messages --nodes 3 --traitors 1 --out scenes");
renameSync(join(out, "scenes/scenes.html"), join(out, GENERALS));
rmSync(join(out, "scenes"), { recursive: true });

// Eleventy takes seconds to load, for which a wrong argument need not wait.
const { writeManual } = await import("./manual.ts");
const contents = collectContents([GALLERY, "docs/schemas"]);
await writeManual(contents, out, base);
const prose = [...contents.pages.values()].filter(({ isProse }) => isProse).map(({ path }) => path);
// The search finds a page by its row in an index, so the index itself would be a second result.
const indexes = new Set(indexesOf(contents).map(({ path }) => path));
await writeSearchIndex(
  out,
  [...new Set(prose)].filter((path) => !indexes.has(path)),
);
// A page that a script draws links to the site's home if this element names it.
for (const page of [GALLERY, GENERALS, PLAYGROUND]) {
  const meta = `<meta name="site-home" content="${posix.relative(posix.dirname(page), "index.html")}">`;
  const html = readFileSync(join(out, page), "utf8");
  writeFileSync(join(out, page), html.replace("<title>", `${meta}<title>`));
}
// GitHub Pages would otherwise run Jekyll on a branch with these files.
writeFileSync(join(out, ".nojekyll"), "");

const dead = findDeadLinks(out, [GALLERY, GENERALS, PLAYGROUND], base);
if (dead.length > 0) fail(dead.join("\n"));
console.log(`site: written to ${out}`);

// Builds `dist` if any input has changed: types, programs (bundle.mjs), the page for reports, and
// the catalogue that `list` prints without loading any model. It also writes `docs/schemas`.
import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  appendFileSync,
  chmodSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join, relative, sep } from "node:path";
import { removeUnreachableDeclarations } from "./declarations.mjs";
import { licencesOf } from "./licences.mjs";

process.chdir(join(import.meta.dirname, "../.."));
const STAMP = "dist/.inputs";
const INPUTS = [
  "models",
  "checks",
  "impl",
  "tools/scripts/build.mjs",
  "tools/scripts/bundle.mjs",
  "tools/scripts/bundle-checker.mjs",
  "tools/scripts/declarations.mjs",
  "tools/scripts/json-schemas.ts",
  "tools/scripts/licences.mjs",
  "package-lock.json",
  "tsconfig.json",
  "tsconfig.build.json",
];

const COMPILER = "node_modules/typescript/bin/tsc";
const PAGES = "node_modules/vite/bin/vite.js";

// Scripts are no input: pack.mjs removes one for a moment, which must not start another build.
const { scripts: _, ...manifest } = JSON.parse(readFileSync("package.json", "utf8"));
const inputs = digestOf(INPUTS, JSON.stringify(manifest));
if (
  ![STAMP, "docs/schemas"].every((path) => existsSync(path)) ||
  readFileSync(STAMP, "utf8") !== inputs
) {
  const modules = [
    ...modulesByName("models", filesAt("models")),
    ...modulesByName("impl", filesAt("impl").filter(hasShortName)),
  ];
  if (![COMPILER, PAGES, "node_modules/rolldown"].every((tool) => existsSync(tool)))
    exitWithoutTools();
  console.error("building strategos");
  rmSync("dist", { recursive: true, force: true });
  const [, programs, checker, report, playground] = await Promise.all([
    run(COMPILER, "-p", "tsconfig.build.json"),
    run("tools/scripts/bundle.mjs"),
    run("tools/scripts/bundle-checker.mjs"),
    run(PAGES, "build", "--config", "checks/pages/vite.config.ts"),
    run(PAGES, "build", "--config", "checks/pages/vite.config.ts", "--mode", "explore"),
    run("tools/scripts/json-schemas.ts"),
  ]);
  writeLicences({ programs, checker, report, playground });
  for (const [name, file] of modules) if (file !== `${name}.ts`) writeReExport(name, file);
  removeUnreachableDeclarations(join("dist", "checks"), publishedDeclarations());
  const program = "dist/checks/cli/main.js";
  // npm sets the executable bit only when it links a program for the first time.
  chmodSync(program, 0o755);
  writeFileSync("dist/catalogue.json", await run(program, "list", "--json"));
  writeFileSync(STAMP, inputs);
}

/**
 * Exits because the dev dependencies are missing. An installation with --omit=dev should still
 * succeed, but a package without its programs must not be packed.
 */
function exitWithoutTools() {
  // npx in a fresh clone: install the dependencies first, as npm start does.
  if (process.env.npm_command === "exec") {
    const { status } = spawnSync(process.execPath, ["tools/scripts/ready.mjs"], {
      stdio: [0, 2, 2],
    });
    process.exit(status ?? 1);
  }
  console.error("strategos is not built: run npm ci without --omit=dev to install the build tools");
  process.exit(["ci", "install"].includes(process.env.npm_command ?? "") ? 0 : 1);
}

/** Lists the declaration files that `exports` names, directly or by the patterns for models and `impl`. */
function publishedDeclarations() {
  const named = JSON.stringify(manifest.exports).match(/dist\/checks\/\w+\.d\.ts/g) ?? [];
  const matched = ["dist/models", "dist/impl"].flatMap(filesAt);
  return [...named.map((file) => join(file)), ...matched.filter((file) => file.endsWith(".d.ts"))];
}

/**
 * Writes the notices of all bundles to one file. Users pass the pages on without that file, so each
 * bundle for the browser also ends with its own notices.
 *
 * @param {Record<"programs" | "checker" | "report" | "playground", string>} bundles the files of
 * each bundle, one on each line.
 */
function writeLicences(bundles) {
  /** @param {string} files */
  const notices = (files) => licencesOf(files.split("\n"));
  writeFileSync("dist/LICENSES.txt", notices(Object.values(bundles).join("\n")));
  appendFileSync("dist/pages/index.html", `<!--\n${notices(bundles.report)}-->\n`);
  appendFileSync("dist/pages/explore/checker.js", `\n/*!\n${notices(bundles.checker)}*/\n`);
  // The playground embeds the checker in compressed form, in which no notice can be read.
  const ofPlayground = notices(bundles.playground + bundles.checker);
  appendFileSync("dist/pages/explore/index.html", `<!--\n${ofPlayground}-->\n`);
}

/**
 * Whether a file is `strategos/impl/NAME`. All others are imported by their path, such as
 * `strategos/impl/runtime/host`.
 *
 * @param {string} file
 */
function hasShortName(file) {
  const folders = dirname(file).split(sep).slice(1);
  return folders.length <= 1 && !["adapters", "logs", "runtime"].includes(folders[0] ?? "");
}

/**
 * Maps each `FOLDER/NAME` to its file. If a module in a `shared` folder has the same name as a
 * model, the model wins. Any other name clash fails the build.
 *
 * @param {string} folder
 * @param {readonly string[]} candidates
 */
function modulesByName(folder, candidates) {
  const files = candidates.filter((file) => file.endsWith(".ts"));
  const names = new Set(files.map((file) => basename(file, ".ts")));
  return new Map(
    [...names].map((name) => {
      const named = files.filter((file) => basename(file, ".ts") === name);
      const unshared = named.filter((file) => basename(dirname(file)) !== "shared");
      const [file = "", other] = unshared.length > 0 ? unshared : named;
      if (other === undefined) return [join(folder, name), file];
      console.error(`${file} and ${other} would both be strategos/${folder}/${name}: rename one`);
      process.exit(1);
    }),
  );
}

/**
 * Writes a re-export, so that `strategos/models/NAME` or `strategos/impl/NAME` resolves.
 *
 * @param {string} name
 * @param {string} file
 */
function writeReExport(name, file) {
  const path = relative(dirname(name), file).replace(/ts$/, "js");
  const hasDefault = /^export default/m.test(readFileSync(file, "utf8"));
  const text = `export * from "./${path}";\n`;
  for (const end of ["js", "d.ts"])
    writeFileSync(
      `dist/${name}.${end}`,
      hasDefault ? `${text}export { default } from "./${path}";\n` : text,
    );
  if (name.startsWith("models"))
    writeFileSync(
      `dist/cjs/${name}.cjs`,
      `module.exports = require("./${path.replace(/js$/, "cjs")}");\n`,
    );
}

/**
 * @param {readonly string[]} paths files and folders
 * @param {string} text a further input
 */
function digestOf(paths, text) {
  const hash = createHash("sha256").update(text);
  for (const file of paths.flatMap(filesAt)) hash.update(`${file}\n`).update(readFileSync(file));
  return hash.digest("hex");
}

/**
 * @param {string} path
 * @returns {string[]}
 */
function filesAt(path) {
  if (!statSync(path).isDirectory()) return [path];
  return readdirSync(path)
    .toSorted()
    .flatMap((name) => filesAt(join(path, name)));
}

/**
 * @param {string[]} args a Node script and its arguments
 * @returns {Promise<string>} its standard output
 */
function run(...args) {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
    let printed = "";
    child.stdout.setEncoding("utf8").on("data", (chunk) => (printed += chunk));
    child.on("close", (status) => {
      if (status === 0) return resolve(printed);
      process.stderr.write(printed);
      process.exit(status ?? 1);
    });
  });
}

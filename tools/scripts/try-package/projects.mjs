// Creates temporary projects outside the repository, and runs commands in them.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

const TIMEOUT_MS = 5 * 60_000;

/** The folder of all projects, which the main script removes. */
export const work = mkdtempSync(join(tmpdir(), "strategos-package-"));

/**
 * @param {string} folder
 * @param {string} command
 * @param {string[]} args
 */
export function run(folder, command, ...args) {
  return runExpecting(0, folder, command, args);
}

/**
 * @param {number} expected exit status
 * @param {string} folder
 * @param {string} command
 * @param {string[]} args
 */
export function runExpecting(expected, folder, command, args) {
  console.log(`$ ${[command, ...args].join(" ")}`);
  const { status, signal, error, stdout } = spawnSync(command, args, {
    cwd: folder,
    encoding: "utf8",
    stdio: ["ignore", "pipe", expected === 0 ? "inherit" : "pipe"],
    env: { ...process.env, NO_COLOR: "1", npm_config_loglevel: "error" },
    timeout: TIMEOUT_MS,
  });
  if (status === expected) return stdout;
  process.stdout.write(stdout ?? "");
  throw new Error(
    `${command} did not exit with ${expected}: ` +
      (error?.message ?? signal ?? `exit status ${status}`),
  );
}

/**
 * @param {string} text
 * @param {RegExp} pattern
 * @returns {string} the first capture group, or the whole match
 */
export function expectIn(text, pattern) {
  const found = pattern.exec(text);
  if (found !== null) return found[1] ?? found[0];
  process.stdout.write(text);
  throw new Error(`expected ${pattern} in the output`);
}

/** @param {string} name */
export function projectCalled(name) {
  const folder = join(work, name);
  mkdirSync(folder);
  writeFiles(folder, { "package.json": { private: true, type: "module" } });
  return folder;
}

/** @typedef {"npm" | "pnpm"} Manager */

/**
 * Adds packages to a project. Unlike npm, pnpm hides their dependencies from the project's files.
 *
 * @param {string} project
 * @param {Manager} manager
 * @param {string[]} packages
 */
export function install(project, manager, ...packages) {
  if (manager === "npm")
    return run(project, "npm", "install", "--no-audit", "--no-fund", ...packages);

  const prefix = join(work, "pnpm");
  if (!existsSync(prefix)) run(work, "npm", "install", "--prefix", prefix, "pnpm@latest");
  // Jest depends on packages with install scripts, which it does not need.
  const options = ["--ignore-scripts", "--store-dir", join(prefix, "store")];
  return run(project, join(prefix, "node_modules/.bin/pnpm"), "add", ...options, ...packages);
}

/**
 * @param {string} folder
 * @param {Readonly<Record<string, string | object>>} files by path. An object is written as JSON.
 */
export function writeFiles(folder, files) {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(
      join(folder, path),
      typeof content === "string" ? content : JSON.stringify(content),
    );
  }
}

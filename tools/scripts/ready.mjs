// Prepares a clone: installs missing packages, then rebuilds stale output. It is the first step of
// every task in task.mjs, so it needs only Node. Prints nothing if everything is up to date.
// With --examples it also installs the packages that the worlds of `examples` run, and with
// --site those that build the site.
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "../..");

/**
 * Compares the lockfile with the copy that npm leaves in node_modules after every installation.
 * Missing optional packages are ignored, since they serve other platforms.
 *
 * @param {string} folder relative to the root: empty, or with a slash at its end.
 */
function isInstalled(folder) {
  const installed = packagesOf(`${folder}node_modules/.package-lock.json`);
  return Object.entries(packagesOf(`${folder}package-lock.json`) ?? {}).every(
    ([path, { version, integrity, optional }]) =>
      !path.startsWith("node_modules/") ||
      (optional && installed !== null) ||
      (installed?.[path]?.version === version && installed[path].integrity === integrity),
  );
}

/**
 * @param {string} lockfile
 * @returns {Record<string, { version: string; integrity?: string; optional?: boolean }> | null}
 */
function packagesOf(lockfile) {
  try {
    return JSON.parse(readFileSync(join(root, lockfile), "utf8")).packages ?? null;
  } catch {
    return null;
  }
}

/**
 * Runs a command with its output on stderr: stdout is reserved for the task that follows.
 *
 * @param {string} what
 * @param {string} command
 * @param {string[]} args
 */
function run(what, command, args, folder = "") {
  const { status, signal, error } = spawnSync(command, args, {
    cwd: join(root, folder),
    stdio: ["ignore", 2, 2],
  });
  if (status === 0) return;
  console.error(`ready: ${what} failed (${error?.message ?? signal ?? `exit status ${status}`})`);
  process.exit(status ?? 1);
}

/** @param {string} folder */
function install(folder) {
  if (isInstalled(folder)) return;
  console.error(`ready: installing the packages of ${folder}package-lock.json (npm ci)`);
  // Uses the npm that runs this script, even if none is on the path.
  const npm = process.env.npm_execpath;
  const args = ["ci", "--include=dev"];
  if (npm?.endsWith("npm-cli.js")) run("npm ci", process.execPath, [npm, ...args], folder);
  else run("npm ci", "npm", args, folder);
}

install("");
run("the build", process.execPath, [join(root, "tools/scripts/build.mjs")]);
if (process.argv.includes("--examples")) install("examples/");
if (process.argv.includes("--site")) install("tools/site/");

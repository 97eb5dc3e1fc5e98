// Imitates a machine that has only Node, npm and the base tools of a Unix system. `npm test` runs
// there, so that a test which needs another program fails on every machine.
//
//     node test/support/bare-machine.mjs FOLDER    creates a folder to use as the whole PATH
import { existsSync, mkdirSync, symlinkSync } from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";

/** npm, and the POSIX utilities that Linux, macOS and BusyBox all have. */
const TOOLS =
  `npm npx sh basename cat chmod cp dirname echo env false grep head ln ls mkdir mkfifo mv
  printf rm sed sleep tail test touch true uname`.split(/\s+/);

/**
 * Creates a folder with links to Node, npm and the base tools.
 *
 * @param {string} folder
 */
export function linkBaseTools(folder) {
  const searched = [dirname(process.execPath), ...(process.env["PATH"] ?? "").split(delimiter)];
  mkdirSync(folder);
  symlinkSync(process.execPath, join(folder, "node"));
  for (const name of TOOLS) {
    const file = searched.map((parent) => resolve(parent, name)).find((path) => existsSync(path));
    if (file !== undefined) symlinkSync(file, join(folder, name));
  }
}

/**
 * Hides all other programs and servers from this process and its children.
 *
 * @param {string} folder was created by `linkBaseTools`.
 */
export function hideOtherPrograms(folder) {
  process.env["PATH"] = folder;
  process.env["STRATEGOS_PATH_ONLY"] = "1";
  for (const name of ["STRATEGOS_POSTGRES_URL", "CHROMIUM_PATH", "CHROME_PATH"])
    delete process.env[name];
}

const [, script = "", folder] = process.argv;
if (import.meta.url === pathToFileURL(script).href && folder !== undefined) linkBaseTools(folder);

// Finds the Chromium for the tests in `test/browser`, and prints its path. Never downloads one.
import { accessSync, constants, statSync } from "node:fs";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";

/** The headless shell comes first, since it opens a page in half the time. */
const NAMES = [
  "chromium-headless-shell",
  "chromium",
  "chromium-browser",
  "google-chrome",
  "google-chrome-stable",
];
const ON_MACOS = ["Google Chrome", "Chromium"].map(
  (name) => `/Applications/${name}.app/Contents/MacOS/${name}`,
);

export const NOT_FOUND =
  "no Chromium was found: install one (as `apt-get install chromium`, or Google Chrome), " +
  "or set CHROMIUM_PATH to its executable";

/**
 * Returns the path of a Chromium, or null. If an environment variable names a missing program,
 * there is no fallback to the default locations.
 *
 * @param {Readonly<Record<string, string | undefined>>} [environment]
 * @returns {string | null}
 */
export function findChromium(environment = process.env) {
  const { CHROMIUM_PATH, CHROME_PATH, PATH = "", STRATEGOS_PATH_ONLY } = environment;
  const named = [CHROMIUM_PATH, CHROME_PATH].filter((path) => path !== undefined && path !== "");
  const folders = PATH.split(delimiter).filter((folder) => folder !== "");
  const usual = [
    ...NAMES.flatMap((name) => folders.map((folder) => join(folder, name))),
    ...(process.platform === "darwin" && STRATEGOS_PATH_ONLY !== "1" ? ON_MACOS : []),
  ];
  return (named.length > 0 ? named : usual).find((path) => isProgram(path ?? "")) ?? null;
}

/** @param {string} path */
function isProgram(path) {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href) {
  const path = findChromium();
  if (path === null) console.error(NOT_FOUND);
  else console.log(path);
  process.exitCode = path === null ? 1 : 0;
}

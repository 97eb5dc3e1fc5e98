// Divides the folders of `test` into parts, for `.ci/run` and the nightly run.
//
//     node tools/scripts/test-parts.mjs    prints a line for each part: its name, then its folders
import { readdirSync } from "node:fs";
import { pathToFileURL } from "node:url";

const NAMED = {
  engine: ["engine"],
  impl: ["impl"],
  models: ["model", "models", "reference", "semantics"],
  analyses: ["analyses", "bounds", "conform", "fuzz", "proofs", "validate"],
  sim: ["examples", "histories", "sim"],
};

const entries = readdirSync(new URL("../../test", import.meta.url), { withFileTypes: true });

/** @param {string} folder */
const partOf = (folder) =>
  Object.entries(NAMED).find(([, folders]) => folders.includes(folder))?.[0] ?? "rest";

/** The paths are filters for Vitest. The part `rest` has all that no other part names. */
export const TEST_PARTS = [...Object.keys(NAMED), "rest"].map((name) => ({
  name,
  paths: entries
    .filter((entry) => partOf(entry.name) === name)
    .map((entry) => `test/${entry.name}${entry.isDirectory() ? "/" : ""}`),
}));

if (import.meta.url === pathToFileURL(process.argv[1] ?? "").href)
  for (const { name, paths } of TEST_PARTS) console.log(name, ...paths);

// Lets Node import the TypeScript of the project itself. In Vitest's own module system, every use
// of an import goes through an object, and searches take a third longer.
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { register } from "node:module";
import { fileURLToPath } from "node:url";
import { isMainThread } from "node:worker_threads";
import { transformSync } from "rolldown/utils";

// Node runs hooks in a thread of their own, and imports them there from this file.
if (isMainThread) register(import.meta.url);

/** Within a source its map would be most of the text, which V8 hashes whenever it lists scripts. */
const MAPS = new URL("../../node_modules/.cache/source-maps/", import.meta.url);
mkdirSync(MAPS, { recursive: true });

/** @type {import("node:module").LoadHook} */
export const load = async (url, context, nextLoad) => {
  if (!url.endsWith(".ts")) return nextLoad(url, context);
  const path = fileURLToPath(url);
  const { code, map } = transformSync(path, await readFile(path, "utf8"), { sourcemap: true });
  const file = new URL(`${path.replaceAll(/[^\w.]+/g, "-")}.map`, MAPS);
  // Whole at once: other processes may read it.
  writeFileSync(
    `${fileURLToPath(file)}.${process.pid}`,
    JSON.stringify({ ...map, sources: [url] }),
  );
  renameSync(`${fileURLToPath(file)}.${process.pid}`, file);
  const source = `${code}\n//# sourceMappingURL=${file.href}`;
  return { format: "module", source, shortCircuit: true };
};

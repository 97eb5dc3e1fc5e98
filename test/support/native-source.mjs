// A loader hook that lets Node import the project's TypeScript natively. In Vitest's module system
// every use of an import is a property access, and searches take a third longer.
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { fileURLToPath } from "node:url";
import { transformSync } from "rolldown/utils";

/** Source maps go to files: inline, they would dominate the text that V8 hashes to list scripts. */
const MAPS = new URL("../../node_modules/.cache/source-maps/", import.meta.url);
mkdirSync(MAPS, { recursive: true });

/** @type {import("node:module").LoadHookSync} */
const load = (url, context, nextLoad) => {
  if (!url.endsWith(".ts")) return nextLoad(url, context);
  const path = fileURLToPath(url);
  const { code, map } = transformSync(path, readFileSync(path, "utf8"), { sourcemap: true });
  const file = new URL(`${path.replaceAll(/[^\w.]+/g, "-")}.map`, MAPS);
  // Publish by atomic rename, since other processes may read the file.
  writeFileSync(
    `${fileURLToPath(file)}.${process.pid}`,
    JSON.stringify({ ...map, sources: [url] }),
  );
  renameSync(`${fileURLToPath(file)}.${process.pid}`, file);
  const source = `${code}\n//# sourceMappingURL=${file.href}`;
  return { format: "module", source, shortCircuit: true };
};

registerHooks({ load });

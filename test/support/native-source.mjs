// A loader hook that lets Node import the project's TypeScript natively. In Vitest's module system
// every use of an import is a property access, and searches take a third longer.
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { fileURLToPath } from "node:url";
import { transformSync } from "rolldown/utils";

/** Source maps go to files: inline, they would dominate the text that V8 hashes to list scripts. */
const MAPS = new URL("../../node_modules/.cache/source-maps/", import.meta.url);
mkdirSync(MAPS, { recursive: true });

const ROOT = new URL("../../", import.meta.url).href;

/**
 * The project's own imports name their files exactly. Node's search would add a third to the time
 * that loading them takes.
 *
 * @type {import("node:module").ResolveHookSync}
 */
const resolve = (specifier, context, nextResolve) =>
  context.parentURL?.startsWith(ROOT) && /^\.\.?\/.*\.ts$/.test(specifier)
    ? { url: new URL(specifier, context.parentURL).href, shortCircuit: true }
    : nextResolve(specifier, context);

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

registerHooks({ resolve, load });

// The hooks are on the stack when an import fails. With its path, this file would count as user code.
//# sourceURL=native-source

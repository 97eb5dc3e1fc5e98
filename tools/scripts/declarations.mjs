// The compiler writes a declaration file for every source file, but users' editors reach only a few.
import { existsSync, readdirSync, readFileSync, rmdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";

const RELATIVE_IMPORT = /(?:from |import |import\()["'](\.[^"']*)\.[jt]s["']/g;

/**
 * Deletes the declaration files below a folder that no public one imports, directly or indirectly.
 *
 * @param {string} folder
 * @param {readonly string[]} published the declaration files that users can import.
 */
export function removeUnreachableDeclarations(folder, published) {
  const reached = new Set(published);
  for (const file of reached)
    for (const [, path] of readFileSync(file, "utf8").matchAll(RELATIVE_IMPORT)) {
      const imported = join(dirname(file), `${path}.d.ts`);
      // An example in a comment may import a file of the user's.
      if (existsSync(imported)) reached.add(imported);
    }
  prune(folder, reached);
}

/**
 * @param {string} folder
 * @param {ReadonlySet<string>} kept
 */
function prune(folder, kept) {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) prune(path, kept);
    else if (path.endsWith(".d.ts") && !kept.has(path)) rmSync(path);
  }
  if (readdirSync(folder).length === 0) rmdirSync(folder);
}

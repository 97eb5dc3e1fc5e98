/** Finds which modules of a project import each other, from their text alone. */
import { posix } from "node:path";

export interface ModuleText {
  /** The module's path, with forward slashes. */
  readonly file: string;
  readonly text: string;
}

const IMPORTED_PATH = /\b(?:from|import|require)\s*(?:\(\s*)?["']([^"'\n]+)["']/g;

export const importedPaths = (text: string): readonly string[] =>
  Array.from(text.matchAll(IMPORTED_PATH), ([, specifier = ""]) => specifier);

/** Reduces `test/db.js`, `test/db/` and `test/db/index.ts` to `/test/db`, as imports may name them. */
export const moduleIdOf = (...paths: readonly string[]): string =>
  posix.join("/", ...paths).replace(/(?:\/index)?(?:\.[cm]?[jt]s|\/)?$/, "");

/**
 * Returns a test of whether an import in the file `from` names the module with a given id. An alias
 * such as `@/db` matches by its end.
 */
export const importMatcher = (specifier: string, from: string): ((id: string) => boolean) => {
  if (specifier.startsWith(".")) {
    const target = moduleIdOf(from, "..", specifier);
    return (id) => id === target;
  }
  if (!/[#/]/.test(specifier)) return () => false;
  const end = moduleIdOf(specifier.replace(/^[@~#]/, ""));
  return (id) => id.endsWith(end);
};

/** Adds the modules that import any of `roots`, directly or not. */
export const withDependents = (roots: readonly ModuleText[], modules: readonly ModuleText[]) => {
  const imports = modules.flatMap((module) =>
    importedPaths(module.text).map((path) => ({ module, names: importMatcher(path, module.file) })),
  );

  // The loop also visits the modules that it adds to the set.
  const found = new Set(roots);
  for (const { file } of found) {
    const id = moduleIdOf(file);
    for (const { module, names } of imports) if (names(id)) found.add(module);
  }
  return [...found];
};

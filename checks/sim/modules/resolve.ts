/**
 * Resolves specifiers to real files as Node does, and as TypeScript does where Node finds none.
 * Also finds the package that a real file belongs to.
 */
import { readFileSync, realpathSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, isAbsolute, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Jiti } from "jiti";
import { createJiti } from "../../base/host/jiti.ts";
import { cached } from "../../base/collections.ts";
import { folderWith, shownPath } from "../../base/host/paths.ts";
import { isTypeScript } from "../../base/host/syntax.ts";
import { orNull } from "../../base/values.ts";
import { Unloadable } from "./load-error.ts";

/** Selects among the conditional exports of a package. */
export type Condition = "import" | "require";

const RELATIVE = /^\.\.?(?:[\\/]|$)/;
const NOT_FOUND = { import: "ERR_MODULE_NOT_FOUND", require: "MODULE_NOT_FOUND" };

/**
 * One resolver for each importing folder, with the `paths` aliases of the nearest `tsconfig.json`.
 */
const resolvers = new Map<string, Jiti>();

/**
 * Resolves an import specifier to the real path of a file, or returns why it cannot be resolved.
 * @param from the importing file, which need not exist.
 */
export const resolveFile = (
  specifier: string,
  from: string,
  condition: Condition,
): string | Unloadable => {
  try {
    return realPathOf(find(specifier, from, condition));
  } catch (error) {
    const { code = "", message } = error as NodeJS.ErrnoException;
    const request = `'${specifier}' from ${shownPath(from)}`;
    return /NOT_FOUND|ENOENT/.test(code)
      ? new Unloadable(`Cannot find module ${request}`, NOT_FOUND[condition])
      : new Unloadable(`Cannot resolve ${request}: ${message.split("\n")[0]}`, code);
  }
};

/** Whether a specifier is a path, and not the name of a package or an alias. */
export const isPathSpecifier = (specifier: string): boolean =>
  RELATIVE.test(specifier) || isAbsolute(specifier);

const realPathOf = cached((path: string) => realpathSync.native(path));

const isFile = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isFile() === true;

const find = (specifier: string, from: string, condition: Condition): string => {
  if (specifier.startsWith("file:")) specifier = fileURLToPath(specifier);
  if (isPathSpecifier(specifier)) {
    const file = isAbsolute(specifier) ? specifier : join(from, "..", specifier);
    if (isFile(file)) return file;
    // The usual cases need no resolver, which takes far longer.
    if (/[^./\\]$/.test(specifier))
      for (const extension of isTypeScript(from) ? [".js", ".ts"] : [".js"])
        if (isFile(file + extension)) return file + extension;
  }

  if (condition === "import") return fileURLToPath(resolverOf(from).esmResolve(specifier));
  try {
    return createRequire(from).resolve(specifier);
  } catch (error) {
    // In TypeScript, a `require` may be a compiled `import` of a package that offers only that.
    const isMissing = (error as NodeJS.ErrnoException).code === NOT_FOUND.require;
    if (isInstalled(from) || !(isMissing || isTypeScript(from))) throw error;
    return resolverOf(from).resolve(specifier);
  }
};

const resolverOf = (from: string): Jiti =>
  resolvers.getOrInsertComputed(dirname(from), () => {
    const create = (tsconfigPaths: string | false) =>
      createJiti(from, { fsCache: false, tsconfigPaths });
    // A broken tsconfig.json is ignored. An import that needs its aliases then fails as not found.
    return orNull(() => create(!isInstalled(from) && dirname(from))) ?? create(false);
  });

export interface Package {
  /** The folder of the package; for a file outside of all packages, its own folder. */
  readonly root: string;
  /** The `type` field of the nearest `package.json`. */
  readonly type: unknown;
}

/**
 * Matches the root folder of a package in `node_modules`. The nearest `package.json` may not mark
 * the root, since packages put extra `package.json` files into subfolders just to set `type`.
 */
const INSTALLED = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+(?=[\\/])/;

const isInstalled = (file: string): boolean => INSTALLED.test(file);

export const packageOf = (file: string): Package => {
  const nearest = manifestFolderOf(dirname(file));
  const root = INSTALLED.exec(file)?.[0] ?? nearest ?? dirname(file);
  return { root, type: nearest && manifestIn(nearest).type };
};

const manifestFolderOf = cached((folder: string) => folderWith("package.json", folder));

/** The parsed `package.json` of a folder. */
export const manifestIn = cached((root: string) =>
  JSON.parse(readRealText(join(root, "package.json"))),
);

/** Reads a text file without its byte order mark. */
export const readRealText = (file: string): string =>
  readFileSync(file, "utf8").replace(/^\uFEFF/, "");

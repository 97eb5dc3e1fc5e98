/** Paths of this package, and how paths are shown to users. */
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";

/** The root of this package, both for sources and for `dist`. */
export const packageRoot: string = (() => {
  let folder = dirname(fileURLToPath(import.meta.url));
  while (!existsSync(join(folder, "package.json")) && folder !== dirname(folder))
    folder = dirname(folder);
  return folder;
})();

/**
 * Cache of compiled modules: `node_modules/.cache`, as in other tools. Code from it is executed, so
 * it must not lie in a folder for temporary files, where other users can write.
 */
export const cacheFolder: string = (() => {
  const [, installed = join(packageRoot, "node_modules")] =
    /^(.*[\\/]node_modules)[\\/]/.exec(packageRoot) ?? [];
  return join(installed, ".cache", "strategos");
})();

/** A file in `dist`; null when running from sources. */
export const builtFile = (name: string): string | null =>
  import.meta.url.endsWith(".ts") ? null : join(packageRoot, "dist", name);

/** The file of a module such as `checks/index`, built or as source. */
export const moduleFile = (name: string): string =>
  builtFile(`${name}.js`) ?? join(packageRoot, `${name}.ts`);

/** All modules that can be imported as `strategos/models/NAME`, with their files. */
export const modelFiles = (): Readonly<Record<string, string>> => {
  const [folder, end] = [dirname(dirname(moduleFile("models/language/protocol"))), /\.[jt]s$/];
  const files = [...filesByName(folder)]
    .filter(([name]) => end.test(name) && !name.endsWith(".d.ts"))
    .map(([name, file]) => [`strategos/models/${name.replace(end, "")}`, file]);
  return Object.fromEntries(files);
};

/**
 * Finds a file by name in a folder and its subfolders. Without one, returns its path directly in
 * the folder.
 */
export const fileNamed = (name: string, folder: string): string =>
  filesByName(folder).get(name) ?? join(folder, name);

/**
 * The files in a folder and its subfolders. Of several with one name it keeps the least nested: a
 * model, and not its namesake in `shared`.
 */
const filesByName = (folder: string): ReadonlyMap<string, string> => {
  const files = existsSync(folder)
    ? readdirSync(folder, { encoding: "utf8", recursive: true })
    : [];
  const deepestFirst = files.toSorted((a, b) => b.split(sep).length - a.split(sep).length);
  return new Map(deepestFirst.map((file) => [basename(file), join(folder, file)]));
};

/**
 * The path relative to the current folder or the package, if it is below one of them. `fileShownAs`
 * finds the file again.
 */
export const shownPath = (file: string): string => {
  const path = shortPath(file);
  shownFiles.set(path, file);
  return path;
};

/** The file for which `shownPath` returned this path in this process; null if none. */
export const fileShownAs = (path: string): string | null => shownFiles.get(path) ?? null;

/** Files by the paths that `shownPath` has returned, since relative paths are ambiguous. */
export const shownFiles = new Map<string, string>();

const shortPath = (file: string): string => {
  for (const folder of [process.cwd(), packageRoot]) {
    const path = relative(folder, file);
    if (path !== "" && path !== ".." && !path.startsWith(`..${sep}`) && !isAbsolute(path))
      return path;
  }
  return file;
};

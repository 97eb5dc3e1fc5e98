/** Paths of this package, and how paths are shown to users. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";

export const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

export const isFolder = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();

/** The files below a folder, relative to it. Node's `recursive` option is several times slower. */
export const filesBelow = (folder: string): readonly string[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory()
      ? filesBelow(folder + sep + entry.name).map((file) => entry.name + sep + file)
      : entry.name,
  );

/** Converts a path to forward slashes, so that it reads the same on all operating systems. */
export const withSlashes = (path: string): string => path.replaceAll(sep, "/");

/** Lists an absolute folder, its parent, and so on up to the root. */
export const ancestorsOf = (folder: string): readonly string[] =>
  dirname(folder) === folder ? [folder] : [folder, ...ancestorsOf(dirname(folder))];

/** Searches from the folder `from` upwards for the first folder that contains `name`. */
export const folderWith = (name: string, from: string): string | undefined =>
  ancestorsOf(from).find((folder) => existsSync(join(folder, name)));

/** The root of this package, both for sources and for `dist`. */
export const packageRoot: string =
  folderWith("package.json", dirname(fileURLToPath(import.meta.url))) ?? sep;

/** This package's `package.json`. */
export const readManifest = () =>
  JSON.parse(readFileSync(join(packageRoot, "package.json"), "utf8"));

/**
 * Cache folder for compiled modules, under `node_modules/.cache`. Cached code is executed, so it
 * must not be in a temporary folder that other users can write to.
 */
export const cacheFolder: string = (() => {
  const [, installed = join(packageRoot, "node_modules")] =
    /^(.*[\\/]node_modules)[\\/]/.exec(packageRoot) ?? [];
  return join(installed, ".cache", "strategos");
})();

/** The path of a file in `dist`; null when running from sources. */
export const builtFile = (name: string): string | null =>
  import.meta.url.endsWith(".ts") ? null : join(packageRoot, "dist", name);

/** The file of one of our modules, such as `checks/index`: in `dist`, or else its source. */
export const moduleFile = (name: string): string =>
  builtFile(`${name}.js`) ?? join(packageRoot, `${name}.ts`);

/**
 * All modules that can be imported as `strategos/models/NAME`, with their files. A shared module
 * that has the name of a model goes by its path, such as `strategos/models/consensus/shared/zab`.
 */
export const modelFiles = (): Readonly<Record<string, string>> => {
  const folder = dirname(dirname(moduleFile("models/language/protocol")));
  const extension = /\.[jt]s$/;
  const shadowed = filesBelow(folder)
    .filter((path) => basename(dirname(path)) === "shared")
    .filter((path) => existsSync(join(folder, path, "../..", basename(path))))
    .map((path) => [withSlashes(path), join(folder, path)] as const);
  const files = [...filesByName(folder), ...shadowed]
    .filter(([name]) => extension.test(name) && !name.endsWith(".d.ts"))
    .map(([name, file]) => [`strategos/models/${name.replace(extension, "")}`, file]);
  return Object.fromEntries(files);
};

/**
 * All modules that can be imported as `strategos/impl/PATH`, with their files. A protocol or a
 * service is also `strategos/impl/NAME`.
 */
export const implFiles = (): Readonly<Record<string, string>> => {
  const folder = dirname(moduleFile("impl/core"));
  const files = filesBelow(folder)
    .filter((file) => /(?<!\.d)\.[jt]s$/.test(file))
    .map((file) => [withSlashes(file.slice(0, -".ts".length)), join(folder, file)] as const);
  const short = files
    .filter(([path]) => /^(?!adapters\/|logs\/|runtime\/)[^/]+\/[^/]+$/.test(path))
    .map(([path, file]) => [basename(path), file] as const);
  const all = [...files, ...short].map(([path, file]) => [`strategos/impl/${path}`, file]);
  return Object.fromEntries(all);
};

/** Maps each name that users can import from this package, such as `strategos/sim`, to its file. */
export const providedFiles = (): Readonly<Record<string, string>> => ({
  ...modelFiles(),
  ...implFiles(),
  "strategos/model": moduleFile("models/language/protocol"),
  "strategos/adapter": moduleFile("impl/adapter"),
  "strategos/sim": moduleFile("checks/sim"),
  "strategos/harness": moduleFile("checks/harness"),
  "strategos/vitest": moduleFile("checks/vitest"),
  "strategos/schemas": join(packageRoot, "docs/schemas"),
  "strategos/package.json": join(packageRoot, "package.json"),
  strategos: moduleFile("checks/index"),
});

/**
 * Finds a file by name in a folder, recursively. Falls back to `folder/name` if there is no match.
 */
export const fileNamed = (name: string, folder: string): string =>
  filesByName(folder).get(name) ?? join(folder, name);

/** Returns the source file that a model of the catalogue with this name has, or would have. */
export const catalogueFileOf = (name: string): string =>
  fileNamed(`${name}.ts`, join(packageRoot, "models"));

/**
 * Indexes the files below a folder by base name. If two files have the same name, the least nested
 * file wins, so that a model is preferred to a helper of that name in a `shared` subfolder.
 */
const filesByName = (folder: string): ReadonlyMap<string, string> => {
  const files = existsSync(folder) ? filesBelow(folder) : [];
  const deepestFirst = files.toSorted((a, b) => b.split(sep).length - a.split(sep).length);
  return new Map(deepestFirst.map((file) => [basename(file), join(folder, file)]));
};

/**
 * Shortens a path for display: relative to the working directory or the package root, if it is
 * below either. `fileShownAs` is the inverse.
 */
export const shownPath = (file: string): string => {
  const path = shortPath(file);
  shownFiles.set(path, file);
  return path;
};

/** The full path of a file that `shownPath` has shortened in this process; otherwise null. */
export const fileShownAs = (path: string): string | null => shownFiles.get(path) ?? null;

/**
 * Maps each path that `shownPath` has returned to its absolute path. The shown path alone does not
 * say whether it is relative to the working directory or to the package root.
 */
export const shownFiles = new Map<string, string>();

const shortPath = (file: string): string => {
  for (const folder of [process.cwd(), packageRoot]) {
    const path = relative(folder, file);
    if (path !== "" && path !== ".." && !path.startsWith(`..${sep}`) && !isAbsolute(path))
      return path;
  }
  return file;
};

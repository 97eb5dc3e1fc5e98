/**
 * Digests of source code, by which caches, checkpoints and queue workers recognise a model or
 * world, and the engine (Strategos without its catalogue). A digest covers file contents and the
 * import graph, but no paths, times or line endings, so it is equal in all checkouts of the same
 * sources.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { dirname, extname, join, relative, resolve, sep } from "node:path";
import { splitReference } from "../../base/export-reference.ts";
import { sourceOutlineOf } from "../../base/host/outline.ts";
import {
  builtFile,
  filesBelow,
  modelFiles,
  packageRoot,
  readManifest,
  withSlashes,
} from "../../base/host/paths.ts";
import { orNull } from "../../base/values.ts";
import { textAt } from "../files/text.ts";
import { isModule, isPath } from "../loaders/load-model.ts";
import { bareCodeOf } from "./bare-code.ts";
import { mentionedSpecifiers } from "./mentioned-paths.ts";
import { loadedAs, packageJsonOf, resolverOf } from "./resolve-imports.ts";

export interface SourceFile {
  readonly text: string;
  /** For each import specifier in the text, the files that it may resolve to. */
  readonly imports: ReadonlyMap<string, readonly string[]>;
}

export interface ModuleSources {
  readonly digest: string;
  /** The path of the entry module, and also its real path if Node may follow a link to load it. */
  readonly roots: readonly string[];
  /**
   * The entry module and its transitive imports, by path. The files of Strategos itself are left
   * out, except for its built-in models.
   */
  readonly files: ReadonlyMap<string, SourceFile>;
}

/**
 * Reads a module and all that it imports, transitively. Inputs that the code does not name, such as
 * environment variables and imports of computed names, are not covered. Each call reads the files
 * again: to be sure that a digest describes the loaded code, compare calls before and after
 * loading.
 * @param name the path of a module, or the name of a catalogue model.
 */
export const readSources = (name: string): ModuleSources => {
  const path = isPath(name) ? resolve(splitReference(name).file) : catalogueFile(name);
  const roots = loadedAs(path);
  const plain = readTransitively(roots, null);

  // Like the module loader, use the path aliases of tsconfig.json only if an import needs them.
  const byAlias = resolverOf(path, dirname(path));
  const needsAliases = [...plain]
    .flatMap(([file, { imports }]) =>
      file !== path && file.includes("node_modules") ? [] : [...imports],
    )
    .some(([name, found]) => found.length === 0 && name[0] !== "." && byAlias(name).length > 0);

  const files = needsAliases ? readTransitively(roots, dirname(path)) : plain;
  return { digest: digestOfAll(partsOf(files)), roots, files };
};

/**
 * The digest of sources that checkpoints store. It survives a rebuild of Strategos unless the model
 * changes, because it ignores the names, comments, layout and source maps of our bundled files.
 */
export const lastingDigestOf = ({ files }: ModuleSources): string => {
  const projectFiles = new Map([...files].filter(([file]) => !isBuilt(file)));
  const chunks = [...files].flatMap(([file, { text }]) => (isBuilt(file) ? bareCodeOf(text) : []));
  return digestOfAll([
    ...partsOf(projectFiles),
    ...chunks.filter((code) => code !== "").toSorted(),
  ]);
};

const isBuilt = (file: string): boolean => {
  const dist = builtFile("");
  return dist !== null && file.startsWith(dist + sep);
};

/**
 * Returns the texts to hash for a set of files. An import of a file in the set is recorded by that
 * file's index, so that the digest does not depend on paths.
 */
const partsOf = (files: ModuleSources["files"]): readonly string[] => {
  const numbers = new Map([...files.keys()].map((file, number) => [file, number]));
  return [...files].flatMap(([file, { text, imports }]) => {
    const targets = [...imports.values()].map((found) =>
      found.map((target) => numbers.get(target) ?? nameInPackage(target)),
    );
    return [extname(file), text, sourceMapOf(file), JSON.stringify(targets)];
  });
};

let catalogue: Readonly<Record<string, string>> | undefined;

const catalogueFile = (name: string): string =>
  (catalogue ??= modelFiles())[`strategos/models/${name}`] ?? resolve(name);

const readTransitively = (
  roots: readonly string[],
  project: string | null,
): ReadonlyMap<string, SourceFile> => {
  const files = new Map<string, SourceFile>();
  const reached = new Set(roots);
  for (const file of reached) {
    const text = contentOf(file);
    const isCode = isModule(file) || extname(file) === "";
    const imports: SourceFile["imports"] = isCode ? resolveImports(file, text, project) : new Map();
    files.set(file, { text, imports });
    for (const target of [...imports.values()].flat())
      if (!readEngine().files.has(target)) reached.add(target);
  }
  return files;
};

/**
 * Maps each import specifier and relative path in a module's text to the files that it may name.
 * Regular expressions find most of them, and a parser then adds the rest, such as `./bob's.ts`.
 * Keep that order: it affects the digests of sources that users have stored. Installed packages are
 * not parsed, since that could take seconds.
 */
const resolveImports = (
  file: string,
  text: string,
  project: string | null,
): SourceFile["imports"] => {
  const resolver = resolverOf(file, project);
  const imports = new Map(mentionedSpecifiers(text).map((name) => [name, resolver(name)]));

  const outline = isBuilt(file) || file.includes("node_modules") ? null : sourceOutlineOf(text);
  if (outline === null) return imports;

  for (const specifier of [...outline.specifiers, ...outline.relativePaths]) {
    const targets = imports.get(specifier) ?? resolver(specifier);
    if (targets.length > 0) imports.set(specifier, targets);
  }
  return imports;
};

let engine: { readonly digest: string; readonly files: ReadonlySet<string> } | undefined;

/**
 * Returns the files and the digest of the engine: this package without its catalogue of models,
 * plus the versions of its libraries. The result is memoised, and differs between `dist` and the
 * sources.
 */
export const readEngine = () => (engine ??= scanEngine());

const scanEngine = () => {
  const built = builtFile("");
  const modules = ["checks", "impl", "models/language", ...(built === null ? [] : ["chunks"])]
    .flatMap((folder) => modulesIn(join(built ?? packageRoot, folder)))
    .map((file) => ({
      file,
      name: nameInPackage(file),
      text: contentOf(file),
      map: sourceMapOf(file),
    }))
    .filter(({ file, text, map }) => !OF_CATALOGUE.test(map || linkedMapOf(file, text)))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));

  const parts = modules.flatMap(({ name, text, map }) => [
    name,
    text.replaceAll(LIBRARY_PATH, "// "),
    map,
  ]);
  return {
    digest: digestOfAll([...parts, ...libraryVersions(built !== null)]),
    files: new Set(modules.map(({ file }) => file)),
  };
};

const modulesIn = (folder: string): readonly string[] =>
  filesBelow(folder)
    .filter((name) => /(?<!\.d)\.[jt]s$/.test(name))
    .map((name) => join(folder, name));

/** Matches the source map of a bundled file that contains only models of the catalogue. */
const OF_CATALOGUE = /"sources":\[(?:"[./]*models\/(?!language\/)[^"]*",?)+\]/;
/** Matches the installation path in a bundler's comment, which differs between machines. */
const LIBRARY_PATH = /^\/\/ \S*node_modules\//gm;

/**
 * Lists the dependencies of Strategos with their installed versions. For a bundled build,
 * development dependencies are left out, since their code is part of the bundle.
 */
const libraryVersions = (isBundled: boolean): readonly string[] => {
  const manifest = join(packageRoot, "package.json");
  const { dependencies, devDependencies } = readManifest();
  return Object.keys({ ...dependencies, ...(!isBundled && devDependencies) }).map((name) => {
    const text = textAt(packageJsonOf(name, manifest) ?? "");
    return `${name} ${text === null ? "absent" : JSON.parse(text).version}`;
  });
};

const nameInPackage = (file: string): string => withSlashes(relative(packageRoot, file));

/**
 * Reads the source map beside a compiled file; "" if there is none. Source digests include the map,
 * since it determines the line numbers in reports.
 */
const sourceMapOf = (file: string): string =>
  /\.[cm]?js$/.test(file) && existsSync(`${file}.map`) ? contentOf(`${file}.map`) : "";

/**
 * Reads the source map that a file's `sourceMappingURL` names; "" if there is none. Unlike looking
 * for `FILE.map`, this finds the map even if the file was renamed.
 */
const linkedMapOf = (file: string, text: string): string => {
  const [, name] = /^\/\/# sourceMappingURL=(.+)/m.exec(text) ?? [];
  return name === undefined ? "" : contentOf(join(dirname(file), name));
};

/** A file's text with Unix line endings, or a data file's bytes in hex; empty if unreadable. */
const contentOf = (file: string): string => {
  const isText = isModule(file) || /^(?:\.json|\.map|)$/.test(extname(file));
  const content = orNull(() => readFileSync(file).toString(isText ? "utf8" : "hex")) ?? "";
  return content.replaceAll("\r\n", "\n");
};

const digestOfAll = (parts: readonly string[]): string => {
  const hash = createHash("sha256");
  for (const part of parts) hash.update(`${part.length}:`).update(part);
  return hash.digest("hex");
};

/**
 * Finds the models below a folder without running any code, since importing a project's server or
 * migration could do harm. A text search selects the modules that depend on the modelling language,
 * and their syntax decides. What may be a model but is not recognised as one is reported.
 */
import { existsSync, readdirSync, realpathSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { cached } from "../../base/collections.ts";
import { readLeniently } from "../../base/host/encoding.ts";
import { ancestorsOf, isFile, isFolder, withSlashes } from "../../base/host/paths.ts";
import { type BabelNode, parseModule } from "../../base/host/syntax.ts";
import { orNull } from "../../base/values.ts";
import {
  importedPaths,
  importMatcher,
  moduleIdOf,
  type ModuleText,
  withDependents,
} from "../modules/dependents.ts";
import { importCandidates } from "../modules/watch-files.ts";
import { isModule } from "./load-model.ts";
import { buildsModel, exportsModel, mayVaryModel, namedModelsIn } from "./model-syntax.ts";

/** All paths are relative to the current folder. */
export interface FoundModels {
  readonly files: readonly string[];
  /** The modules that may hold a model, but not clearly as their default export. */
  readonly doubtful: readonly string[];
  /** The folders of build output, and whatever could not be read. */
  readonly unsearched: readonly string[];
}

const IS_IGNORED = /^\.|^node_modules$|\.d\.[cm]?ts$/;
const IS_BUILD_OUTPUT = /^(?:dist|build|out|coverage)$/;
const IS_TEST = /^(?:await )?(?:describe|suite|it|test)(?:\.\w+)*\(|["'](?:vitest|node:test)["']/m;
const IS_LANGUAGE = /^strategos\/model(?:$|s\/)|\/language\/protocol\.ts$/;
const HAS_DEFAULT_EXPORT = /export\s+default|\bdefault\s*[,}=]|\bexports?\s*=/;
const MAY_BUILD_MODEL = /\bscenarios\b|\bmodel\(/;
const MAY_VARY_MODEL = /\b(?:rules|properties)\b/;

export const findModels = (folder: string): FoundModels => {
  const { modules, unsearched } = readFolder(resolve(folder));
  const all = withImportedModules(modules);
  const related = withDependents(all.filter(usesLanguage), all);
  const { answerFor, mayHoldModel, hasUnusedModel, importsOf } = analyse(related);

  const candidates = modules.filter((module) => related.includes(module));
  const models = candidates.filter((module) => answerFor(module) === "yes");
  // The loop also visits the modules that it adds to the set.
  const parts = new Set(models);
  for (const module of parts) for (const imported of importsOf(module)) parts.add(imported);
  const doubtful = candidates.filter(
    (module) =>
      answerFor(module) === "maybe" ||
      (parts.has(module)
        ? !models.includes(module) && hasUnusedModel(module, [...parts])
        : !IS_TEST.test(module.text) && mayHoldModel(module)),
  );

  return {
    files: models.map(({ file }) => relative("", file)),
    doubtful: doubtful.map(({ file }) => relative("", file)),
    unsearched: unsearched.map((path) => relative("", path)),
  };
};

/** A workspace's own package may re-export the language, so the keys of a model count too. */
const usesLanguage = ({ text }: ModuleText): boolean =>
  importedPaths(text).some((path) => IS_LANGUAGE.test(path)) ||
  [/\bscenarios\b/, /\bpopulation\b/, /\binitial\b/, /\brules\b/].every((key) => key.test(text));

/** Returns the questions about a module that need its syntax tree, or those of its imports. */
const analyse = (modules: readonly ModuleText[]) => {
  const treeOf = cached(({ text }: ModuleText) => parseModule(text));
  const ids = modules.map(({ file }) => moduleIdOf(file));
  const modulesNamed = (specifier: string, { file }: ModuleText) => {
    const names = importMatcher(specifier, file);
    return modules.filter((_, index) => names(ids[index]!));
  };

  // A module with a syntax error counts, so that loading it reports the error.
  const hasModelCode = (module: ModuleText): boolean =>
    MAY_BUILD_MODEL.test(module.text) && (treeOf(module)?.nodes.some(buildsModel) ?? true);

  const mayHoldModel = (module: ModuleText): boolean =>
    hasModelCode(module) ||
    (MAY_VARY_MODEL.test(module.text) && treeOf(module)?.nodes.some(mayVaryModel) === true);

  /** Whether a module exports a model by a name that no other of the `users` mentions. */
  const hasUnusedModel = (module: ModuleText, users: readonly ModuleText[]): boolean => {
    const tree = hasModelCode(module) ? treeOf(module) : null;
    const isUsed = (name: string): boolean =>
      users.some(
        (user) => user !== module && treeOf(user)?.nodes.some((node) => node.name === name),
      );
    return tree !== null && !namedModelsIn(tree).every(isUsed);
  };

  /** @param importers the modules whose imports have led here, so that a cycle is not followed. */
  const answerFor = (module: ModuleText, importers: readonly ModuleText[] = []) => {
    if (!HAS_DEFAULT_EXPORT.test(module.text)) return "no";
    const tree = treeOf(module);
    if (tree === null) return hasModelCode(module) ? "yes" : "maybe";
    return exportsModel(tree, (specifier) => suppliesModel(specifier, [module, ...importers]));
  };

  const suppliesModel = (specifier: string, importers: readonly ModuleText[]): boolean =>
    specifier.startsWith("strategos/models/") ||
    modulesNamed(specifier, importers[0]!).some((module) => {
      if (importers.includes(module)) return false;
      const reexportsModel = ({ type, source }: BabelNode): boolean =>
        type.startsWith("Export") && source && suppliesModel(source.value, [module, ...importers]);
      return (
        hasModelCode(module) ||
        answerFor(module, importers) === "yes" ||
        treeOf(module)?.program.body.some(reexportsModel)
      );
    });

  const importsOf = (module: ModuleText) =>
    importedPaths(module.text).flatMap((specifier) => modulesNamed(specifier, module));
  return { answerFor, mayHoldModel, hasUnusedModel, importsOf };
};

const readModule = (path: string): ModuleText => ({
  file: withSlashes(path),
  text: readLeniently(path),
});

/** Reads the modules below a folder, sorted by path. What several links lead to is read once. */
const readFolder = (root: string) => {
  const modules: ModuleText[] = [];
  const unsearched: string[] = [];
  const visited = new Set(ancestorsOf(realpathSync(root)));
  const links: string[] = [];

  const visitEntries = (folder: string): void => {
    const isProject = folder === resolve("") || existsSync(join(folder, "package.json"));
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (IS_IGNORED.test(entry.name) || (entry.isFile() && !isModule(path))) continue;
      if (isProject && IS_BUILD_OUTPUT.test(entry.name)) unsearched.push(path);
      else if (entry.isSymbolicLink()) links.push(path);
      else visit(path);
    }
  };

  const visit = (path: string): void => {
    try {
      const real = realpathSync.native(path);
      if (visited.has(real)) return;
      visited.add(real);
      if (isFolder(path)) visitEntries(path);
      else if (isModule(path) && isFile(path)) modules.push(readModule(path));
    } catch {
      unsearched.push(path);
    }
  };

  visited.delete(realpathSync(root));
  visit(root);
  // Links come last, so that a module is named by its own path if that is below the folder.
  for (const link of links) visit(link);
  return { modules: modules.toSorted((a, b) => (a.file < b.file ? -1 : 1)), unsearched };
};

/** Adds what the modules import by relative paths, since a model may vary one from another folder. */
const withImportedModules = (modules: readonly ModuleText[]): readonly ModuleText[] => {
  const all = [...modules];
  const known = new Set(all.map(({ file }) => moduleIdOf(file)));
  for (const { file, text } of all)
    for (const specifier of importedPaths(text)) {
      const id = moduleIdOf(file, "..", specifier);
      if (!specifier.startsWith(".") || known.has(id)) continue;
      known.add(id);
      const paths = importCandidates(resolve(dirname(file), specifier)).filter(isModule);
      all.push(...paths.filter(isFile).flatMap((path) => orNull(() => readModule(path)) ?? []));
    }
  return all;
};

/**
 * Finds the models below a folder without running any code, since importing a project's server or
 * migration could do harm. A text search selects the modules that depend on the modelling language,
 * and their syntax decides. What may be a model but is not recognised as one is reported.
 */
import { relative, resolve } from "node:path";
import { exportReference } from "../../base/export-reference.ts";
import { orNull } from "../../base/values.ts";
import { readModulesBelow, withImportedModules } from "../modules/folder-modules.ts";
import { classifyModules, seemsToDefineModel } from "./classify-modules.ts";

/** All paths are relative to the current folder. */
export interface FoundModels {
  readonly files: readonly string[];
  /** The modules that may hold a model, but do not clearly export one, and as `FILE#NAME` the models that are not exported. */
  readonly doubtful: readonly string[];
  /** The hidden paths that seem to hold a model which does not ask to be ignored. */
  readonly hidden: readonly string[];
  /** The folders of build output, the modules that ask to be ignored, and whatever was not read. */
  readonly unsearched: readonly string[];
}

const IS_IGNORED = /^\ufeff?[\t ]*\/\/ *strategos-ignore\b/m;

/** A hidden folder may be a huge cache, so only this many of its folders and modules are read. */
const MAX_HIDDEN_PATHS = 100;

/** @param maxPaths how many folders and modules to search at most, beginning at the top. */
export const findModels = (folder: string, maxPaths = Infinity): FoundModels => {
  const { modules, hidden, unsearched } = readModulesBelow(resolve(folder), maxPaths);
  // A model may be a variant of one in another folder.
  const { models, doubtful, unexportedIn } = classifyModules(modules, withImportedModules(modules));

  const ignored = [...models, ...doubtful].filter(({ text }) => IS_IGNORED.test(text));
  const pathsOf = (some: typeof models) =>
    some.filter((module) => !ignored.includes(module)).map(({ file }) => relative("", file));

  const hiding = hidden.flatMap((path) => {
    const found = modelsHiddenIn(path);
    const isIgnored = found.every(({ text }) => IS_IGNORED.test(text));
    return found.length === 0 ? [] : [{ path, isIgnored }];
  });

  return {
    files: pathsOf(models),
    doubtful: [
      ...pathsOf(doubtful),
      ...models.flatMap((module) =>
        pathsOf([module]).flatMap((path) =>
          unexportedIn(module).map((name) => exportReference(path, name)),
        ),
      ),
    ],
    hidden: hiding.filter(({ isIgnored }) => !isIgnored).map(({ path }) => relative("", path)),
    unsearched: [
      ...unsearched,
      ...ignored.map(({ file }) => file),
      ...hiding.filter(({ isIgnored }) => isIgnored).map(({ path }) => path),
    ].map((path) => relative("", path)),
  };
};

const modelsHiddenIn = (path: string) =>
  orNull(() => readModulesBelow(path, MAX_HIDDEN_PATHS))?.modules.filter(seemsToDefineModel) ?? [];

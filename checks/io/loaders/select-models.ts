/** Turns the arguments of `check`, which are models, files and folders, into the models to check. */
import { relative, resolve } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { folderWith } from "../../base/host/paths.ts";
import { commandLine, listed, nonEmptyTexts } from "../../base/text.ts";
import type { FoundModels } from "./find-models.ts";
import { isFolderOperand } from "./load-model.ts";

export interface ModelSelection extends Omit<FoundModels, "files"> {
  /** The names of catalogue models, and the paths of modules. */
  readonly names: readonly string[];
}

/**
 * Replaces each folder by the models below it. No module is loaded.
 * @throws UsageError if a folder has no model.
 */
export const selectModels = async (operands: readonly string[]): Promise<ModelSelection> => {
  const parts: FoundModels[] = [];
  for (const operand of operands) {
    const found = (await isFolderOperand(operand))
      ? (await import("./find-models.ts")).findModels(operand)
      : { files: [operand], doubtful: [], hidden: [], unsearched: [] };
    if (found.files.length === 0) throw new UsageError(noModelText(operand, found));
    parts.push(found);
  }

  const isUnnamed = (path: string): boolean =>
    operands.every((operand) => resolve(operand) !== resolve(path));
  return {
    names: parts.flatMap(({ files }) => files),
    doubtful: parts.flatMap(({ doubtful }) => doubtful).filter(isUnnamed),
    hidden: parts.flatMap(({ hidden }) => hidden).filter(isUnnamed),
    unsearched: parts.flatMap(({ unsearched }) => unsearched).filter(isUnnamed),
  };
};

/** The path to the project's root, such as `..`; empty at the root, and outside of any project. */
export const pathToProjectRoot = (): string =>
  relative("", folderWith("package.json", resolve("")) ?? "");

const noModelText = (folder: string, found: FoundModels): string => {
  const { doubtful } = found;
  const unsearched = [...found.unsearched, ...found.hidden];
  const root = pathToProjectRoot();
  return nonEmptyTexts([
    `no file in ${folder === "." ? "this folder" : folder} or below has \`export default model({ ... })\``,
    doubtful.length > 0 && `${listed(doubtful)} may hold a model: export it so, or name the file`,
    unsearched.length > 0 && `not searched: ${listed(unsearched)}`,
    root === ""
      ? `${commandLine("init")} writes a model`
      : `${commandLine("check", root)} searches the whole project`,
  ]).join("; ");
};

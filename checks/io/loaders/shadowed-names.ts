/** Refuses the name of a catalogue model if the project has a model of the same name. */
import { relative, resolve, sep } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { folderWith, packageRoot } from "../../base/host/paths.ts";
import { catalogueNames } from "./catalogue.ts";

/** The search begins at the project's root, and ends after this many folders and modules. */
const MAX_PATHS = 2_000;

/** @throws UsageError if an argument could mean the catalogue's model or the project's. */
export const refuseShadowedNames = async (operands: readonly unknown[]): Promise<void> => {
  const words = operands.filter(
    (operand) => typeof operand === "string" && /^[\w-]+$/.test(operand),
  );
  const root = folderWith("package.json", resolve(""));
  if (words.length === 0 || root === undefined || root === packageRoot) return;
  const names = (await catalogueNames()).filter((name) => words.includes(name));
  if (names.length === 0) return;

  const { readModulesBelow } = await import("../modules/folder-modules.ts");
  const { modules } = readModulesBelow(root, MAX_PATHS);
  for (const name of names) {
    const declaration = new RegExp(`\\bmodel\\(\\{\\s*name:\\s*["'\`]${name}["'\`]`);
    const own = modules.find(({ text }) => declaration.test(text));
    if (own === undefined) continue;
    const path = relative("", own.file).replaceAll(sep, "/");
    throw new UsageError(
      `${name} names both a model of the catalogue and that of ${path}: ` +
        "give the path for yours, or rename yours to use the catalogue's",
    );
  }
};

/**
 * Improves the error for imports of modules that this package does not have, by naming those it
 * has.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { unknownName } from "../../base/names.ts";
import { moduleFile, packageRoot } from "../../base/host/places.ts";
import { writtenEntries } from "./catalogue.ts";

/** @param message error of the loader, in which the package's name is replaced by its file. */
export const namingModules = (message: string): string => {
  const named = message.replace(moduleFile("checks/index"), "strategos");
  const [, asked] = /^Cannot find module '(strategos\/[^']*)'/.exec(named) ?? [];
  return asked === undefined ? message : unknownName("module", asked, modulesHere());
};

const modulesHere = (): readonly string[] => {
  const { name, exports } = JSON.parse(readFileSync(join(packageRoot, "package.json"), "utf8"));
  const models = (writtenEntries() ?? []).map((model) => `${name}/models/${model.name}`);
  const others = Object.keys(exports).filter((path) => !/json|schemas|\*/.test(path));
  return [...others.map((path) => path.replace(".", name)), ...models];
};

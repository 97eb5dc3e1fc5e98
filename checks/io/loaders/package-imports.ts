/** Prepares the source of a model of the catalogue to be copied, by `init` or into the editor. */
import { basename, dirname, join, relative, sep } from "node:path";
import { catalogueFileOf, fileNamed, packageRoot } from "../../base/host/paths.ts";
import { cached } from "../../base/collections.ts";

const MODELS = join(packageRoot, "models");
const RELATIVE_IMPORT = /(?<=\bfrom ")\.\.?\/[^"]+\.ts(?=")/g;

const specifierOfFile = cached((file: string): string => {
  const path = relative(MODELS, file).replaceAll(sep, "/").replace(/\.ts$/, "");
  if (path === "language/protocol") return "strategos/model";
  const hasShortName = fileNamed(basename(file), MODELS) === file;
  return `strategos/models/${hasShortName ? basename(path) : path}`;
});

/** Makes a model of the catalogue import the package by name, so that it loads from any folder. */
export const withPackageImports = (name: string, source: string): string => {
  const folder = dirname(catalogueFileOf(name));
  return source.replaceAll(RELATIVE_IMPORT, (path) => specifierOfFile(join(folder, path)));
};

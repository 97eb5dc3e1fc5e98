import { relative, sep } from "node:path";

/**
 * The import specifier of a module for a file in `folder`. TypeScript modules get the extension of
 * their compiled file, which compilers accept under any settings.
 */
export const specifierOf = (folder: string, module: string): string => {
  const compiled = module.replace(/\.([cm]?)tsx?$/, ".$1js");
  const path = relative(folder, compiled).split(sep).join("/");
  return path.startsWith("../") ? path : `./${path}`;
};

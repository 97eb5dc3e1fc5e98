/** Finds the command-line argument that selects a given model. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Model } from "../../../models/language/protocol.ts";
import { locateRules } from "./locate.ts";
import { fileNamed, packageRoot } from "./paths.ts";

/**
 * The model's name if it is in the built-in catalogue, otherwise its file; null if unknown. Locates
 * `population`, because the rules may be in a file shared with other models; or a refinement
 * mapping, which is often added to an imported model.
 */
export const fileOf = ({ name, population, properties }: Model): string | null => {
  const refinement = Object.values(properties).find((one) => one.kind === "refines");
  const [place = null] = locateRules([refinement?.mapping ?? population]);
  if (place === null) return null;
  const file = place.replace(/:\d+$/, "");
  const found = [process.cwd(), packageRoot]
    .map((folder) => resolve(folder, file))
    .find((path) => existsSync(path));
  return found === fileNamed(`${name}.ts`, join(packageRoot, "models")) ? name : file;
};

/** Serialises JSON documents with a `$schema`, so that editors validate them. */
import { existsSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { packageRoot } from "../../base/host/paths.ts";
import { jsonText } from "../../reports/render/terminal.ts";

/** @param folder the output file's folder, against which the `$schema` path is relative. */
export const published = (schema: string, document: object, folder: string): string =>
  jsonText({ $schema: schemaFrom(folder, `${schema}.schema.json`), ...document }, 2);

/**
 * The value of `$schema`: a relative path that starts with a dot, since editors do not resolve
 * package names. Falls back to the package name if no installation is found above the file.
 */
const schemaFrom = (folder: string, name: string): string => {
  const home = findInstallation(resolve(folder));
  if (home === null) return `strategos/schemas/${name}`;
  const path = relative(folder, join(home, "docs/schemas", name))
    .split(sep)
    .join("/");
  return path.startsWith(".") ? path : `./${path}`;
};

/** Finds the nearest installation or clone of Strategos at or above a folder; null if none. */
const findInstallation = (folder: string): string | null => {
  const installed = join(folder, "node_modules/strategos");
  if (existsSync(installed)) return installed;
  if (folder === packageRoot) return folder;
  return dirname(folder) === folder ? null : findInstallation(dirname(folder));
};

/** Serialises JSON documents with a `$schema`, so that editors validate them. */
import { existsSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { packageRoot } from "../../base/host/places.ts";
import { jsonText } from "../../reports/text/terminal.ts";

/** @param folder of the file; a relative path to the schema starts there. */
export const published = (schema: string, document: object, folder: string): string =>
  jsonText({ $schema: schemaFrom(folder, `${schema}.schema.json`), ...document }, 2);

/**
 * The reference to a schema. Editors resolve relative paths if they begin with a dot, but not
 * package names. If the package is not installed around the file, the package name is used all the
 * same.
 */
const schemaFrom = (folder: string, name: string): string => {
  const home = packageAround(resolve(folder));
  if (home === null) return `strategos/schemas/${name}`;
  const path = relative(folder, join(home, "docs/schemas", name))
    .split(sep)
    .join("/");
  return path.startsWith(".") ? path : `./${path}`;
};

/**
 * The nearest installation of this package, or the clone that contains the folder; null if neither.
 */
const packageAround = (folder: string): string | null => {
  const installed = join(folder, "node_modules/strategos");
  if (existsSync(installed)) return installed;
  if (folder === packageRoot) return folder;
  return dirname(folder) === folder ? null : packageAround(dirname(folder));
};

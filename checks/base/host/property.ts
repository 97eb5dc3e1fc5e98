/** Finds the line of a model on which a property stands. */
import { readFileSync } from "node:fs";
import { join, sep } from "node:path";
import type { Model } from "../../../models/language/protocol.ts";
import { locateRules } from "./locate.ts";
import { fileShownAs, packageRoot } from "./places.ts";

/**
 * The place of a property, as `models/commit/two-phase-commit.ts:88`; null if it is unknown. It is
 * that of the predicate, or of the name in the model where the predicate is part of the language,
 * as in what `linearizable` returns.
 */
export const locateProperty = ({ properties, population }: Model, name: string): string | null => {
  // The function is located, not called.
  // oxlint-disable-next-line unbound-method
  const [predicate = null, model = null] = locateRules([properties[name]?.holds ?? {}, population]);
  if (predicate === null || model === null || !isOfLanguage(predicate)) return predicate;
  const path = pathOf(model);
  const line = lineOfEntry(textAt(path), name);
  return line === null ? predicate : `${path}:${line}`;
};

const pathOf = (place: string): string => place.replace(/:\d+$/, "");

const LANGUAGE = join(packageRoot, "models", "language") + sep;

const isOfLanguage = (place: string): boolean =>
  fileShownAs(pathOf(place))?.startsWith(LANGUAGE) === true;

const textAt = (path: string): string => {
  try {
    return readFileSync(fileShownAs(path) ?? path, "utf8");
  } catch {
    // The file may be gone by now, or have been compiled elsewhere.
    return "";
  }
};

/**
 * The line on which `name: ` stands in a table of properties; null if there is none, or if another
 * model of the file has the same name.
 */
export const lineOfEntry = (text: string, name: string): number | null => {
  const table = text.search(/\bproperties\s*[:=]/);
  if (table < 0) return null;
  const key = name.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&");
  const entries = text
    .slice(table)
    .matchAll(new RegExp(`(?:^|[{,])[ \\t]*(["']?)${key}\\1\\s*:`, "gm"));
  const [entry, ...others] = entries;
  if (entry === undefined || others.length > 0) return null;
  return text.slice(0, table + entry.index).split("\n").length;
};

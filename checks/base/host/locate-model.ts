/** Finds where a model is declared: its file, and the lines of its properties. */
import { existsSync, readFileSync } from "node:fs";
import { basename, join, relative, resolve, sep } from "node:path";
import type { Model } from "../../../models/language/protocol.ts";
import { locateRules } from "./locate.ts";
import { catalogueFileOf, fileShownAs, packageRoot } from "./paths.ts";
import { sourceShownAs } from "./sources.ts";

/**
 * The source location of a property's predicate, as `file:line`; null if unknown. For a built-in
 * predicate such as `linearizable`, returns the line of the property's name in the model.
 */
export const locateProperty = ({ properties, population }: Model, name: string): string | null => {
  const property = properties[name];
  // The method is only located, never called, so it need not be bound.
  // oxlint-disable-next-line unbound-method
  const written = property?.kind === "refines" ? property.mapping : property?.holds;
  const [temporalPredicate] =
    property?.kind === "temporal" ? Object.values(property.predicates) : [];
  const [predicate = null, model = null] = locateRules([
    temporalPredicate ?? written ?? {},
    population,
  ]);
  if (predicate === null || model === null || !isBuiltIn(predicate)) return predicate;

  const path = fileOfPlace(model);
  const line = lineOfEntry(sourceShownAs(path) ?? "", name);
  return line === null ? predicate : `${path}:${line}`;
};

const fileOfPlace = (place: string): string => place.replace(/:\d+$/, "");

const MODELS = join(packageRoot, "models");
const LANGUAGE = join(MODELS, "language") + sep;

const isBuiltIn = (place: string): boolean =>
  fileShownAs(fileOfPlace(place))?.startsWith(LANGUAGE) === true;

/**
 * The line of the key `name:` after `properties` in a model's source; null if the key is missing or
 * occurs more than once. It searches the text, since loading a parser would delay the report.
 */
export const lineOfEntry = (text: string, name: string): number | null => {
  const table = text.search(/\bproperties\s*[:=]/);
  if (table < 0) return null;

  const key = RegExp.escape(name);
  const entries = text
    .slice(table)
    .matchAll(new RegExp(`(?:^|[{,])[ \\t]*(["']?)${key}\\1\\s*:`, "gm"));
  const [entry, ...others] = entries;
  if (entry === undefined || others.length > 0) return null;
  return text.slice(0, table + entry.index).split("\n").length;
};

/** The absolute path of the module from which a model was loaded, if a command has loaded it. */
export const loadedFrom = new WeakMap<Model, string>();

/**
 * Records that `copy` comes from the same file as `model`, and returns `copy`. Error messages need
 * that file to suggest a command, such as `strategos list FILE`.
 */
export const inheritFile = (copy: Model, model: Model): Model => {
  const file = loadedFrom.get(model);
  if (file !== undefined) loadedFrom.set(copy, file);
  return copy;
};

/**
 * The command-line argument for a model: its name if it is in the catalogue, otherwise its file;
 * null if unknown. Unless a command has loaded the model, this is a guess, which can mistake a
 * variant such as `{ ...base, rules }` for its base.
 */
export const fileOf = (model: Model): string | null => {
  const catalogueFile = catalogueFileOf(model.name);
  const loaded = loadedFrom.get(model);
  if (loaded !== undefined) return loaded === catalogueFile ? model.name : relative("", loaded);

  const file = probableFileOf(model);
  if (file === null) return null;

  const found = [process.cwd(), packageRoot]
    .map((folder) => resolve(folder, file))
    .find((path) => existsSync(path));
  if (!found?.startsWith(MODELS + sep)) return file;
  if (found === catalogueFile) return model.name;

  // The model is a variant such as `{ ...raftReads, name: "consul" }`, and `found` is the file of
  // its base. The name is a valid argument only if the catalogue's `consul.ts` imports that file.
  const source = existsSync(catalogueFile) ? readFileSync(catalogueFile, "utf8") : "";
  return source.includes(`/${basename(found)}"`) ? model.name : null;
};

/**
 * The file in which a model's `population` function is defined, since rules may be shared between
 * models. If the model has a refinement mapping, the mapping's file is used instead, since such a
 * model often imports everything else.
 */
const probableFileOf = ({ population, properties }: Model): string | null => {
  const refinement = Object.values(properties).find((property) => property.kind === "refines");
  const [place = null] = locateRules([refinement?.mapping ?? population]);
  return place === null ? null : fileOfPlace(place);
};

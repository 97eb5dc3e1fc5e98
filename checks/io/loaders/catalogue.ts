/**
 * Loads and describes the catalogue of models. Loading all their schemas is slow, so the build
 * stores the output of `list --json`: listing then loads no model, and loading one model loads no
 * other.
 */
import { existsSync, readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import type { Model } from "../../../models/language/protocol.ts";
import { splitReference } from "../../base/export-reference.ts";
import { builtFile, catalogueFileOf, moduleFile } from "../../base/host/paths.ts";
import type { ModelEntry } from "../../reports/catalogue/list-text.ts";
import { UNLIMITED } from "../../reports/render/json-text.ts";
import { readText } from "../files/text.ts";

export const loadCatalogue = async (): Promise<readonly Model[]> =>
  (await import("../../../models/index.ts")).catalogue;

/** The output of `list --json` stored by the build; null when running from sources. */
export const prebuiltEntries = (): readonly ModelEntry[] | null => {
  const file = builtFile("catalogue.json");
  if (file === null || !existsSync(file)) return null;
  const revive = (_: string, part: unknown): unknown => (part === UNLIMITED ? Infinity : part);
  return JSON.parse(readFileSync(file, "utf8"), revive).models;
};

export const catalogueNames = async (): Promise<readonly string[]> =>
  (prebuiltEntries() ?? (await loadCatalogue())).map(({ name }) => name);

/** The model of the catalogue with this name, or null. */
export const modelNamed = async (name: string): Promise<Model | null> => {
  const written = prebuiltEntries();
  if (written === null) return (await loadCatalogue()).find((model) => model.name === name) ?? null;
  if (!written.some((entry) => entry.name === name)) return null;
  return (await import(pathToFileURL(moduleFile(`models/${name}`)).href)).default;
};

export const allEntries = async (): Promise<readonly ModelEntry[]> =>
  prebuiltEntries() ??
  Promise.all(
    (await import("../../../models/index.ts")).groups.flatMap(({ title, purpose, models }) =>
      models.map(async (model) => ({ ...(await describe(model)), group: title, purpose })),
    ),
  );

export const describe = async (model: Model, module: string | null = null): Promise<ModelEntry> =>
  (await import("./model-entry.ts")).entryOf(model, modelSourceText(model.name, module));

/** The source text of a user's module, or else of the catalogue's model of that name. */
export const modelSourceText = (name: string, module: string | null): string =>
  readText(module === null ? catalogueFileOf(name) : splitReference(module).file);

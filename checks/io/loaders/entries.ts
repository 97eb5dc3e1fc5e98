/** Describes the models of the catalogue, or one that was loaded. */
import { join } from "node:path";
import { fileNamed, packageRoot } from "../../base/host/paths.ts";
import type { ModelEntry } from "../../reports/catalogue/list-text.ts";
import { readText } from "../files/text-file.ts";
import { loadGroups, writtenEntries } from "./catalogue.ts";
import type { Loaded } from "./load-model.ts";

export const allEntries = async (): Promise<readonly ModelEntry[]> =>
  writtenEntries() ??
  Promise.all(
    (await loadGroups()).flatMap(({ title, purpose, models }) =>
      models.map(async (model) => ({
        ...(await describe({ model, module: null })),
        group: title,
        purpose,
      })),
    ),
  );

export const describe = async ({ model, module }: Loaded): Promise<ModelEntry> =>
  (await import("./model-entry.ts")).entryOf(model, sourceOf(model.name, module));

/** The source text of a user's module, or else of the catalogue's model of that name. */
export const sourceOf = (name: string, module: string | null): string =>
  readText(module ?? fileNamed(`${name}.ts`, join(packageRoot, "models")));

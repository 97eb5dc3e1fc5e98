/**
 * `strategos list`: prints the catalogue, the models that match a word, or the scenarios,
 * properties and bugs of one model.
 */
import { join } from "node:path";
import { commandLine } from "../../base/command-line.ts";
import { listText, modelText, type ModelEntry } from "../../reports/terminal/list-text.ts";
import { jsonText } from "../../reports/text/terminal.ts";
import { catalogueNames, loadGroups, writtenEntries } from "../input/catalogue.ts";
import type { ExitStatus } from "../exit-status.ts";
import { fileOf, isPath, type Loaded, loadModel } from "../input/load-model.ts";
import { readText } from "../input/text-file.ts";
import { fileNamed, packageRoot } from "../../base/host/paths.ts";

export const runList = async (
  word: string | undefined,
  { json }: { readonly json?: true },
): Promise<ExitStatus> => {
  const { models, text } = await listingOf(word);
  process.stdout.write(json ? jsonText({ version: 1, models }) : text(models));
  return 0;
};

interface Listing {
  readonly models: readonly ModelEntry[];
  readonly text: (models: readonly ModelEntry[]) => string;
}

const listingOf = async (word: string | undefined): Promise<Listing> => {
  if (word === undefined) return { models: await allEntries(), text: listText };
  const matches = await entriesMatching(word);
  if (matches.length > 0) return { models: matches, text: matchesText };
  return { models: [await described(await loadModel(word))], text: ([one]) => modelText(one!) };
};

const matchesText = (models: readonly ModelEntry[]): string =>
  `${listText(models)}\n${commandLine("list", "NAME")} shows the scenarios and bugs of a model\n`;

/** Empty for the name of a model, and for what is or may be meant as the user's own file. */
const entriesMatching = async (word: string): Promise<readonly ModelEntry[]> => {
  if (isPath(word) || fileOf(word) !== null) return [];
  const names = await catalogueNames();
  if (names.includes(word)) return [];
  const { mentions, modelsMeant } = await import("../input/topics.ts");
  const meant = modelsMeant(word, names);
  return (await allEntries()).filter(
    ({ name, source, summary = "", group = "" }) =>
      meant.includes(name) || [source, summary, group].some((text) => mentions(text, word)),
  );
};

const allEntries = async (): Promise<readonly ModelEntry[]> =>
  writtenEntries() ??
  Promise.all(
    (await loadGroups()).flatMap(({ title, purpose, models }) =>
      models.map(async (model) => ({
        ...(await described({ model, module: null })),
        group: title,
        purpose,
      })),
    ),
  );

const described = async ({ model, module }: Loaded): Promise<ModelEntry> => {
  const { entryOf } = await import("../input/model-entry.ts");
  const file = module ?? fileNamed(`${model.name}.ts`, join(packageRoot, "models"));
  return entryOf(model, readText(file));
};

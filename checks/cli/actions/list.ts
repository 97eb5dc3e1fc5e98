/**
 * `strategos list`: prints the catalogue, the models that match a word, or the scenarios,
 * properties and bugs of one model.
 */
import { commandLine } from "../../base/text.ts";
import { allEntries, catalogueNames, describe } from "../../io/loaders/catalogue.ts";
import { withModuleExtension, isPath, loadModel } from "../../io/loaders/load-model.ts";
import { catalogueText, type ModelEntry, modelText } from "../../reports/catalogue/list-text.ts";
import type { ListFlags } from "../commands/catalogue.ts";
import { execute, type ExitStatus } from "../execute.ts";

export const runList = async (word: string | undefined, flags: ListFlags): Promise<ExitStatus> => {
  const { models, text } = await listingOf(word);
  return execute(flags, null, () => ({
    document: { version: 1, models },
    text: () => text(models),
  }));
};

interface Listing {
  readonly models: readonly ModelEntry[];
  readonly text: (models: readonly ModelEntry[]) => string;
}

const listingOf = async (word: string | undefined): Promise<Listing> => {
  if (word === undefined) return { models: await allEntries(), text: catalogueText };
  const matches = await entriesMatching(word);
  if (matches.length > 0) return { models: matches, text: matchesText };
  return { models: [await describe(await loadModel(word))], text: ([one]) => modelText(one!) };
};

const matchesText = (models: readonly ModelEntry[]): string =>
  `${catalogueText(models)}\n${commandLine("list", "NAME")} shows the scenarios and bugs of a model\n`;

/** Empty for the name of a model, and for what is or may be meant as the user's own file. */
const entriesMatching = async (word: string): Promise<readonly ModelEntry[]> => {
  if (isPath(word) || withModuleExtension(word) !== null) return [];
  const names = await catalogueNames();
  if (names.includes(word)) return [];
  const { mentions, modelsMeant } = await import("../../io/loaders/topics.ts");
  const meant = modelsMeant(word, names);
  return (await allEntries()).filter(
    ({ name, source, summary = "", group = "" }) =>
      meant.includes(name) || [source, summary, group].some((text) => mentions(text, word)),
  );
};

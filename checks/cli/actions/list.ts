/**
 * `strategos list`: prints the catalogue, the models that match a word, or the scenarios,
 * properties and bugs of one model.
 */
import { commandLine } from "../../base/text.ts";
import { allEntries, catalogueNames, describe } from "../../io/loaders/catalogue.ts";
import { withModuleExtension, isPath, loadModel } from "../../io/loaders/load-model.ts";
import { catalogueText, type ModelEntry, modelText } from "../../reports/catalogue/list-text.ts";
import type { Flags } from "../commands/all.ts";
import { type CommandOutcome, execute, type ExitStatus } from "../execute.ts";

export const runList = (word: string | undefined, flags: Flags<"list">): Promise<ExitStatus> =>
  execute(flags, null, async () => {
    if (word === undefined) return listing(await allEntries(), catalogueText);

    const matches = await entriesMatching(word);
    if (matches.length > 0) return listing(matches, matchesText);

    const { model, module } = await loadModel(word);
    const entry = await describe(model, module);
    const isCopyable =
      module === null &&
      (await allEntries()).some((candidate) => candidate.name === word && isRecipe(candidate));
    return listing([entry], () => modelText(entry) + (isCopyable ? `\n${copyHint(word)}` : ""));
  });

const listing = (models: readonly ModelEntry[], textOf: typeof matchesText): CommandOutcome => ({
  document: { version: 1, models },
  text: () => textOf(models),
});

const matchesText = (models: readonly ModelEntry[]): string =>
  `${catalogueText(models)}\n${commandLine("list", "NAME")} shows the scenarios and bugs of a model\n` +
  (models.some(isRecipe) ? copyHint("NAME") : "");

const isRecipe = ({ group }: ModelEntry): boolean => group === "Recipes";

const copyHint = (name: string): string =>
  `${commandLine("init", "--recipe", name)} copies the recipe into your project\n`;

/**
 * Searches the catalogue for models that match a keyword. Returns nothing if the word is a model's
 * exact name or may be a user's file, since `list` then describes that one model.
 */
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

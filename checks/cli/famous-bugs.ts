/** Leads from `check` to the gallery, whose bugs users take for models and models for bugs. */
import { gallery, type FamousBug } from "../../models/gallery.ts";
import { commandLine } from "../base/command-line.ts";
import { choiceWords } from "../reports/text/command-lines.ts";

const checkOf = ({ model, shown }: FamousBug): string =>
  commandLine("check", model, ...choiceWords("bug" in shown ? shown : { scenario: shown.fails }));

/** Says what to type for a name of the gallery that is no model; null for any other name. */
export const insteadOfFamousBug = (name: string): string | null => {
  const famous = gallery.find((bug) => bug.name === name);
  if (famous === undefined) return null;
  const commands = `${commandLine("gallery", name)} shows it, and ${checkOf(famous)} finds it`;
  return `"${name}" is a bug of the gallery, not a model: ${commands}`;
};

/** One line for each famous bug of a model of the catalogue, for a check that has not met it. */
export const famousBugsOf = (model: string): readonly string[] =>
  gallery
    .filter((famous) => famous.model === model)
    .map((famous) => `its famous bug ${famous.name} is not in this check: ${checkOf(famous)}`);

/**
 * Hints that point users of `check` to the `gallery` command (published protocol bugs), since they
 * confuse bug names with model names.
 */
import { gallery, type FamousBug } from "../../../models/gallery.ts";
import { commandLine } from "../../base/text.ts";
import { choiceWords } from "../../reports/render/command-lines.ts";

const checkOf = ({ model, shown }: FamousBug): string =>
  commandLine("check", model, ...choiceWords("bug" in shown ? shown : { scenario: shown.fails }));

/**
 * The error message for passing the name of a published bug (see `gallery`) as a model name; null
 * for any other name.
 */
export const famousBugAsModelText = (name: string): string | null => {
  const famous = gallery.find((bug) => bug.name === name);
  if (famous === undefined) return null;
  const commands = `${commandLine("gallery", name)} shows it, and ${checkOf(famous)} finds it`;
  return `"${name}" is a bug of the gallery, not a model: ${commands}`;
};

/**
 * Returns one hint per published bug that `gallery` lists for this model, with the command that
 * reproduces it.
 */
export const famousBugsOf = (model: string): readonly string[] =>
  gallery
    .filter((famous) => famous.model === model)
    .map((famous) => `its famous bug ${famous.name} is not enabled; try: ${checkOf(famous)}`);

/** Joins the results of `linearize` or `transactions` for any number of files into one report. */
import { counted, nonEmptyTexts } from "../../base/text.ts";
import { type Conclusion, worstConclusion } from "../../results/conclusion.ts";
import { type Ending, withEnding } from "../render/ending.ts";
import { firstFew } from "../render/terminal.ts";

interface FileResult {
  readonly conclusion: Conclusion;
  readonly body: () => string;
  readonly ending: Ending;
}

const MAX_NAMED_FILES = 3;

/**
 * Returns the renderers of a command's outcome. Of several files, each has its own result in the
 * body, and the ending sums them up.
 */
export const reportOfFiles = (results: readonly FileResult[], unreadable: readonly string[]) => {
  if (results.length === 1 && unreadable.length === 0)
    return { text: results[0]!.body, ending: () => results[0]!.ending };

  const textOf = ({ body, conclusion, ending }: FileResult): string =>
    withEnding(body(), conclusion, { ...ending, next: undefined });
  return { text: () => results.map(textOf).join("\n"), ending: () => totalOf(results, unreadable) };
};

const totalOf = (results: readonly FileResult[], unreadable: readonly string[]): Ending => {
  const having = (...conclusions: readonly Conclusion[]) =>
    results.filter(({ conclusion }) => conclusions.includes(conclusion));
  const failed = having("failed");
  const undecided = having("vacuous", "incomplete");
  const [worst] = having(worstConclusion(results.map(({ conclusion }) => conclusion)));
  const references = (row: "assumed" | "warnings"): readonly string[] => {
    const files = results.flatMap(({ ending }) => (ending[row]?.length ? [ending.subject] : []));
    return files.length === 0 ? [] : [`see above for ${namesOf(files)}`];
  };

  return {
    subject: counted(results.length + unreadable.length, "history"),
    result: nonEmptyTexts([
      `${having("passed").length} passed`,
      failed.length > 0 && `${failed.length} failed`,
      undecided.length > 0 && `${undecided.length} undecided`,
      unreadable.length > 0 && `${unreadable.length} could not be read`,
    ]).join(", "),
    details: firstFew(
      [...failed, ...undecided].map(({ ending }) => `${ending.subject}: ${ending.result}`),
      MAX_NAMED_FILES,
    ),
    assumed: references("assumed"),
    warnings: references("warnings"),
    next:
      unreadable.length > 0
        ? { text: `resolve the errors above for ${namesOf(unreadable)}` }
        : worst?.ending.next,
  };
};

const namesOf = (files: readonly string[]): string => firstFew(files, MAX_NAMED_FILES).join(", ");

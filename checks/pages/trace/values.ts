/** Prints the values of a trace. */
import { printShort } from "../../model/schema/truncate.ts";
import { isExcerptStep } from "../../results/narrowing.ts";
import type { Counterexample, Json } from "../../results/trace.ts";

const MAX_LOGGED = 600;

/**
 * Prints a value that occurs in a trace. In a trace from validated logs the text is truncated,
 * since no schema bounds the size of its states.
 */
export const printTraceValue = ({ steps }: Counterexample, value: Json): string =>
  printShort(value, steps.some(isExcerptStep) ? MAX_LOGGED : Infinity);

/** Leaves out the printed records of a sentence that have more than `maxLength` characters. */
export const withoutLongRecords = (sentence: string, maxLength: number): string =>
  replaceRecords(sentence, (record) => (record.length > maxLength ? "" : record));

/** Replaces each outermost printed record of a sentence, such as `{term: 2}`. */
export const replaceRecords = (sentence: string, replace: (record: string) => string): string => {
  let text = "";
  let record = "";
  let depth = 0;
  for (const character of sentence) {
    if (character === "{") depth++;
    if (depth === 0) text += character;
    else record += character;
    if (character !== "}" || depth === 0) continue;

    depth--;
    if (depth > 0) continue;

    const replacement = replace(record);
    text = replacement === "" ? text.trimEnd() : text + replacement;
    record = "";
  }

  return text + record;
};

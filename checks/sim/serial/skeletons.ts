/**
 * Finds what stays the same within volatile texts. The *skeleton* of `ann paid at 12:03 (x7Kq)` is
 * `ann paid at * (*)`: it keeps the punctuation, and the words that recur in repeats of a serial run.
 */
import type { ColumnValues } from "./cells.ts";
import { withoutTimes } from "./texts.ts";

/** Matches a word. The symbols of Base64 and password hashes count, so a hash is a single word. */
const WORDS = /[\p{L}\d_+/=.$%~-]+/gu;
const HEX_IDS = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|\b[\da-f]{16,}\b/gi;

export type Skeleton = (value: string) => string;

const withoutGenerated = (value: string): string =>
  withoutTimes(value.replaceAll(HEX_IDS, "*").replaceAll(/\\[nrt]/g, " "));

const withoutNumbers = (word: string): string => word.replaceAll(/\d+(?:\.\d+)?/g, "0");

/**
 * Returns a function that maps each value of a column to its skeleton. Returns null if even the
 * skeletons differ between repeats of a serial run.
 */
export const learnSkeleton = (
  column: string,
  repeats: readonly (readonly ColumnValues[])[],
): Skeleton | null => {
  const valuesIn = (run: ColumnValues): readonly string[] =>
    [...(run.get(column) ?? [])].flatMap(([value, count]) => Array<string>(count).fill(value));

  // Words that differ only in numbers share an entry: if `4ms` varies, `9ms` is masked too.
  const stability = new Map<string, boolean>();
  for (const runs of repeats) {
    const words = runs.map(
      (run) => new Set(withoutGenerated(valuesIn(run).join(" ")).match(WORDS)),
    );
    for (const word of words.flatMap((ofRun) => [...ofRun])) {
      const kind = withoutNumbers(word);
      stability.set(kind, stability.get(kind) !== false && words.every((run) => run.has(word)));
    }
  }

  const skeleton: Skeleton = (value) =>
    withoutGenerated(value)
      .replaceAll(WORDS, (word) => (stability.get(withoutNumbers(word)) ? word : "*"))
      .replaceAll(/\*+/g, "*");
  const formOf = (run: ColumnValues): string => valuesIn(run).map(skeleton).toSorted().join("\n");
  return repeats.every((runs) => new Set(runs.map(formOf)).size === 1) ? skeleton : null;
};

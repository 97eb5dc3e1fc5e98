/**
 * Finds what stays the same within volatile texts. The *skeleton* of `ann paid at 12:03 (x7Kq)` is
 * `ann paid at * (*)`: it keeps the punctuation, and the words that recur in repeats of a serial run.
 */
import type { ColumnValues } from "./cells.ts";
import { withoutTimes } from "./texts.ts";

/** A word has all characters of Base64 and of password hashes, so that a random text is one word. */
const WORDS = /[\p{L}\d_+/=.$%~-]+/gu;
const HEX_IDS = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|\b[\da-f]{16,}\b/gi;

export type Skeleton = (value: string) => string;

const withoutGenerated = (value: string): string =>
  withoutTimes(value.replaceAll(HEX_IDS, "*").replaceAll(/\\[nrt]/g, " "));

const withoutNumbers = (word: string): string => word.replaceAll(/\d+(?:\.\d+)?/g, "0");

/** Returns null if even the skeletons of a column differ between repeats. */
export const learnSkeleton = (
  column: string,
  repeats: readonly (readonly ColumnValues[])[],
): Skeleton | null => {
  const valuesIn = (run: ColumnValues): readonly string[] =>
    [...(run.get(column) ?? [])].flatMap(([value, count]) => Array<string>(count).fill(value));

  // A word stands for all that differ from it in numbers: if `4ms` varies, `9ms` is masked too.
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

/** Orders that differ from commit to commit, but are the same on every machine. */
import { createHash } from "node:crypto";

/** A seed of at most nine digits, which the laws and the fuzzer accept. */
export const seedOf = (commit: string): number => Number.parseInt(commit.slice(0, 7), 16);

/** A new item does not change the order of the others. */
export const shuffled = <T>(
  items: readonly T[],
  seed: number,
  nameOf: (item: T) => string = String,
): readonly T[] =>
  items
    .map((item) => ({
      item,
      key: createHash("sha256")
        .update(`${seed} ${nameOf(item)}`)
        .digest(),
    }))
    .toSorted((a, b) => a.key.compare(b.key))
    .map(({ item }) => item);

/**
 * Moves the items whose file has changed to the front, in the order of `changed`.
 */
export const changedFirst = <T>(
  items: readonly T[],
  changed: readonly string[],
  fileOf: (item: T) => string = String,
): readonly T[] => [
  ...changed.flatMap((file) => items.filter((item) => fileOf(item) === file)),
  ...items.filter((item) => !changed.includes(fileOf(item))),
];

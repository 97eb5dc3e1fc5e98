/** A mutant: the engine with a one-line bug that some test must detect. */

/** The bug classes that the tests must detect. Each has at least one mutant. */
export const CLASSES = [
  "deduplication dropped",
  "wrong parent link",
  "equality check skipped",
  "sender skipped",
  "guard mishandled",
  "depth off by one",
  "quiescence counts faults",
  "witness not collected",
  "limit not enforced",
  "re-packing loses bits",
  "order not canonical",
  "lie not counted",
  "omitted message ignored",
  "distinct cases merged",
  "cost ignored",
  "outcome dropped",
  "cross-check dropped",
  "wrong fault semantics",
  "wrong liveness verdict",
  "unsound verdict",
] as const;
export type Class = (typeof CLASSES)[number];

export interface Mutant {
  /** A kebab-case description of the injected bug. */
  readonly name: string;
  readonly class: Class;
  readonly file: string;
  /** The text to replace, which must occur exactly once in the file. May include context lines. */
  readonly find: string;
  readonly replace: string;
  /** The test files that should kill the mutant, in their order. They must not need the build. */
  readonly tests: readonly string[];
}

/** Thrown if a mutant's `find` text no longer matches the engine's source exactly once. */
export class StaleMutant extends Error {
  override name = "StaleMutant";
}

/** Applies a mutant to a file's text. @throws StaleMutant */
export const applyMutant = ({ name, file, find, replace }: Mutant, text: string): string => {
  const [before, after, ...more] = text.split(find);
  if (after !== undefined && more.length === 0) return before + replace + after;
  const count = after === undefined ? "not at all" : `${more.length + 1} times`;
  throw new StaleMutant(`mutant ${name}: its text occurs ${count} in ${file}, instead of once`);
};

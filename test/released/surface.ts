/**
 * The public surface of a built checkout: all that a user's program can name. It is a set of facts,
 * each a word about a subject. In the snapshot, a line has a subject and its words:
 *
 *     command check: --all --bug --json
 *     model paxos, properties: agreement validity
 */
import { readFileSync, writeFileSync } from "node:fs";

export type Fact = readonly [subject: string, word: string];

const SNAPSHOT = new URL("surface.txt", import.meta.url);

export const factsAbout = (subject: string, words: Iterable<string>): readonly Fact[] =>
  Array.from(words, (word) => [subject, word]);

export const printFact = ([subject, word]: Fact): string => `${subject}: ${word}`;

/** The facts that `others` lacks. */
export const factsMissingFrom = (others: readonly Fact[], facts: readonly Fact[]) => {
  const known = new Set(others.map(printFact));
  return facts.filter((fact) => !known.has(printFact(fact)));
};

export const writeSnapshot = (facts: readonly Fact[]): void => {
  const wordsBySubject = new Map<string, Set<string>>();
  for (const [subject, word] of facts)
    wordsBySubject.set(subject, (wordsBySubject.get(subject) ?? new Set<string>()).add(word));

  const lines = Array.from(
    wordsBySubject,
    ([subject, words]) => `${subject}: ${[...words].toSorted().join(" ")}\n`,
  );
  writeFileSync(SNAPSHOT, lines.toSorted().join(""));
};

export const readSnapshot = (): readonly Fact[] =>
  [...readFileSync(SNAPSHOT, "utf8").matchAll(/^(.+?): (.+)$/gm)].flatMap(([, subject, words]) =>
    factsAbout(subject!, words!.split(" ")),
  );

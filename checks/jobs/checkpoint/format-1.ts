/** What it takes to trust checkpoints of format 1, which knew a model only by its sources' text. */
import { namedVariables, READ } from "../../io/modules/named-variables.ts";
import { partsOf, type Reads } from "../../io/modules/reads.ts";
import type { Sources } from "../../io/modules/source-digest.ts";
import { CATALOGUE } from "./format-1-catalogue.ts";

/** A model as format 1 describes it. */
export interface Format1 {
  /** The beginnings of the digests that its sources may have had. */
  readonly sources: readonly string[];
  /** The environment variables that its sources name. */
  readonly named: readonly string[];
}

export const format1Of = (sources: Sources, lasting: string): Format1 => ({
  // The digest of a catalogue model was that of one build. The table has its lasting digest.
  sources: [
    sources.digest,
    ...Object.entries(CATALOGUE).flatMap(([built, of]) => (lasting.startsWith(of) ? built : [])),
  ],
  named: namedVariables(sources),
});

/** The key of a read of which format 1 has kept no digest. */
export const firstUnsaved = (reads: Reads, named: readonly string[]): string | undefined =>
  Object.keys(reads).find((key) => {
    const [kind, name] = partsOf(key);
    return kind !== "variable" || !named.includes(name);
  });

/** Whether a model may have had such reads in states that a resumed search does not look at. */
export const mayHaveUnsaved = ({ files }: Sources): boolean =>
  [...files].some(([file, { text }]) => {
    const rest = file.includes("node_modules") ? text : text.replaceAll(READ, "\0");
    return /(?<!\0\s*=\s*process\.)\benv\b(?!(?:\??\.|\[.)\0)|["'](?:node:)?fs["'/]/.test(rest);
  });

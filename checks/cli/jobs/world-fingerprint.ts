import type { Searcher } from "../../sim/search/searcher.ts";

/**
 * Identifies the world that a process searches, by its calm run and the stamps of its source files.
 * A worker's differs if a file was saved meanwhile, or if the world depends on its process.
 */
export const fingerprintOf = (
  { calm, singles, subject, tally }: Searcher,
  sources: ReadonlyMap<string, string>,
): string =>
  JSON.stringify([calm.run.digest, singles, subject.menus, tally.found === null, [...sources]]);

import { sourcesOf } from "../io/modules/module-files.ts";
import type { Searcher } from "../sim/search/searcher.ts";

/**
 * Identifies the world that a process searches, by its calm run. A worker's differs if the world
 * depends on its process.
 */
export const fingerprintOf = ({ calm, singles, subject, tally }: Searcher): string =>
  JSON.stringify([calm.run.digest, singles, subject.menus, tally.found === null]);

/** Differs between two processes of one machine if a source file was saved meanwhile. */
export const stampsOf = (module: string): string => JSON.stringify([...sourcesOf(module)]);

/** Reads the public surface of a built checkout. */
import { catalogueFacts } from "./catalogue.ts";
import { commandFacts } from "./commands.ts";
import { documentFacts } from "./documents.ts";
import { exitStatusFacts } from "./exit-statuses.ts";
import { libraryFacts } from "./library.ts";
import type { Fact } from "./surface.ts";

/** @param recorded the facts of the snapshot, for values that a flag accepts but does not list. */
export const readSurface = async (
  root: string,
  recorded: readonly Fact[],
): Promise<readonly Fact[]> => [
  ...libraryFacts(root),
  ...catalogueFacts(root),
  ...(await commandFacts(root, recorded)),
  ...(await exitStatusFacts(root)),
  ...documentFacts(root),
];

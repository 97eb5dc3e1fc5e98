/** `strategos gallery`: lists famous bugs, or reproduces and explains them. */
import { gallery } from "../../../models/gallery.ts";
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { commandLine } from "../../base/text.ts";
import { discardingOnError } from "../../io/files/destination.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import { printError } from "../../io/process/print-error.ts";
import type { FamousBug } from "../../reports/gallery/changes.ts";
import {
  choiceOf,
  type FoundBug,
  foundBug,
  fixedModelOf,
} from "../../reports/gallery/found-bug.ts";
import { pageOfGallery } from "../../reports/gallery/gallery-page.ts";
import { famousBugText, galleryText } from "../../reports/gallery/gallery-text.ts";
import { jsonText } from "../../reports/render/terminal.ts";
import type { ExitStatus } from "../exit-status.ts";
import {
  assertForceHasOut,
  destinationOf,
  type OutFlags,
  writePage,
} from "../output/page-files.ts";
import { writtenText } from "../output/trace-folder.ts";
import { onInterrupt } from "../../io/process/interrupt.ts";
import { explore } from "../search-model.ts";

/** The flags of `gallery`, as parsed by `commander`. */
export interface GalleryFlags extends OutFlags {
  readonly json?: true;
}

export const runGallery = async (
  name: string | undefined,
  flags: GalleryFlags,
): Promise<ExitStatus> => {
  assertForceHasOut(flags);
  const bugs = name === undefined ? gallery : [famousBugNamed(name)];
  const destination = destinationOf("gallery", flags);
  // Merely listing the bugs needs no search.
  const isReproduced = name !== undefined || destination !== null;
  const found = isReproduced ? await discardingOnError(destination, () => findAll(bugs)) : [];
  if (found === null) {
    destination?.discard();
    printError("stopped before all bugs were reproduced");
    return 3;
  }
  const document = { version: 1, bugs: isReproduced ? found.map(withReproduction) : bugs };
  if (destination !== null) writePage(destination, document, pageOfGallery(found));
  const text = name === undefined ? galleryText(bugs) : found.map(famousBugText).join("");
  const written = destination === null ? "" : writtenText(destination);
  process.stdout.write(flags.json ? jsonText(document) : text + written);
  return 0;
};

const famousBugNamed = (name: string): FamousBug => {
  const famous = gallery.find((bug) => bug.name === name);
  if (famous !== undefined) return famous;
  const known = gallery.map((bug) => bug.name);
  const list = (): string => commandLine("gallery");
  throw new UsageError(unknownName("bug", name, known, { of: "the gallery", list }));
};

/** Reproduces each bug by checking its model; null if Ctrl-C stopped a search. */
const findAll = async (bugs: readonly FamousBug[]): Promise<readonly FoundBug[] | null> => {
  const { signal, stopListening } = onInterrupt();
  const all: FoundBug[] = [];
  try {
    for (const famous of bugs) {
      const { model } = await loadModel(famous.model);
      const { model: sound } = await loadModel(fixedModelOf(famous));
      const report = await explore(model, choiceOf(famous), signal, famous.name);
      const found = foundBug({ model, sound }, famous, report);
      if (found === null) return null;
      all.push(found);
    }
    return all;
  } finally {
    stopListening();
  }
};

const withReproduction = ({ famous, property, changes, counterexample }: FoundBug): FamousBug => ({
  ...famous,
  told: { property, changes, counterexample },
});

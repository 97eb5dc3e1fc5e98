/** `strategos gallery`: lists famous bugs, or reproduces and explains them. */
import { gallery } from "../../../models/gallery.ts";
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { commandLine } from "../../base/text.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import type { FamousBug } from "../../reports/documents/catalogue-documents.ts";
import {
  choiceOf,
  fixedModelOf,
  type FoundBug,
  foundBug,
} from "../../reports/gallery/found-bug.ts";
import {
  famousBugEnding,
  galleryEnding,
  stoppedGalleryEnding,
} from "../../reports/gallery/gallery-ending.ts";
import { pageOfGallery } from "../../reports/gallery/gallery-page.ts";
import { famousBugText, galleryText } from "../../reports/gallery/gallery-text.ts";
import type { Flags } from "../commands/all.ts";
import { execute, type ExitStatus, type CommandSession } from "../execute.ts";
import { checkWithProgress } from "../run-checks.ts";

export const runGallery = (
  name: string | undefined,
  flags: Flags<"gallery">,
): Promise<ExitStatus> => {
  const bugs = name === undefined ? gallery : [famousBugNamed(name)];
  return execute(flags, "gallery", async (session) => {
    // Merely listing the bugs needs no search.
    const shouldReproduce = name !== undefined || flags.out !== undefined;
    const found: FoundBug[] = [];
    for (const famousBug of shouldReproduce ? bugs : []) {
      const reproduced = await reproduce(session, famousBug);
      if (reproduced === null)
        return {
          conclusion: "incomplete",
          text: () => "",
          ending: () => stoppedGalleryEnding(famousBug),
          errors: session.isText ? [] : ["stopped before all bugs were reproduced"],
        };
      found.push(reproduced);
    }

    return {
      document: { version: 1, bugs: shouldReproduce ? found.map(withReproduction) : bugs },
      text: () => (name === undefined ? galleryText(bugs) : found.map(famousBugText).join("")),
      ending: () => (name === undefined ? galleryEnding(bugs) : famousBugEnding(found[0]!)),
      page: () => pageOfGallery(found),
    };
  });
};

const famousBugNamed = (name: string): FamousBug => {
  const famousBug = gallery.find((bug) => bug.name === name);
  if (famousBug !== undefined) return famousBug;

  const known = gallery.map((bug) => bug.name);
  const list = (): string => commandLine("gallery");
  throw new UsageError(unknownName("bug", name, known, { of: "the gallery", list }));
};

/** Reproduces a bug by checking its model; null if Ctrl-C or `--timeout` stopped the search. */
const reproduce = async (
  session: CommandSession,
  famousBug: FamousBug,
): Promise<FoundBug | null> => {
  const { model } = await loadModel(famousBug.model);
  const { model: sound } = await loadModel(fixedModelOf(famousBug));
  const report = await checkWithProgress(session, model, choiceOf(famousBug), famousBug.name);
  return foundBug({ model, sound }, famousBug, report);
};

const withReproduction = ({
  famous: famousBug,
  property,
  changes,
  counterexample,
}: FoundBug): FamousBug => ({
  ...famousBug,
  told: { property, changes, counterexample },
});

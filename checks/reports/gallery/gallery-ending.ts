/** Words the endings of `gallery`: of the list of published bugs, and of one reproduced bug. */
import { commandLine, counted } from "../../base/text.ts";
import type { FamousBug } from "../documents/catalogue-documents.ts";
import type { Ending } from "../render/ending.ts";
import type { FoundBug } from "./found-bug.ts";

export const galleryEnding = (bugs: readonly FamousBug[]): Ending => ({
  kind: "survey",
  subject: "gallery",
  result: `${counted(bugs.length, "published bug")}, each with a model that shows it`,
  next: { text: "see one, with its fix:", lines: [commandLine("gallery", bugs[0]!.name)] },
});

export const famousBugEnding = ({ famous, property, command }: FoundBug): Ending => ({
  kind: "survey",
  subject: famous.name,
  result: `the published bug is reproduced: it violates ${property}`,
  notCovered: ["the real system, of which this is a model", "the fix, which is only shown"],
  next: { text: "read the whole counterexample:", lines: [command] },
});

export const stoppedGalleryEnding = ({ name }: FamousBug): Ending => ({
  subject: name,
  result: "the search was stopped before it reproduced the bug",
  next: { text: "run it again, and give it more time" },
});

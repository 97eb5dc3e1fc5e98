/** Generates the gallery of famous bugs from the checker's counterexamples. */
import { fileURLToPath } from "node:url";
import { check } from "../checks/index.ts";
import { choiceOf, foundBug, fixedModelOf } from "../checks/reports/gallery/found-bug.ts";
import type { GalleryPage } from "../checks/reports/page/document.ts";
import { pageOfGallery } from "../checks/reports/page/gallery-page.ts";
import { gallery } from "../models/gallery.ts";
import { catalogue } from "../models/index.ts";
import type { Model } from "../models/language/protocol.ts";

export const GALLERY: string = fileURLToPath(new URL("../docs/gallery.html", import.meta.url));

const modelOf = (name: string): Model => catalogue.find((model) => model.name === name)!;

/** @param runCheck `check`, or a memoised version of it. */
export const galleryPage = async (runCheck: typeof check = check): Promise<GalleryPage> => {
  const found = [];
  for (const famous of gallery) {
    const [model, sound] = [modelOf(famous.model), modelOf(fixedModelOf(famous))];
    found.push(foundBug({ model, sound }, famous, await runCheck(model, choiceOf(famous)))!);
  }
  return pageOfGallery(found);
};

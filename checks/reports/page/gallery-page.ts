/** Builds the page of `gallery`: famous bugs, each with its counterexample. */
import { titlesOf } from "../gallery/changes.ts";
import type { FoundBug } from "../gallery/found-bug.ts";
import type { FamousBugView, GalleryPage } from "./document.ts";
import { excerptsIn } from "./trace-page.ts";
import { traceView } from "./trace-view.ts";

export const pageOfGallery = (found: readonly FoundBug[]): GalleryPage => {
  const bugs = found.map(viewOf);
  return {
    kind: "gallery",
    title: "Famous bugs",
    bounds: [],
    bugs,
    excerpts: excerptsIn(bugs.map(({ counterexample }) => counterexample)),
  };
};

const viewOf = ({
  famous,
  instance,
  property,
  changes,
  counterexample,
  command,
}: FoundBug): FamousBugView => {
  const { name, year, where, sentence, report, shown } = famous;
  return {
    name,
    year,
    where,
    sentence,
    report,
    because: "bug" in shown ? null : shown.because,
    changes: changes.map((change) => {
      const [faulty, fixed] = titlesOf(change, famous);
      return [
        { title: faulty, ...change.faulty },
        { title: fixed, ...change.mended },
      ];
    }),
    counterexample: traceView(counterexample, instance, {
      title: "counterexample",
      end: `violates ${property}`,
      isBad: true,
      commands: [command],
    }),
  };
};

/** Builds the page of `gallery`: famous bugs, each with its counterexample. */
import type { FamousBugView, GalleryPage } from "../render/page-document.ts";
import { excerptsIn } from "../trace/trace-page.ts";
import { traceView } from "../trace/trace-view.ts";
import { changedLines } from "./changed-lines.ts";
import { titlesOf } from "./changes.ts";
import type { FoundBug } from "./found-bug.ts";
import { kindsOf } from "./kinds.ts";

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

const viewOf = (found: FoundBug): FamousBugView => {
  const { famous, instance, property, changes, counterexample, command } = found;
  const { name, year, where, sentence, report, shown } = famous;
  return {
    name,
    year,
    where,
    sentence,
    report,
    kinds: kindsOf(found),
    because: "bug" in shown ? null : shown.because,
    changes: changes.map((change) => {
      const [faulty, fixed] = titlesOf(change, famous);
      const [removed, added] = changedLines(change.faulty.text, change.mended.text);
      return [
        { title: faulty, ...change.faulty, changed: removed },
        { title: fixed, ...change.mended, changed: added },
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

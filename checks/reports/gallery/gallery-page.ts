/** Builds the page of `gallery`: famous bugs, each with its counterexample. */
import { KINDS } from "../../model/kinds.ts";
import type { Step } from "../../results/trace.ts";
import { FAULT_KINDS } from "../../semantics/actions.ts";
import { excerptsIn, traceView, violationViewOptions } from "../trace/trace-view.ts";
import { changedLines } from "./changed-lines.ts";
import { changeTitles } from "./changes.ts";
import type { FoundBug } from "./found-bug.ts";
import type { BugKinds, FamousBugView, GalleryPage } from "./page-data.ts";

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
  const { famous, instance, property, changes, counterexample, faultyStep, command } = found;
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
      const [faulty, fixed] = changeTitles(change, famous);
      const [removed, added] = changedLines(change.faulty.text, change.mended.text);
      return [
        { title: faulty, ...change.faulty, changed: removed },
        { title: fixed, ...change.mended, changed: added },
      ];
    }),
    counterexample: traceView(counterexample, instance, {
      ...violationViewOptions(property, command),
      faultyStep,
    }),
  };
};

/** Classifies a published bug by its counterexample, for the filters of the gallery. */
const kindsOf = ({ famous, instance, property, counterexample }: FoundBug): BugKinds => {
  // Properties of final states, such as "no node is blocked", count as liveness here, since they
  // say what must happen in the end.
  const { scope } = KINDS[instance.model.properties[property]!.kind];
  return {
    property: [scope === "state" || scope === "step" ? "safety" : "liveness"],
    fault: [...new Set(counterexample.steps.flatMap(faultsIn))],
    origin: famous.origin === undefined ? [] : [famous.origin],
  };
};

const faultsIn = ({ action, unsent }: Step): readonly string[] => {
  if (unsent !== null) return ["crash"];
  return FAULT_KINDS.has(action) ? [action.replace("-", " ")] : [];
};

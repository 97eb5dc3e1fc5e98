/** Classifies a published bug by its counterexample, for the filters of the gallery. */
import { KINDS } from "../../model/kinds.ts";
import type { Step } from "../../results/trace.ts";
import { FAULTS } from "../../semantics/actions.ts";
import type { BugKinds } from "../render/page-document.ts";
import type { FoundBug } from "./found-bug.ts";

export const kindsOf = ({ famous, instance, property, counterexample }: FoundBug): BugKinds => {
  // A property of final states, such as that nobody is blocked, says what must happen in the end.
  const { scope } = KINDS[instance.model.properties[property]!.kind];
  return {
    property: [scope === "state" || scope === "step" ? "safety" : "liveness"],
    fault: [...new Set(counterexample.steps.flatMap(faultsIn))],
    origin: famous.origin === undefined ? [] : [famous.origin],
  };
};

const faultsIn = ({ action, unsent }: Step): readonly string[] => {
  if (unsent !== null) return ["crash"];
  return FAULTS.has(action) ? [action.replace("-", " ")] : [];
};

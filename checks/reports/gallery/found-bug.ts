/** A published bug from the gallery, with the counterexample that the checker found for it. */
import type { Model } from "../../../models/language/protocol.ts";
import { commandLine } from "../../base/text.ts";
import { type Instance, instanceOf } from "../../model/instance.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import type { FaultyStep } from "../../results/faulty-step-report.ts";
import type { CheckReport, Counterexample } from "../../results/report.ts";
import type { FamousBug, ModelChange } from "../documents/catalogue-documents.ts";
import { choiceWords } from "../render/command-lines.ts";
import { propertyComment } from "../trace/excerpts.ts";
import { changesOf } from "./changes.ts";

export interface FoundBug {
  readonly famous: FamousBug;
  readonly instance: Instance;
  readonly property: string;
  /** The source comment above the violated property; null if it has none. */
  readonly propertyDoc: string | null;
  readonly changes: readonly ModelChange[];
  readonly counterexample: Counterexample;
  readonly faultyStep: FaultyStep | undefined;
  /** The command line that repeats the check. */
  readonly command: string;
}

/** Returns the `check` options that reproduce a gallery bug. */
export const choiceOf = ({ shown }: FamousBug): Pick<CheckOptions, "bug" | "scenario"> =>
  "bug" in shown ? shown : { scenario: shown.fails };

/** Returns the name of the bug-free model to compare with, which is usually the same model. */
export const fixedModelOf = ({ model, shown }: FamousBug): string =>
  "bug" in shown ? model : (shown.of ?? model);

/**
 * Combines the description of a published bug with the report of the check that reproduces it.
 * @param sound the bug-free model, as named by `fixedModelOf`.
 * @returns null if the check stopped before it found the bug.
 */
export const foundBug = (
  { model, sound }: { readonly model: Model; readonly sound: Model },
  famous: FamousBug,
  report: Pick<CheckReport, "property" | "counterexample" | "faultyStep">,
): FoundBug | null => {
  const { property, counterexample, faultyStep } = report;
  if (property === null || counterexample === null) return null;
  const choice = choiceOf(famous);
  return {
    famous,
    instance: instanceOf(model, choice, counterexample),
    property,
    propertyDoc: propertyComment(model, counterexample.why?.source ?? "", property),
    changes: changesOf(model, famous.shown, sound),
    counterexample,
    faultyStep,
    command: commandLine("check", model.name, ...choiceWords(choice)),
  };
};

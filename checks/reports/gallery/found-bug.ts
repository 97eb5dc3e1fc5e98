/** A bug of the gallery, as the checker has found it in its model. */
import type { Model } from "../../../models/language/protocol.ts";
import { instanceOf, type Instance } from "../../model/instance.ts";
import type { CheckOptions, CheckReport, Counterexample } from "../../results/report.ts";
import { commandLine } from "../../base/command-line.ts";
import { choiceWords } from "../text/command-lines.ts";
import { propertyComment } from "../page/excerpts.ts";
import { type Change, changesOf, type FamousBug } from "./changes.ts";

export interface FoundBug {
  readonly famous: FamousBug;
  readonly instance: Instance;
  readonly property: string;
  /** The comment above the property in its model; null if it has none. */
  readonly claim: string | null;
  readonly changes: readonly Change[];
  readonly counterexample: Counterexample;
  /** The command line that repeats the check. */
  readonly command: string;
}

/** Returns what a check has to be asked so that it finds the bug. */
export const choiceOf = ({ shown }: FamousBug): Pick<CheckOptions, "bug" | "scenario"> =>
  "bug" in shown ? shown : { scenario: shown.fails };

/** Returns the name of the model that does not have the bug: mostly the one that can have it. */
export const soundModelOf = ({ model, shown }: FamousBug): string =>
  "bug" in shown ? model : (shown.of ?? model);

/**
 * @param sound the model that `soundModelOf` names.
 * @returns null if the check has ended before it found the bug.
 */
export const foundBug = (
  { model, sound }: { readonly model: Model; readonly sound: Model },
  famous: FamousBug,
  { property, counterexample }: Pick<CheckReport, "property" | "counterexample">,
): FoundBug | null => {
  if (property === null || counterexample === null) return null;
  const choice = choiceOf(famous);
  return {
    famous,
    instance: instanceOf(model, { ...choice, without: counterexample.without }),
    property,
    claim: propertyComment(counterexample.why?.source ?? "", property),
    changes: changesOf(model, famous.shown, sound),
    counterexample,
    command: commandLine("check", model.name, ...choiceWords(choice)),
  };
};

/** Warns of an entry in `stronglyFair` that has no effect, since no rule offers its outcome. */
import { LABEL_SEPARATOR } from "../../../models/language/one-of.ts";
import { misspelt } from "../../base/names.ts";
import type { Tables } from "../../engine/states/tables.ts";
import { fairOutcomesOf } from "../../model/fair-outcomes.ts";
import { type ModelWarning, modelWarning } from "../../results/warnings.ts";

/**
 * Call it after running the model, since labels are known only once their rules have run.
 * @param scope names the runs that were seen, such as `this search`.
 */
export const unofferedOutcomeWarningsOf = (
  tables: Tables,
  scope: string,
): readonly ModelWarning[] =>
  fairOutcomesOf(tables.instance.model, tables.instance.scenario).flatMap(({ tag, label }) => {
    const offered = offeredLabelsOf(tables, tag);
    const labels = [...new Set(offered.flatMap((joined) => joined.split(LABEL_SEPARATOR)))];
    if ([...offered, ...labels].includes(label)) return [];

    const meant = misspelt(label, labels);
    const hint = labels.length === 0 ? "it never chose" : `it offered ${labels.join(", ")}`;
    const warning = modelWarning(
      "unoffered-outcome",
      tag,
      label,
      scope,
      meant === null ? hint : `did you mean ${meant}?`,
    );
    // Unless the label looks misspelt, another size or a rarer run may offer the outcome.
    return meant === null ? { ...warning, isUncertain: true } : warning;
  });

/** Lists the labels that the rules for an event have returned so far, in alphabetical order. */
const offeredLabelsOf = ({ instance, steps }: Tables, tag: string): readonly string[] => {
  const labels = new Set<string>();
  for (let step = 0; step < steps.size; step++) {
    const label = steps.choice(step);
    if (label === undefined) continue;
    if (steps.handler(instance.nodes[steps.node(step)]!, steps.event(step)).tag === tag)
      labels.add(label);
  }
  return [...labels].toSorted();
};

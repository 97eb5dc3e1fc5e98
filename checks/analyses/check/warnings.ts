/** Collects a check's warnings about the model. */
import type { InvalidModel } from "../../base/errors.ts";
import { locateProperty } from "../../base/host/host.ts";
import { View } from "../../engine/evaluation/view.ts";
import { isSettledInitially } from "../../engine/liveness/formula.ts";
import { NO_CONTEXT } from "../../model/apply.ts";
import type { Instance } from "../../model/instance.ts";
import { declaredName } from "../../model/instance/for-each.ts";
import { KINDS } from "../../model/kinds.ts";
import { misspeltReadWarningsOf } from "../../model/misspelt-reads.ts";
import { modelWarningsOf, warn } from "../../model/warnings.ts";
import type { CheckReport } from "../../results/report.ts";
import {
  type ModelWarning,
  modelWarning,
  modelWarningText,
  warningFields,
} from "../../results/warnings.ts";
import { emptyRolesOfError, emptyRolesOfViolation } from "./empty-roles.ts";
import type { InstanceResult } from "./result.ts";
import type { LivenessOutcome } from "./search-evidence.ts";

type WarningFields = Pick<CheckReport, "misread" | "warnings" | "warned">;

/** Collects all warnings. Call it last, since running the model's functions can add warnings. */
export const collectWarnings = (instance: Instance, result: InstanceResult): WarningFields =>
  fieldsWith(instance, [
    ...standingWarningsOf(instance),
    ...emptyRolesOfViolation(instance, result),
    ...result.warnings,
  ]);

/** Collects the warnings that may explain an error of the model. */
export const warningsOfError = (instance: Instance, error: InvalidModel): WarningFields =>
  fieldsWith(instance, [...extraArgumentsOf(instance), ...emptyRolesOfError(instance, error)]);

/** Lists the warnings about the model's declarations, and those that its calls have recorded so far. */
export const standingWarningsOf = (instance: Instance): readonly ModelWarning[] => {
  warnOfHiddenFields(instance);
  return [...modelWarningsOf(instance.parameters), ...extraArgumentsOf(instance)];
};

const fieldsWith = ({ parameters }: Instance, others: readonly ModelWarning[]): WarningFields => {
  const misread = misspeltReadWarningsOf(parameters);
  return { misread: misread.map(modelWarningText), ...warningFields([...misread, ...others]) };
};

/** Warns about predicates that declare more arguments than they get, which are then undefined. */
const extraArgumentsOf = ({ model }: Instance): readonly ModelWarning[] =>
  Object.entries(model.properties).flatMap(([name, property]) => {
    const counts = [
      property.holds.length,
      ...("due" in property ? [property.due.length] : []),
      ...("predicates" in property ? Object.values(property.predicates) : []).map(
        ({ length }) => length,
      ),
    ];
    const given = KINDS[property.kind].scope === "step" ? 2 : 1;
    if (Math.max(...counts) <= given) return [];
    return [
      { ...modelWarning("extra-argument", name, NO_CONTEXT), place: locateProperty(model, name) },
    ];
  });

/** Warns about message fields named `from` or `round`, which the engine overwrites on delivery. */
const warnOfHiddenFields = ({ model, inRounds, parameters }: Instance): void => {
  const reserved = { from: "the sender", ...(inRounds && { round: "the current round" }) };
  for (const [role, { receives = {} }] of Object.entries(model.vocabulary.roles))
    for (const [tag, fields] of Object.entries(receives))
      for (const [name, meaning] of Object.entries(reserved))
        if (name in fields) {
          const warning = modelWarning("hidden-field", `${role}.${tag}`, meaning, name);
          warn(parameters, model.rules[role]![tag]!, warning);
        }
};

/** Warns about liveness properties whose goal is already true whenever they are triggered. */
export const warnOfTrivialGoals = (liveness: readonly LivenessOutcome[]): void => {
  for (const outcome of liveness) {
    const { property, search, result } = outcome;
    if (result?.status !== "holds" || !search.isComplete || search.continuesTrace) continue;
    const why = whyTrivial(outcome);
    if (why !== null)
      warnAtProperty(search.tables.instance, property.name, modelWarning(why, property.name));
  }
};

export const warnAtProperty = (
  { model, parameters }: Instance,
  name: string,
  warning: ModelWarning,
): void => warn(parameters, locateProperty(model, declaredName(model, name)), warning);

const whyTrivial = ({ property, search }: LivenessOutcome) => {
  const { name, definition } = property;
  const { found, tables } = search;
  if (definition.kind === "temporal")
    return isSettledInitially(search, property, definition) ? "settled-initially" : null;

  const isResponse = definition.kind === "leadsTo";
  if (!isResponse && definition.kind !== "eventually") return null;
  // "P leads to Q" is trivial if no state has P without Q. The partial-order reduction that
  // postpones local steps may not store such a state, so scanning the stored states could give a
  // false warning. No scan is needed: that search lets the property pass only if it has seen such a
  // state.
  if (isResponse && tables.deferred !== null) return null;

  const isPending = (...seen: readonly object[]): boolean =>
    !definition.holds(...seen) && (!isResponse || definition.due(...seen));
  const view = new View(tables, definition.observation, [
    { name: `property ${name}`, holds: isPending },
  ]);

  const rows = isResponse ? found.size : found.starts.length;
  for (let row = 0; row < rows; row++) if (found.holding(view, row) !== 0) return null;
  return isResponse ? "true-when-triggered" : "true-initially";
};

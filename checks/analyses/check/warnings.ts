/** Collects a check's warnings about the model, and adds those that need separate analysis. */
import { locateProperty } from "../../base/host/host.ts";
import { View } from "../../engine/evaluation/view.ts";
import type { Instance } from "../../model/instance.ts";
import { declaredName } from "../../model/instance/for-each.ts";
import { isInOrder } from "../../model/instance/network-kinds.ts";
import { misspeltReadsOf, modelWarningsOf, warn } from "../../model/warnings.ts";
import type { CheckReport } from "../../results/report.ts";
import { emptyRolesOfViolation } from "./empty-roles.ts";
import type { LivenessOutcome } from "./liveness.ts";

/** Collects all warnings. Call it last, since running the model's functions can add warnings. */
export const warningsOf = (
  instance: Instance,
  result: Partial<CheckReport>,
): Pick<CheckReport, "misread" | "warnings"> => {
  warnOfIgnoredObsolete(instance);
  warnOfHiddenFields(instance);
  const misread = [...misspeltReadsOf(instance.parameters)];
  const others = [
    ...modelWarningsOf(instance.parameters),
    ...emptyRolesOfViolation(instance, result),
  ];
  return { misread, warnings: [...misread, ...others] };
};

/**
 * Warns about an `obsolete` predicate with no effect: FIFO channels never drop obsolete messages.
 */
const warnOfIgnoredObsolete = ({ model, bug, nodes, parameters }: Instance): void => {
  const obsolete = { ...model.obsolete, ...bug?.obsolete };
  for (const { role, receives } of nodes) {
    const declared = obsolete[role] ?? {};
    const parts =
      typeof declared === "function"
        ? [{ name: role, predicate: declared, about: receives }]
        : receives.map((one) => ({ name: one.name, predicate: declared[one.tag], about: [one] }));
    for (const { name, predicate, about } of parts)
      if (
        predicate !== undefined &&
        about.length > 0 &&
        about.every(({ network }) => isInOrder(network))
      )
        warn(parameters, predicate, `obsolete.${name} has no effect: ${KEPT_BY_FIFO}`);
  }
};

const KEPT_BY_FIFO = "a fifo or queue network keeps obsolete messages";

/** Warns about message fields named `from` or `round`, which the engine overwrites on delivery. */
const warnOfHiddenFields = ({ model, inRounds, parameters }: Instance): void => {
  const reserved = { from: "the sender", ...(inRounds && { round: "the current round" }) };
  for (const [role, { receives = {} }] of Object.entries(model.vocabulary.roles))
    for (const [tag, fields] of Object.entries(receives))
      for (const [name, meaning] of Object.entries(reserved))
        if (name in fields) {
          const text = `${role}.${tag} reads ${meaning} instead of its field ${name}; rename it`;
          warn(parameters, model.rules[role]![tag]!, text);
        }
};

/** Warns about liveness properties whose goal is already true whenever they are triggered. */
export const warnOfTrivialGoals = (liveness: readonly LivenessOutcome[]): void => {
  for (const { property, search, result } of liveness) {
    const { name, definition } = property;
    const { found, tables, isComplete, continuesTrace } = search;
    const isResponse = definition.kind === "leadsTo";
    if (result?.status !== "holds" || !isComplete || continuesTrace) continue;
    if (!isResponse && definition.kind !== "eventually") continue;
    const isPending = (...seen: readonly object[]): boolean =>
      !definition.holds(...seen) && (!isResponse || definition.due(...seen));
    const view = new View(tables, definition.observation, [
      { name: `property ${name}`, holds: isPending },
    ]);
    const rows = isResponse ? found.size : found.starts.length;
    let row = 0;
    while (row < rows && found.holding(view, row) === 0) row++;
    if (row < rows) continue;
    const { model, parameters } = tables.instance;
    const why = isResponse ? TRUE_WHEN_TRIGGERED : TRUE_INITIALLY;
    const place = locateProperty(model, declaredName(model, name));
    warn(parameters, place, `property ${name} holds trivially: ${why}`);
  }
};

const TRUE_WHEN_TRIGGERED = "its goal is already true in every state that triggers it";
const TRUE_INITIALLY =
  "its goal is already true in every initial state; for a goal that must recur, use " +
  "infinitelyOften or leadsTo";

/** Collects the warnings of a check, and finds those that no function of the model gives away. */
import { View } from "../../engine/evaluation/view.ts";
import { misreadBeside } from "../../model/guarded.ts";
import type { Instance } from "../../model/instance.ts";
import { isInOrder } from "../../model/network-kinds.ts";
import { warn, warningsBeside } from "../../model/warnings.ts";
import type { CheckReport } from "../../results/report.ts";
import { locateProperty } from "../../base/host/property.ts";
import type { Promised } from "./liveness.ts";

/** Call it last: functions of the model cause warnings while they run. */
export const warningsOf = (instance: Instance): Pick<CheckReport, "misread" | "warnings"> => {
  warnOfIgnoredObsolete(instance);
  warnOfHiddenFields(instance);
  const misread = [...misreadBeside(instance.parameters)];
  return { misread, warnings: [...misread, ...warningsBeside(instance.parameters)] };
};

/** Warns of a claim of `obsolete` all of whose messages are in queues, which keep them. */
const warnOfIgnoredObsolete = ({ model, bug, nodes, parameters }: Instance): void => {
  const claims = { ...model.obsolete, ...bug?.obsolete };
  for (const { role, receives } of nodes) {
    const claimed = claims[role] ?? {};
    const parts =
      typeof claimed === "function"
        ? [{ name: role, claim: claimed, about: receives }]
        : receives.map((one) => ({ name: one.name, claim: claimed[one.tag], about: [one] }));
    for (const { name, claim, about } of parts)
      if (
        claim !== undefined &&
        about.length > 0 &&
        about.every(({ network }) => isInOrder(network))
      )
        warn(parameters, claim, `obsolete.${name} has no effect: ${KEPT}`);
  }
};

const KEPT = "a fifo or queue network keeps obsolete messages";

/** Warns of fields of messages that the engine overwrites before a rule can read them. */
const warnOfHiddenFields = ({ model, inRounds, parameters }: Instance): void => {
  const reserved = { from: "the sender", ...(inRounds && { round: "the current round" }) };
  for (const [role, { receives = {} }] of Object.entries(model.vocabulary.roles))
    for (const [tag, fields] of Object.entries(receives))
      for (const [name, meaning] of Object.entries(reserved))
        if (name in fields) {
          const text = `${role}.${tag} reads ${meaning} in place of its field ${name}; rename it`;
          warn(parameters, model.rules[role]![tag]!, text);
        }
};

/** Warns of liveness properties that hold because their goal is there whenever it is asked for. */
export const warnOfTrivialGoals = (promised: readonly Promised[]): void => {
  for (const { claim, search, answer } of promised) {
    const { name, property } = claim;
    const { found, tables, isComplete, goesOn } = search;
    const isResponse = property.kind === "leadsTo";
    if (answer?.status !== "holds" || !isComplete || goesOn) continue;
    if (!isResponse && property.kind !== "eventually") continue;
    const isPending = (...seen: readonly object[]): boolean =>
      !property.holds(...seen) && (!isResponse || property.due(...seen));
    const view = new View(tables, property.observation, [
      { name: `property ${name}`, holds: isPending },
    ]);
    const rows = isResponse ? found.size : found.starts.length;
    let row = 0;
    while (row < rows && found.holding(view, row) === 0) row++;
    if (row < rows) continue;
    const { model, parameters } = tables.instance;
    const why = isResponse ? WHENEVER_DUE : AT_START;
    warn(parameters, locateProperty(model, name), `property ${name} holds trivially: ${why}`);
  }
};

const WHENEVER_DUE = "its goal is already true in every state in which it is due";
const AT_START =
  "its goal is already true in every initial state; for a goal that has to come back, use " +
  "infinitelyOften or leadsTo";

/**
 * Finds the warnings and notes of a pass by composition, which executes no run. Properties are
 * examined on the states that `recursion.shows` declares, and rules on sample runs of single nodes.
 */
import { commanderStartsOf, MAX_LIEUTENANTS, rolesOf } from "../../engine/composition/recursion.ts";
import { instanceToSample, sampleCallsOf } from "../../engine/composition/sample-runs.ts";
import { type Tables, tablesOf } from "../../engine/states/tables.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import type { ModelWarning } from "../../results/warnings.ts";
import type { InstanceResult } from "./result.ts";
import type { CheckTask } from "./task.ts";
import { emptyRolesOf } from "./unexercised/activity.ts";
import { discardedValuesOf } from "./unexercised/discarded.ts";
import { sparedByFaults } from "./unexercised/faults.ts";
import { weakProperties } from "./unexercised/properties.ts";
import { sampledCalls } from "./unexercised/rule-calls.ts";
import { mayProbe, notesOnStepsOf, unlistedPropertiesOf } from "./unexercised/unexercised.ts";

export const collectCompositionNotes = (
  task: CheckTask,
): Pick<InstanceResult, "warnings" | "unexercised" | "unexamined"> => {
  const { instance, properties } = task;
  // Among many lieutenants, some are undecided in nearly every random state. A property that waits
  // for all decisions would then seem unable to fail.
  const canProbe = rolesOf(instance).lieutenants.length <= MAX_LIEUTENANTS;
  const unexercised = [
    ...sparedByFaults(instance, null),
    ...emptyRolesOf(instance),
    ...weakProperties(tablesOfShownStates(instance), properties, () => canProbe && mayProbe(task)),
    ...unlistedPropertiesOf(task),
  ];
  return {
    warnings: warningsOfSamples(instance),
    ...(unexercised.length > 0 && { unexercised }),
    unexamined: [...notesOnStepsOf(instance), ...(canProbe ? [] : ["always-true" as const])],
  };
};

/** Omits the traitors, since tables list every coalition, and there may be billions. */
const tablesWithoutTraitors = (instance: Instance): Tables =>
  tablesOf({ ...instance, traitors: 0, confinement: null }, false);

/** Returns tables that hold the states in which composition shows a loyal node to a property. */
const tablesOfShownStates = (instance: Instance): Tables => {
  const tables = tablesWithoutTraitors(instance);
  const roles = rolesOf(instance);
  const decided = commanderStartsOf(instance, roles).lieutenant;

  for (const [node, outcomes] of initialOutcomes(instance).entries())
    if (node !== roles.commander.index || roles.commanderIs !== "traitor")
      for (const { state } of outcomes) tables.steps.internState(node, state);
  for (const { index } of roles.lieutenants)
    for (const state of decided) tables.steps.internState(index, state);
  return tables;
};

const warningsOfSamples = (instance: Instance): readonly ModelWarning[] => {
  const sampled = instanceToSample(instance);
  if (sampled === null) return [];

  const tables = tablesWithoutTraitors(sampled);
  const calls = [...sampledCalls(tables), ...sampleCallsOf(sampled)];
  const { warnings } = discardedValuesOf(tables, calls);
  return warnings.map((warning) => ({ ...warning, seenIn: "sample" }));
};

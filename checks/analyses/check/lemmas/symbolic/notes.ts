/**
 * Finds the warnings and notes of a pass on symbolic graphs. The graphs show which rules never fire.
 * Likely mistakes are sought in random runs, as for a sampled scenario.
 */
import { isAborted } from "../../../../base/pacer.ts";
import { picked } from "../../../../base/values.ts";
import type { InterpretedModel } from "../../../../engine/lemmas/symbolic/symbolic-model.ts";
import { GUIDED_BUDGET } from "../../../simulate/plan.ts";
import { simulationCaveatsOf } from "../../../simulate/warnings.ts";
import type { CheckTask } from "../../task.ts";
import { emptyRolesOf, unfiredAmong } from "../../unexercised/activity.ts";
import { sparedByFaults } from "../../unexercised/faults.ts";
import { type KnownStates, orderDependentObservations } from "../../unexercised/set-order.ts";
import { mayProbe, notesOnStepsOf } from "../../unexercised/unexercised.ts";
import type { PassNotes } from "../pass-notes.ts";

/** The notes take as long as those of a simulation with this many runs. */
const SAMPLED_RUNS = 100;

interface SymbolicActivity {
  /** The names of the rules that the graphs of some coalition can fire. */
  readonly fired: ReadonlySet<string>;
  /** The names of the rules that the proof covers only for sorted sets. */
  readonly orderDependent: ReadonlySet<string>;
  readonly states: readonly KnownStates[];
}

export const notesOfSymbolicPass = (
  task: CheckTask,
  { shared: { instance }, nodes }: InterpretedModel,
  { fired, orderDependent, states }: SymbolicActivity,
): PassNotes => {
  const { options, deadline, signal, properties } = task;
  const sample = {
    steps: GUIDED_BUDGET.steps,
    runs: SAMPLED_RUNS,
    seed: 1,
    ...picked(options, "properties", "probeProperties"),
  };
  const { warnings, unexercised: ofSample = [] } = simulationCaveatsOf(
    instance,
    sample,
    true,
    () => deadline.isPast || isAborted(signal),
  );
  const rules = new Set(nodes.flatMap(({ graph }) => graph.steps.map(({ name }) => name)));
  const ofOrder = [...orderDependent]
    .filter((name) => options.probeProperties === true && fired.has(name))
    .map((name) => ({ kind: "set-order", name }) as const);
  const unexercised = [
    ...sparedByFaults(instance, null),
    ...emptyRolesOf(instance),
    ...unfiredAmong(instance, [...rules], fired),
    ...ofSample,
    ...ofOrder,
    ...orderDependentObservations(instance, states, properties, () => mayProbe(task)),
  ];
  return {
    warnings,
    ...(unexercised.length > 0 && { unexercised }),
    unexamined: notesOnStepsOf(instance),
  };
};

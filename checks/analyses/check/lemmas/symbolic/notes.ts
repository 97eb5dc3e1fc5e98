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
import { notesOnStepsOf } from "../../unexercised/unexercised.ts";
import type { PassNotes } from "../pass-notes.ts";

/** The notes take as long as those of a simulation with this many runs. */
const SAMPLED_RUNS = 100;

/** @param fired the names of the rules that the graphs of some coalition can fire. */
export const notesOfSymbolicPass = (
  { options, deadline, signal }: CheckTask,
  { shared: { instance }, nodes }: InterpretedModel,
  fired: ReadonlySet<string>,
): PassNotes => {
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
  const unexercised = [
    ...sparedByFaults(instance, null),
    ...emptyRolesOf(instance),
    ...unfiredAmong(instance, [...rules], fired),
    ...ofSample,
  ];
  return {
    warnings,
    ...(unexercised.length > 0 && { unexercised }),
    unexamined: notesOnStepsOf(instance),
  };
};

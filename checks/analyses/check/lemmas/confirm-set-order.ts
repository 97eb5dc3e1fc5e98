/**
 * Finds the rules and observations that depend on the order of a set, for a pass by lemmas. The
 * local graphs have ties that no run has, such as two values for one ballot. So a dependence is only
 * suspected there, and counts if it shows in any call of the random runs.
 */
import type { LocalRules } from "../../../engine/lemmas/graphs/local-rules.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import type { Unexercised } from "../../../results/report.ts";
import type { CheckTask } from "../task.ts";
import {
  callsOfBranches,
  callsSending,
  type RuleCall,
  sampledCalls,
} from "../unexercised/rule-calls.ts";
import {
  orderDependentObservations,
  orderDependentRules,
  statesInTables,
} from "../unexercised/set-order.ts";
import { mayProbe } from "../unexercised/unexercised.ts";

interface RandomRuns {
  /** The states and calls of the runs so far. */
  readonly tables: Tables;
  /** Takes as many further runs as the limits allow. */
  readonly takeRest: () => void;
  readonly hasTime: () => boolean;
}

/** Returns the notes of kind `set-order`. If the time ends first, every suspicion becomes a note. */
export const confirmSetOrder = (
  task: CheckTask,
  graphs: LocalRules,
  runs: RandomRuns,
): readonly Unexercised[] => {
  const { sample } = callsOfBranches(graphs.tables, graphs.branches.all);
  const suspects = findOrderDependence(task, graphs.tables, sample);
  if (suspects.length > 0) runs.takeRest();

  const realCalls = [
    ...sampledCalls(runs.tables),
    ...suspects.flatMap(({ name }) => [...callsSending(runs.tables, name, [])]),
  ];
  return runs.hasTime() ? findOrderDependence(task, runs.tables, realCalls) : suspects;
};

const findOrderDependence = (
  task: CheckTask,
  tables: Tables,
  calls: readonly RuleCall[],
): readonly Unexercised[] => {
  const { instance, properties } = task;
  const mayGoOn = (): boolean => mayProbe(task);
  return [
    ...orderDependentRules(instance, calls, mayGoOn),
    ...orderDependentObservations(instance, statesInTables(tables), properties, mayGoOn),
  ];
};

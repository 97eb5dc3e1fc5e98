/** Decides invariants by counting messages on the moves of the automaton in `automaton.ts`. */
import { catchError } from "../../../base/errors.ts";
import { type Formula, or, TRUE } from "../../solver/formula.ts";
import type { ProofAbstraction, AbstractionTools } from "../abstraction.ts";
import { stepsOfFlows } from "../activity/flow-steps.ts";
import type { Family } from "../family.ts";
import { OutsideFragment, refuseScenarioOptions } from "../fragment.ts";
import { Sources } from "../../../model/functions/syntax/sources.ts";
import { isMove } from "./automaton.ts";
import { encodeFlows } from "./encoding/flow-formula.ts";
import { type FlowGoal, flowGoalOf } from "./encoding/flow-goals.ts";
import { extractFlowAutomaton } from "./extraction/extract.ts";
import { RunFinder } from "./runs/run-finder.ts";

/**
 * The faults that add nothing to the runs that flows allow for: any message may be lost or repeated,
 * and any node may stop. A restart is a step of the automaton.
 */
const COVERED_FAULTS = new Set([
  "crash",
  "crashMidStep",
  "restart",
  "pause",
  "drop",
  "duplicate",
  "partition",
  "oneWay",
]);

/**
 * @param requested the same model with more rounds, if runs are to be replayed there.
 * @throws OutsideFragment
 */
export const openFlowAbstraction = async (
  family: Family,
  tools: AbstractionTools,
  requested?: Family,
): Promise<ProofAbstraction> => {
  const { instance } = family;
  if (instance.inRounds) throw new OutsideFragment({ name: "vocabulary" }, "it is synchronous");
  refuseScenarioOptions(instance, ["network"]);
  for (const fault of family.faultNames.filter((name) => !COVERED_FAULTS.has(name)))
    throw new OutsideFragment(
      { name: `scenario ${instance.scenarioName}` },
      `it has faults.${fault}, which a proof does not support`,
    );

  const sources = new Sources();
  const { automaton, finder, alphabet } = await extractFlowAutomaton(family, tools.scope, {
    ...tools,
    sources,
  });
  const goalTools = { ...tools, automaton, finder, sources };
  const goalOf = (name: string): FlowGoal | OutsideFragment => {
    const goal = catchError(OutsideFragment, () => flowGoalOf(goalTools, name));
    const { kind } = family.model.properties[name]!;
    return goal instanceof OutsideFragment && kind === "sometimes"
      ? { name, kind, obstacle: goal.message, target: () => TRUE }
      : goal;
  };
  const goals = new Map(family.properties.map((name) => [name, goalOf(name)]));

  const runs = new RunFinder(automaton, tools, requested ?? family);
  const formulas = new Map<string, Formula>();
  const formulaOf = (name: string, precision: number): Formula =>
    formulas.getOrInsertComputed(
      `${precision} ${name}`,
      () => encodeFlows(automaton, goals.get(name) as FlowGoal, precision > 0).formula,
    );
  return {
    automaton,
    extraction: { automaton, alphabet, sources },
    moves: automaton.steps.filter(isMove).length,
    goals,
    ...(requested && { requested }),
    samplingCauses: [],
    orderDependent: finder.order.names,
    describeSteps: () => stepsOfFlows(automaton),
    maxPrecision: 1,
    reaching: (wanted, precision) => or(wanted.map(({ name }) => formulaOf(name, precision))),
    findRun: ({ name }, condition, title) =>
      runs.find(goals.get(name) as FlowGoal, condition, title),
    findRunInSlices: ({ name }, size, title) =>
      runs.findInSlices(goals.get(name) as FlowGoal, size, title),
  };
};

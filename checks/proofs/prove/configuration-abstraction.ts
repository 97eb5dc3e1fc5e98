/**
 * Decides properties with the automaton of `automaton.ts`, whose locations record what a node has
 * sent. `Configurations` over-approximate its runs, and `Cohorts` under-approximate them.
 */
import { cached } from "../../base/collections.ts";
import { catchError } from "../../base/errors.ts";
import { and, type Formula, implicantOf, type Solution } from "../solver/formula.ts";
import { Undecided } from "../solver/solver.ts";
import type { ProofAbstraction, AbstractionTools, PropertyGoal, SolverRun } from "./abstraction.ts";
import { stepsOfConfigurations } from "./activity/configuration-steps.ts";
import { type Automaton, depthOf } from "./automaton.ts";
import { confirmRun } from "./concrete-run.ts";
import { Cohorts, type CohortShape } from "./encoding/cohorts.ts";
import { Configurations, precisionsFor } from "./encoding/configurations.ts";
import { type Goal, goalOf } from "./encoding/goals.ts";
import { extractAutomaton } from "./extraction/extract.ts";
import { SymbolicModel } from "./extraction/paths.ts";
import type { Family } from "./family.ts";
import { OutsideFragment, refuseScenarioOptions } from "./fragment.ts";

/**
 * Limits each query that looks for a run to a few seconds. The unit is Z3's `rlimit`, so that
 * results do not depend on the speed of the machine.
 */
const MAX_EFFORT = 10_000_000;
/**
 * The solver looks for runs that are about as long as the longest path of the threshold automaton.
 * This caps that path length, which is infinite if the automaton has a cycle.
 */
const MAX_DEPTH = 8;

/** @throws OutsideFragment */
export const openConfigurationAbstraction = async (
  family: Family,
  { solver, pause, deadline }: AbstractionTools,
): Promise<ProofAbstraction> => {
  refuseDeclarations(family);
  const symbolic = new SymbolicModel(family);
  const automaton = await extractAutomaton(symbolic, solver, pause);
  const samplingCauses = [...symbolic.samplingCauses.values()];
  const goals = new Map(
    family.properties.map((name) => [
      name,
      catchError(OutsideFragment, () => goalOf(symbolic, automaton, name, deadline)),
    ]),
  );
  const encoded = (goal: PropertyGoal) => (goals.get(goal.name) ?? goal) as Goal;

  const precisions = precisionsFor(automaton);
  const maxPrecision = precisions.length - 1;
  const configurationsAt = cached((at: number) => new Configurations(automaton, precisions[at]!));
  const knownCohorts = new Map<string, Cohorts>();

  const findRun = async (goal: Goal, condition: Formula, title: string, precision: number) => {
    for (const shape of shapesOf(automaton, precision === maxPrecision)) {
      const text = `${shape.cohorts} × ${shape.stages} cohorts and stages`;
      const create = () => new Cohorts(automaton, goal, shape);
      const cohorts = knownCohorts.getOrInsertComputed(`${text} ${goal.name}`, create);
      const found = await solver
        .solve(and(condition, cohorts.formula), `${title}, in ${text}`, MAX_EFFORT)
        .catch((error: unknown) => {
          if (error instanceof Undecided && error.stopped === null) return null;
          throw error;
        });
      if (found === null) continue;

      // Only the comparisons that made the formula true for this run, which are cheaper to solve.
      const formula = and(implicantOf(cohorts.formula, found)!);
      const runOf = (values: Solution): SolverRun => {
        const run = cohorts.runOf(values);
        const confirm = () => confirmRun(family, goal, run, pause);
        return { size: run.size, variants: { formula, runOf }, confirm };
      };
      return runOf(found);
    }
    return null;
  };

  return {
    automaton,
    moves: automaton.moves.length,
    goals,
    samplingCauses,
    orderDependent: symbolic.order.names,
    describeSteps: () => stepsOfConfigurations(automaton),
    maxPrecision,
    reaching: (wanted, precision) => configurationsAt(precision).reaching(wanted.map(encoded)),
    findRun: (goal, ...query) => findRun(encoded(goal), ...query),
  };
};

const refuseDeclarations = ({
  model,
  instance,
  roles,
  faultNames,
  mayCrash,
  mayDuplicate,
}: Family): void => {
  for (const [name, { ordered }] of Object.entries(model.vocabulary.roles)) {
    const [[tag, rule] = []] = Object.entries(model.rules[name] ?? {});
    if (ordered !== undefined)
      throw new OutsideFragment(
        rule ? { name: `${name}.${tag}`, rule } : { name: `role ${name}` },
        `nodes of the role ${name} are not interchangeable: ${ordered}`,
      );
    if (!roles.some((role) => role.name === name))
      throw new OutsideFragment({ name: `role ${name}` }, "the scenario has no such node");
  }
  refuseScenarioOptions(instance, mayDuplicate && !instance.inRounds ? ["network"] : []);
  if (faultNames.length > Number(mayCrash))
    throw new OutsideFragment(
      { name: `scenario ${instance.scenarioName}` },
      `it has faults.${faultNames.join(", faults.")}; a proof takes ` +
        "traitors, and one budget of crash or crashMidStep that is a parameter's name, not a number",
    );
};

/**
 * Lists the limits under which the solver looks for a run, cheapest first. In such a run, the
 * nodes form `cohorts` groups whose members act alike, and each group takes at most `stages`
 * steps.
 */
const shapesOf = (automaton: Automaton, isRefined: boolean): readonly CohortShape[] => {
  const depth = Math.min(depthOf(automaton), MAX_DEPTH);
  // How many steps to allow beyond `depth`, for runs with 1, 2, 3 and 4 groups of nodes. The
  // extra steps let one group wait while another moves. In a synchronous model, all groups move
  // at once.
  const extraStages = automaton.family.instance.inRounds ? [0, 0, 0, 0] : [0, 0, 1, depth + 1];
  return extraStages
    .slice(0, isRefined ? undefined : 2)
    .map((extra, index) => ({ cohorts: index + 1, stages: depth + extra }));
};

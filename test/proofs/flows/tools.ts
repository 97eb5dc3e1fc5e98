/** Runs the parts of a proof by flows alone, so that no search or second method hides a defect. */
import { Deadline } from "../../../checks/base/deadline.ts";
import type { AbstractionTools } from "../../../checks/proofs/prove/abstraction.ts";
import { isSize } from "../../../checks/proofs/prove/encoding/terms.ts";
import type { Family } from "../../../checks/proofs/prove/family.ts";
import { openFlowAbstraction } from "../../../checks/proofs/prove/flows/flow-abstraction.ts";
import { and } from "../../../checks/proofs/solver/formula.ts";
import { Solver } from "../../../checks/proofs/solver/solver.ts";
import type { FaultSize } from "../../../checks/results/prove-report.ts";

export const toolsFor = async (scope: AbstractionTools["scope"]): Promise<AbstractionTools> => ({
  solver: await Solver.open(),
  scope,
  pause: async () => {},
  deadline: new Deadline(),
});

/**
 * Returns a test of whether flows allow a run to a property's goal, at a size and every precision.
 * @throws OutsideFragment
 */
export const openGoal = async (family: Family, property: string, scope = family.domain) => {
  const tools = await toolsFor(scope);
  const { goals, reaching, maxPrecision } = await openFlowAbstraction(family, tools);
  const goal = goals.get(property)!;
  if (goal instanceof Error) throw goal;
  return async (size: FaultSize): Promise<boolean> => {
    for (let precision = 0; precision <= maxPrecision; precision++)
      if (!(await tools.solver.solve(and(isSize(size), reaching([goal], precision)), "")))
        return false;
    return true;
  };
};

/** Chooses between the two abstractions of `abstraction.ts`, and tries the second if need be. */
import type { Formula } from "../solver/formula.ts";
import { openConfigurationAbstraction } from "./configuration-abstraction.ts";
import type { Family } from "./family.ts";
import { openFlowAbstraction } from "./flows/flow-abstraction.ts";
import { OutsideFragment } from "./fragment.ts";
import type { ProofSession } from "./proof-session.ts";
import type { ProofMethod } from "./prover.ts";

/** Flows come first if they can decide all selected properties. */
const methodsFor = ({ model, instance, properties }: Family): readonly ProofMethod[] => {
  const areOfStates = properties.map((name) =>
    ["always", "sometimes"].includes(model.properties[name]!.kind),
  );
  if (instance.inRounds || !areOfStates.includes(true)) return [openConfigurationAbstraction];
  return areOfStates.includes(false)
    ? [openConfigurationAbstraction, openFlowAbstraction]
    : [openFlowAbstraction, openConfigurationAbstraction];
};

/**
 * Runs a proof with each abstraction that supports the model, until the result is complete.
 * @param scope the sizes about which the proof asks.
 * @throws OutsideFragment if no abstraction supports the model.
 */
export const decideByAnyMethod = async <Result>(
  session: ProofSession,
  scope: Formula,
  decide: () => Promise<Result>,
  isComplete: (result: Result) => boolean,
): Promise<Result> => {
  const refusals: OutsideFragment[] = [];
  let result: Result | undefined;
  for (const method of methodsFor(session.family)) {
    try {
      await session.extractAutomaton(method, scope);
    } catch (error) {
      if (!(error instanceof OutsideFragment)) throw error;
      refusals.push(error);
      continue;
    }
    if (result !== undefined && session.report.stopped !== null) break;

    result = await decide();
    // Configurations are more precise than flows, so flows cannot improve on their result.
    if (isComplete(result) || method === openConfigurationAbstraction || session.report.stopped)
      break;
  }
  if (result === undefined) throw refusals[0]!;
  return result;
};

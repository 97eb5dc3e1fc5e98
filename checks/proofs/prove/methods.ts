/** Chooses between the two abstractions of `abstraction.ts`, and tries the second if need be. */
import type { Formula } from "../solver/formula.ts";
import { openConfigurationAbstraction } from "./configuration-abstraction.ts";
import { hasRounds } from "./extent.ts";
import type { Family } from "./family.ts";
import { openFlowAbstraction } from "./flows/flow-abstraction.ts";
import { OutsideFragment } from "./fragment.ts";
import { isAboutStates, type ProofSession } from "./proof-session.ts";
import type { ProofMethod } from "./prover.ts";

/** Measures what results leave open. An unknown weighs more than a caveat on a decided property. */
export const doubtOf = (
  results: readonly { readonly status: string; readonly reason: string | null }[],
): number =>
  results.filter(({ status }) => status === "unknown").length * results.length +
  results.filter(({ reason }) => reason !== null).length;

/** Whether a model has leaders or signatures, which configurations never support. */
const needsFlows = ({ model, instance }: Family): boolean =>
  !instance.signatures.isEmpty ||
  Object.values(model.vocabulary.roles).some(({ ordered }) => ordered !== undefined);

/** Flows come first if they can decide all selected properties. */
const methodsFor = ({ family, properties }: ProofSession): readonly ProofMethod[] => {
  if (family.instance.inRounds) return [openConfigurationAbstraction];
  if (needsFlows(family)) return [openFlowAbstraction];
  if (!properties.some(isAboutStates)) return [openConfigurationAbstraction];
  return properties.every(isAboutStates)
    ? [openFlowAbstraction, openConfigurationAbstraction]
    : [openConfigurationAbstraction, openFlowAbstraction];
};

/**
 * Runs a proof with each abstraction that supports the model, until nothing is left open. Returns the
 * best result, and leaves the session with the prover that has found it.
 * @param scope the sizes about which the proof asks.
 * @param doubtIn is 0 for a complete result, and higher for a worse one.
 * @throws OutsideFragment if no abstraction supports the model.
 */
export const decideByAnyMethod = async <Result>(
  session: ProofSession,
  scope: Formula,
  decide: () => Promise<Result>,
  doubtIn: (result: Result) => number,
): Promise<Result> => {
  const refusals = new Map<ProofMethod, OutsideFragment>();
  let best: { readonly result: Result; readonly restore: () => void } | undefined;
  for (const method of methodsFor(session)) {
    try {
      await session.extractAutomaton(method, scope);
    } catch (error) {
      if (!(error instanceof OutsideFragment)) throw error;
      refusals.set(method, error);
      if (method === openConfigurationAbstraction) session.livenessObstacle = error.message;
      continue;
    }
    if (best !== undefined && session.report.stopped !== null) break;

    const result = await decide();
    if (best === undefined || doubtIn(result) <= doubtIn(best.result))
      best = { result, restore: session.saveProver() };
    // Configurations are more precise than flows, so flows cannot improve on their result.
    if (doubtIn(result) === 0 || method === openConfigurationAbstraction || session.report.stopped)
      break;
  }
  if (best === undefined) throw mostHelpfulOf(refusals, session);

  best.restore();
  return best.result;
};

/**
 * Chooses among the reasons why a model is refused. Configurations object to rounds as such, so for a
 * model with rounds only the reason of flows says what to change. For other models, configurations
 * know more, since they have also tried a rule at sample sizes.
 */
const mostHelpfulOf = (
  refusals: ReadonlyMap<ProofMethod, OutsideFragment>,
  { family }: ProofSession,
): OutsideFragment =>
  refusals.get(hasRounds(family) ? openFlowAbstraction : openConfigurationAbstraction) ??
  [...refusals.values()][0]!;

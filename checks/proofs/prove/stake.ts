/**
 * Extends a proof to validators with weighted stake. Each has a whole stake of at least 1, n is their
 * total, f is the traitors' part, and `atLeast` and certificates add up the stake of the voters.
 *
 * A validator of stake w does not simply behave as w nodes: it leads a round with all of its stake,
 * and its vote arrives all at once. But if each flow is read as the stake that takes an edge, every
 * weighted run is a solution of the least precise formula of `flows/`, provided that nothing in it
 * counts one node as 1. So that formula must be unsatisfiable by itself, without the constraint that
 * a round has one leader, and without the sizes that only a search has excluded. For the rules' tests,
 * see `countsStake` in `flows/`; the roles and the property are checked here.
 */
import { termText, variablesOf } from "../../base/linear.ts";
import { range } from "../../base/collections.ts";
import type { PropertyProof } from "../../results/prove-report.ts";
import { and, type Formula, ge, not, or } from "../solver/formula.ts";
import { type PropertyDecision, PROVED, unknownFor } from "./decide.ts";
import { sizeIn } from "./encoding/terms.ts";
import type { Family } from "./family.ts";
import type { FlowGoal } from "./flows/encoding/flow-goals.ts";
import { openFlowAbstraction } from "./flows/flow-abstraction.ts";
import { mayBetray } from "./flows/parties.ts";
import { OutsideFragment } from "./fragment.ts";
import type { ProofSession } from "./proof-session.ts";
import type { Prover } from "./prover.ts";
import { faultSizeText } from "./sizes.ts";

/**
 * Takes the results for equal validators, and keeps a property proved only if it holds for any
 * distribution of stake. Violations and witnesses stand, since equal stakes are one distribution.
 */
export const extendToStake = async (
  session: ProofSession,
  proofs: readonly PropertyProof[],
  condition: Formula,
): Promise<readonly PropertyProof[]> => {
  if (!proofs.some(({ status }) => status === "proved")) return proofs;

  const { prover: original } = session;
  const obstacle = whyNoStake(session.family) ?? (await switchToFlows(session, condition));
  const decide = async ({ name, kind }: PropertyProof): Promise<PropertyDecision> => {
    if (kind !== "always") return withEqualStakesOnly("only invariants are supported");
    if (obstacle !== null) return withEqualStakesOnly(obstacle);
    return session.attemptProperty(
      name,
      (prover, goal) => decideForStake(prover, goal as FlowGoal, condition),
      withEqualStakesOnly,
    );
  };

  const extended: PropertyProof[] = [];
  for (const proof of proofs)
    extended.push(proof.status === "proved" ? { ...proof, ...(await decide(proof)) } : proof);
  session.prover = original;
  return extended;
};

const withEqualStakesOnly = (reason: string): PropertyDecision =>
  unknownFor(`it holds with a stake of 1 each, but is not decided for other stakes: ${reason}`);

const whyNoStake = ({ roles }: Family): string | null => {
  const holders = roles.filter((role) => variablesOf(role.size).length > 0 || mayBetray(role));
  return holders.length === 1 && termText(holders[0]!.size) === "n"
    ? null
    : "one role must have all n nodes and all traitors";
};

/** Returns null, or the reason why flows do not support the model. */
const switchToFlows = async (session: ProofSession, condition: Formula): Promise<string | null> => {
  if (usesFlows(session)) return null;
  try {
    await session.extractAutomaton(openFlowAbstraction, condition);
    return usesFlows(session) ? null : "a limit stopped the proof";
  } catch (error) {
    if (error instanceof OutsideFragment) return error.message;
    throw error;
  }
};

const usesFlows = ({ prover }: ProofSession): boolean => "steps" in prover!.abstraction.automaton;

const decideForStake = async (
  { solver, abstraction, family }: Prover,
  goal: FlowGoal,
  condition: Formula,
): Promise<PropertyDecision> => {
  if (goal.samplingCauses?.length) return withEqualStakesOnly("its predicate was only sampled");

  const hidden = and(condition, isHiddenByStake(goal));
  if ((await solver.solve(hidden, `stakes that hide a violation of ${goal.name}`)) !== null)
    return withEqualStakesOnly("the property counts nodes");

  const violation = and(condition, abstraction.reaching([goal], 0));
  const found = await solver.solve(violation, `stakes that violate ${goal.name}`);
  return found === null
    ? PROVED
    : withEqualStakesOnly(
        `the solver cannot exclude a violation at ${faultSizeText(sizeIn(found, family))}`,
      );
};

/**
 * Builds the formula that some numbers of nodes violate a property, while their stakes in place of
 * those numbers do not. That can happen to "at least three nodes have voted", but not to agreement.
 */
const isHiddenByStake = ({ target }: FlowGoal): Formula => {
  const targetIn = (unit: string) => {
    let groups = 0;
    const next = () => `${unit}_${groups++}`;
    const formula = target({ nodesIn: next, takersOf: next });
    return { formula, groups };
  };

  const { formula, groups } = targetIn("nodes");
  const areStakes = range(groups).map((group) => {
    const [nodes, stake] = [`nodes_${group}`, `stake_${group}`];
    return and(ge(stake, nodes), or(ge(nodes, 1), ge(0, stake)));
  });
  return and(formula, areStakes, not(targetIn("stake").formula));
};

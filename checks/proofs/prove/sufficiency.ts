/** Tests the `resilience` that a model declares, and finds where it first fails. */
import type { FaultSize, ResilienceReport } from "../../results/prove-report.ts";
import { and, FALSE, type Formula, ge, not, TRUE } from "../solver/formula.ts";
import { AVAILABILITY, findUnavailableSize } from "./availability.ts";
import { type PropertyDecision, PROVED, type Refutation, unknownFor } from "./decide.ts";
import type { ProofSession } from "./proof-session.ts";
import { bySystemSize } from "./sizes.ts";
import type { DerivedBound } from "./tightness.ts";
import { boundFormula } from "./weakest-bound.ts";

export type NamedBound = DerivedBound & { readonly name: string };

interface Failure {
  readonly name: string;
  readonly size: FaultSize;
  readonly refutation: Refutation | undefined;
}

interface Sufficiency {
  readonly declared: ResilienceReport["declared"];
  /** The run at the last of the failing sizes, unless only a quorum is unavailable there. */
  readonly refutation?: Refutation | undefined;
}

/**
 * Decides whether the declared resilience is enough for everything in `derived`. Sizes that a derived
 * bound covers are not asked about again.
 */
export const checkSufficiency = async (
  session: ProofSession,
  declared: Formula,
  derived: readonly NamedBound[],
): Promise<Sufficiency> => {
  const condition = session.family.model.resilience;
  if (condition === undefined) return { declared: null };

  const { failure, isDecided } = await findSmallestFailure(session, derived, declared, condition);
  if (failure === undefined) return { declared: { condition, suffices: isDecided || null } };

  const found = [failure];
  if (failure.size.t === 0) {
    const withFaults = and(declared, ge("t", 1));
    const next = await findSmallestFailure(session, derived, withFaults, `${condition}, t >= 1`);
    if (next.failure !== undefined) found.push(next.failure);
  }
  const failures = found.map(({ name, size }) => ({ name, size }));
  return {
    declared: { condition, suffices: false, failures },
    refutation: found.at(-1)!.refutation,
  };
};

const findSmallestFailure = async (
  session: ProofSession,
  derived: readonly NamedBound[],
  condition: Formula,
  text: string,
) => {
  const failures: Failure[] = [];
  let isDecided = true;
  for (const { name, ...result } of derived) {
    const beyond = and(condition, not(provedSizesOf(result)));
    if (!(await session.hasSize(beyond, `${text} at which ${name} is not proved`))) continue;

    const { status, sizes, refutation } = await (name === AVAILABILITY
      ? decideAvailability(session, beyond, text)
      : session.decideProperty(name, beyond, text));
    if (status === "violated") failures.push({ name, size: sizes[0]!, refutation });
    if (status === "unknown") isDecided = false;
  }

  const [failure] = failures.toSorted(bySystemSize);
  return { failure, isDecided };
};

const provedSizesOf = ({ status, bound }: DerivedBound): Formula => {
  if (status === "always") return TRUE;
  return bound === undefined ? FALSE : boundFormula(bound);
};

const decideAvailability = (session: ProofSession, condition: Formula, text: string) =>
  session.attempt(async (prover): Promise<PropertyDecision> => {
    const size = await findUnavailableSize(prover, condition, text);
    return size === null ? PROVED : { status: "violated", sizes: [size], reason: null };
  }, unknownFor);

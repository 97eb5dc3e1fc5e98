/**
 * Completes the verification of symmetry for a result that would otherwise assume it.
 *
 * The first check may verify just a sample of inputs. That suffices if it finds a violation, which
 * is real even in an asymmetric model. A second check is still cheaper than giving up symmetry: it
 * stores far fewer states, and needs no more calls of the model's functions.
 */
import { assumedBy } from "./caveats.ts";
import { observersOfRepetition } from "./options.ts";
import type { CheckPlan } from "./plan.ts";
import type { InstanceResult } from "./result.ts";

/**
 * The second check's limits are this many times the usual, or once the usual for every
 * `TRANSITIONS_PER_FACTOR` transitions of the search if that is more.
 */
const MIN_FACTOR = 4;
const TRANSITIONS_PER_FACTOR = 2 ** 18;

/**
 * Plans the second check; null if none is needed. It has no limits if the option `fastest` has
 * added the symmetry, since that option must add no assumption.
 */
export const planSymmetryVerification = (
  plan: CheckPlan,
  result: InstanceResult,
): CheckPlan | null => {
  const { hasAddedSymmetry, verifyReductions } = plan.options;
  if (!assumedBy(result).some(({ kind }) => kind === "symmetry")) return null;
  if (!hasAddedSymmetry && (verifyReductions === "never" || result.method !== "search"))
    return null;

  const symmetryFactor = hasAddedSymmetry
    ? Infinity
    : Math.max(MIN_FACTOR, result.generated / TRANSITIONS_PER_FACTOR);
  // The second check must start from scratch. Resuming from the first check's checkpoints would
  // skip rule inputs on which symmetry was never verified.
  const observers = observersOfRepetition(plan.observers);
  return { ...plan, observers, options: { ...plan.options, symmetryFactor } };
};

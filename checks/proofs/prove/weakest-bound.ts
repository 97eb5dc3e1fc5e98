/**
 * Finds the weakest bound of the form `n > kt + c` under which the solver proves a property.
 *
 * It guesses and then verifies. At one large t, it searches for the largest n that may violate the
 * property: n = 1800 at t = 600 suggests `n > 3t`. It then raises the constant until the solver
 * proves the bound for all t. A bad guess can thus miss a bound, but never yields a wrong one.
 */
import { range } from "../../base/collections.ts";
import { plus, termText, times } from "../../base/linear.ts";
import type { FaultSize } from "../../results/prove-report.ts";
import { and, eq, type Formula, ge, gt, not } from "../solver/formula.ts";

/** The resilience condition `scale × n > slope × t + offset`, for n nodes and t faults. */
export interface LinearBound {
  readonly scale: number;
  readonly slope: number;
  readonly offset: number;
}

/**
 * The value of t at which the slope k of a bound `n > kt + c` is estimated. It is large enough to
 * dwarf c, and divisible by every denominator up to 6.
 */
export const FAR_T = 600;
const MAX_SCALE = 6;
const MAX_OFFSET = 12;
/** If a property may fail even with `n > 20t + 20`, no resilience bound is looked for. */
const MAX_SLOPE = 20;
export const MANY_NODES: Formula = gt("n", times(MAX_SLOPE, plus("t", 1)));

const rightSideOf = ({ slope, offset }: LinearBound) => plus(times(slope, "t"), offset);

export const boundFormula = (bound: LinearBound): Formula =>
  gt(times(bound.scale, "n"), rightSideOf(bound));

export const boundText = (bound: LinearBound, relation = ">"): string =>
  relation === ">" && bound.offset === -1
    ? boundText({ ...bound, offset: 0 }, ">=")
    : `${termText(times(bound.scale, "n"))} ${relation} ${termText(rightSideOf(bound))}`;

/** The sizes that a bound just excludes, such as n = 3t for `n > 3t`. */
export const edgeOf = (bound: LinearBound) => ({
  formula: and(not(boundFormula(bound)), gt(times(bound.scale, plus("n", 1)), rightSideOf(bound))),
  text: bound.scale === 1 ? boundText(bound, "=") : `the largest n with ${boundText(bound, "<=")}`,
});

/**
 * Finds the weakest linear bound on n under which the solver proves a property. Returns "always" if
 * the property needs no bound, and "none" if no bound was proved.
 * @param findCandidate returns a size with a condition at which the property may fail, or null.
 * @param given the user's assumption on n, t and f.
 * @param hint the bound of another property, at which the search starts.
 */
export const findWeakestBound = async (
  findCandidate: (condition: Formula, text: string) => Promise<FaultSize | null>,
  given: Formula,
  hint?: LinearBound,
) => {
  const findFailingN = async (minimum: number): Promise<number | undefined> => {
    const sizes = and(given, eq("t", FAR_T), ge("n", minimum));
    const size = await findCandidate(sizes, `t = ${FAR_T}, n >= ${minimum}`);
    return size?.n;
  };

  // Ruling out all sizes takes no longer than ruling out those at one t, and saves that query.
  if ((await findCandidate(given, "any size")) === null) return "always";

  const hinted = hint && Math.floor((hint.slope * FAR_T + hint.offset) / hint.scale);
  let largest = hinted === undefined ? undefined : await findFailingN(hinted);
  const tooMany = MAX_SLOPE * (FAR_T + 1) + 1;
  if (largest === undefined && (await findFailingN(tooMany)) !== undefined) return "none";
  largest ??= await findFailingN(0);

  // Find the largest failing n. Most bounds have an integer slope, so try multiples of t until
  // some n is safe, and then bisect.
  let safeFrom = Infinity;
  while (largest !== undefined && largest + 1 < safeFrom) {
    if (largest >= tooMany) return "none";

    const nextGuess = largest % FAR_T === 0 ? largest + 1 : Math.ceil(largest / FAR_T) * FAR_T;
    const minimum = safeFrom === Infinity ? nextGuess : Math.ceil((largest + safeFrom) / 2);
    const failing = await findFailingN(minimum);
    if (failing === undefined) safeFrom = minimum;
    else largest = failing;
  }

  // Prove the guessed bound for all t, raising its constant past each size that may still fail.
  let bound = fitBound(largest ?? 0);
  for (const _ of range(MAX_OFFSET)) {
    const size = await findCandidate(and(given, boundFormula(bound)), boundText(bound));
    if (size === null) return bound;
    const { scale, slope } = bound;
    bound = { scale, slope, offset: scale * size.n - slope * size.t };
  }
  return "none";
};

/**
 * Guesses a bound `n > kt + c` from `n`, the largest failing number of nodes at `t = FAR_T`. It
 * tries fractions k with denominators 1, 2, 3 and so on, and takes the first that leaves a small
 * constant c. For example, `n = 1500` at `t = 600` gives `k = 5/2`, that is `2n > 5t`.
 */
const fitBound = (n: number): LinearBound => {
  const candidates = range(MAX_SCALE).map((index) => {
    const scale = index + 1;
    const slope = Math.round((n * scale) / FAR_T);
    return { scale, slope, offset: scale * n - slope * FAR_T };
  });
  const whole = { scale: 1, slope: Math.ceil(n / FAR_T), offset: 0 };
  return candidates.find(({ scale, offset }) => Math.abs(offset) <= scale * MAX_OFFSET) ?? whole;
};

/**
 * Shows that a property fails at infinitely many sizes: just below its bound for every t, which
 * makes the bound tight, or with arbitrarily many nodes, so that it has no bound.
 *
 * Both use a *ray*: one violating run whose numbers of nodes and messages can grow linearly while
 * it stays a solution (see `alongRay`). Only one run is replayed for each ray.
 */
import type { Quantity } from "../../base/arithmetic.ts";
import { range } from "../../base/collections.ts";
import { variablesOf } from "../../base/linear.ts";
import type { Quotient } from "../../base/quotients.ts";
import { gcd } from "../../base/values.ts";
import type { FaultSize, PropertyResilience } from "../../results/prove-report.ts";
import { alongRay, and, eq, type Formula, ge, gt, slopeOf } from "../solver/formula.ts";
import { smallestSizeAt, faultSizeText } from "./sizes.ts";
import type { PropertyGoal } from "./abstraction.ts";
import type { Prover } from "./prover.ts";
import { type LinearBound, boundText, edgeOf, MANY_NODES } from "./weakest-bound.ts";

/** The result of deriving a bound such as `n > 3t` for one property, with its coefficients. */
export type DerivedBound = Omit<PropertyResilience, "name"> & { readonly bound?: LinearBound };

/**
 * A rounded threshold has a *period*: `ceil(t / 2)` rounds in the same way whenever t grows by 2.
 * The tightness of a bound such as `n > 3t` is shown separately for each residue of t modulo the
 * period. If the period exceeds this limit, no attempt is made.
 */
const MAX_PERIOD = 12;

export const unknownBound = (reason: string): DerivedBound => ({
  status: "unknown",
  condition: null,
  fails: null,
  reason,
});

/**
 * Tries to show that no number of nodes is enough for a property, by a violating run that extends
 * to arbitrarily many nodes while t stays fixed.
 */
export const showUnbounded = async (
  prover: Prover,
  goal: PropertyGoal,
  given: Formula,
): Promise<DerivedBound> => {
  const run =
    (await prover.findRun(goal, and(given, MANY_NODES, ge(1, "t")), "many nodes, t <= 1")) ??
    (await prover.findRun(goal, and(given, MANY_NODES), "many nodes"));
  const confirmed = await prover.confirm(run);
  if (confirmed === null)
    return unknownBound("no bound was proved, and no run was found with many nodes");

  const grows = and(eq("t", run!.size.t), gt(slopeOf("n"), 0), eq(slopeOf("t"), 0));
  const ray = await prover.findRun(goal, grows, "ever more nodes", (formula) =>
    alongRay(and(given, formula)),
  );
  if (ray === null)
    return unknownBound(`no bound was proved, and it fails at ${faultSizeText(run!.size)}`);

  const fails = `infinitely many n at t = ${run!.size.t}`;
  const reason = confirmed.notReplayed ?? null;
  return { status: "unbounded", condition: null, fails, example: run!.size, reason };
};

/**
 * Tries to show that a proved bound is tight: for `n > 3t`, that n = 3t has a violation for every
 * t. It looks for a violating run whose node counts can be scaled linearly with t. Rounded
 * thresholds need one such run per residue of t, such as one for even and one for odd t.
 */
export const showTightness = async (
  prover: Prover,
  goal: PropertyGoal,
  given: Formula,
  bound: LinearBound,
): Promise<DerivedBound> => {
  const { scale } = bound;
  const { formula: justBelow, text: edge } = edgeOf(bound);
  const isEdge = and(given, justBelow);
  const proved = { status: "bounded", condition: boundText(bound), bound } as const;
  const notShown = (reason: string): DerivedBound => ({ ...proved, fails: null, reason });

  const period = [...prover.family.thresholds.values()]
    .flatMap(periodsOf)
    .reduce(lcm, lcm(2, scale));
  const first = range(MAX_PERIOD).find((t) => t > 0 && smallestSizeAt(t, isEdge) !== null);
  if (first === undefined || period > MAX_PERIOD)
    return notShown(`no run was looked for at ${edge}`);

  const runAt = (t: number) => prover.findRun(goal, and(isEdge, eq("t", t)), `${edge}, t = ${t}`);
  const rayFrom = (t: number) =>
    prover.findRun(
      goal,
      and(eq("t", t), eq(slopeOf("t"), period)),
      `${edge}, t = ${t} + ${period}k`,
      (formula) => alongRay(and(isEdge, formula)),
    );

  const violationsByT = new Map<number, FaultSize | null>();
  for (const start of range(period).map((residue) => first + residue)) {
    // Look for a violating run at a large fault threshold t first. Such a run is unlikely to rely
    // on a coincidence of small numbers, so it often generalises to infinitely many t.
    if (smallestSizeAt(start + 4 * period, isEdge) === null)
      return notShown("t is bounded; prove decides single sizes");
    if ((await runAt(start + 4 * period)) === null) return notShown(`no run was found at ${edge}`);
    for (let t = start, ray = null; ray === null; t += period) {
      if (t > start + 4 * period) return notShown(`runs at ${edge} were found for some t only`);
      ray = await rayFrom(t);
      const run = ray ?? (await runAt(t));
      const confirmed = await prover.confirm(run);
      if (confirmed?.notReplayed !== undefined)
        return notShown(`at ${faultSizeText(run!.size)}, ${confirmed.notReplayed}`);
      const isConfirmed = confirmed !== null;
      if (ray !== null && !isConfirmed)
        return notShown(`the rules reject the run at ${faultSizeText(ray.size)}`);
      violationsByT.set(t, isConfirmed ? run!.size : null);
    }
  }

  const from = Math.max(
    first,
    ...[...violationsByT].map(([t, size]) => (size === null ? t + 1 : 0)),
  );
  const example = violationsByT.get(from);
  return {
    ...proved,
    fails: `${edge} for every t >= ${from}`,
    ...(example && { example }),
    reason: null,
  };
};

const lcm = (a: number, b: number): number => (a * b) / gcd(a, b);

/**
 * Returns the period of each rounding in a threshold: the increase of n or t after which the
 * remainder repeats. For example, `ceil(n / 3)` has period 3.
 */
const periodsOf = (quantity: Quantity): readonly number[] => {
  if (quantity.kind !== "ceiling") return quantity.of.flatMap(periodsOf);
  const periodOf = ({ top, bottom }: Pick<Quotient, "top" | "bottom">): number => {
    const slopes = variablesOf(top).map((name) => Math.abs(top[name]!));
    const inner = (quantity.quotients ?? []).filter(({ name }) => name in top).map(periodOf);
    return (bottom / slopes.reduce(gcd, bottom)) * inner.reduce(lcm, 1);
  };
  return [periodOf(quantity)];
};

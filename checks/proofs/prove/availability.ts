/**
 * Derives how many nodes are needed for those that do not fail to form each quorum on their own.
 *
 * Invariants alone often give no bound: PBFT's quorums of more than (n + t) / 2 keep agreement at
 * every size. But at n <= 3t, the traitors can stop the protocol by staying silent. So where liveness
 * is not proved, `bounds --for-all` adds this condition. It is arithmetic on the thresholds, and does
 * not imply liveness.
 */
import { minus } from "../../base/linear.ts";
import type { FaultSize } from "../../results/prove-report.ts";
import { and, eq, type Formula, ge, not } from "../solver/formula.ts";
import { findMinimalSolution } from "../solver/least.ts";
import { sizeIn } from "./encoding/terms.ts";
import type { Family } from "./family.ts";
import { meetsThreshold } from "./flows/parties.ts";
import type { Prover } from "./prover.ts";
import { smallestFaultySize, smallestSizeAt } from "./sizes.ts";
import { type DerivedBound, unknownBound } from "./tightness.ts";
import { boundText, edgeOf, FAR_T, findWeakestBound } from "./weakest-bound.ts";

export const AVAILABILITY = "quorum availability";

/** The thresholds that the model lists in `quorums`, or else all of them. */
export const quorumNamesOf = ({ model: { quorums }, thresholds }: Family): readonly string[] => {
  const listed = [...(quorums?.any ?? []), ...(quorums?.loyal ?? [])].flat();
  return [...thresholds.keys()].filter((name) => listed.length === 0 || listed.includes(name));
};

/** The most votes that a rule requires beyond a threshold, as in `atLeast(quorum + 1, votes)`. */
const surplusOver = ({ automaton }: Prover["abstraction"], name: string): number =>
  ("steps" in automaton ? automaton.steps : [])
    .flatMap(({ tests }) => tests)
    .filter(({ threshold }) => threshold.name === name)
    .reduce((most, { threshold }) => Math.max(most, threshold.shift), 0);

const availabilityOf = ({ family, abstraction }: Prover): Formula => {
  const running = minus(minus("n", "f"), family.crashParameter === undefined ? 0 : "c");
  return and(
    quorumNamesOf(family).map((name) =>
      meetsThreshold(family, running, { name, shift: surplusOver(abstraction, name) }),
    ),
  );
};

/** Returns the smallest size with the condition at which some quorum needs a faulty node. */
export const findUnavailableSize = async (
  prover: Prover,
  condition: Formula,
  text: string,
): Promise<FaultSize | null> => {
  const { solver, family } = prover;
  const formula = and(condition, not(availabilityOf(prover)));
  const values = await findMinimalSolution(solver, formula, ["n", "t"], titleOf(text));
  return values && sizeIn(values, family);
};

/** @param given the user's assumption on n, t and f. */
export const deriveAvailability = async (prover: Prover, given: Formula): Promise<DerivedBound> => {
  const { solver, family } = prover;
  const isAvailable = availabilityOf(prover);
  const bound = await findWeakestBound(async (condition, text) => {
    const values = await solver.solve(and(condition, not(isAvailable)), titleOf(text));
    return values && sizeIn(values, family);
  }, given);
  if (bound === "always") return { status: "always", condition: null, fails: null, reason: null };
  if (bound === "none") return unknownBound("even among many nodes, a quorum needs a faulty node");

  const edge = edgeOf(bound);
  const isEdge = and(given, edge.formula, eq("f", "t"), ge("t", 1));
  const example = smallestFaultySize(isEdge);
  const isTight =
    example !== null &&
    smallestSizeAt(FAR_T, isEdge) !== null &&
    (await solver.solve(and(isEdge, isAvailable), `available quorums at ${edge.text}`)) === null;
  const proved = { status: "bounded", condition: boundText(bound), bound, reason: null } as const;
  return isTight
    ? { ...proved, fails: `${edge.text} for every t >= ${example.t}`, example }
    : { ...proved, fails: null };
};

const titleOf = (text: string): string => `a quorum that needs a faulty node: ${text}`;

/** Coalitions: the possible sets of traitors (Byzantine nodes). */
import { choose, combinations, subsetsOfSize } from "../../base/combinatorics.ts";
import { UsageError } from "../../base/errors.ts";
import { grouped } from "../../base/text.ts";
import type { Instance } from "../../model/instance.ts";

type Population = Pick<Instance, "nodes" | "traitors" | "confinement">;

/**
 * The maximum number of traitor sets that a check tries. Each set needs its own initial states and
 * memo tables.
 */
const MAX_COALITIONS = 200_000;

/**
 * Lists every set of nodes that can be the traitors, in lexicographic order of node indices.
 * @throws UsageError if there are too many.
 */
export const coalitionsOf = (population: Population): readonly ReadonlySet<number>[] => {
  const excess = excessOfCoalitions(population);
  if (excess !== null) throw new UsageError(excess);
  const byRole = candidatesOf(population).map(({ among, count }) => subsetsOfSize(among, count));
  return Array.from(combinations(byRole), (members) => new Set(members.flat()));
};

/** Whether distinct nodes are one of the sets that `coalitionsOf` lists. */
export const isCoalition = (population: Population, members: readonly number[]): boolean =>
  members.length === population.traitors &&
  candidatesOf(population).every(
    ({ among, count }) => members.filter((member) => among.includes(member)).length === count,
  );

export const countCoalitions = (population: Population): number =>
  candidatesOf(population).reduce(
    (product, { among, count }) => product * choose(among.length, count),
    1,
  );

/** Returns an error message if there are too many possible sets of traitors to list; else null. */
export const excessOfCoalitions = (population: Population): string | null =>
  countCoalitions(population) > MAX_COALITIONS
    ? `the traitors can be chosen in more than ${grouped(MAX_COALITIONS)} ways, too many to try each`
    : null;

/** The groups of nodes from which traitors are chosen, and how many from each. */
const candidatesOf = ({ nodes, traitors, confinement }: Population) =>
  [...(confinement ?? [[null, traitors] as const])].map(([role, count]) => ({
    among: nodes.flatMap((node) => (role === null || node.role === role ? [node.index] : [])),
    count,
  }));

/** The minimum number of loyal nodes for agreement to be meaningful. */
const MIN_LOYAL = 2;

/** The reason reported with the verdict `vacuous` when too few nodes are loyal. */
export const TOO_FEW_LOYAL = "fewer than two nodes are loyal";

export const leavesTooFewLoyal = (nodes: number, traitors: number): boolean =>
  traitors > 0 && nodes - traitors < MIN_LOYAL;

export const hasTooFewLoyal = ({ nodes, traitors }: Instance): boolean =>
  leavesTooFewLoyal(nodes.length, traitors);

/** Coalitions: the possible sets of traitors (Byzantine nodes). */
import { combinations, subsetsOfSize } from "../../base/combinatorics.ts";
import type { Instance } from "../../model/instance.ts";

/** Lists every set of nodes that can be the traitors, in lexicographic order of node indices. */
export const coalitionsOf = ({
  nodes,
  traitors,
  confinement,
}: Pick<Instance, "nodes" | "traitors" | "confinement">): readonly ReadonlySet<number>[] => {
  const among = (role: string | null): readonly number[] =>
    nodes.flatMap((node) => (role === null || node.role === role ? [node.index] : []));
  const byRole = [...(confinement ?? [[null, traitors] as const])].map(([role, count]) =>
    subsetsOfSize(among(role), count),
  );
  return Array.from(combinations(byRole), (members) => new Set(members.flat()));
};

/** The minimum number of loyal nodes for agreement to be meaningful. */
const MIN_LOYAL = 2;

/** The reason reported with the verdict `vacuous` when too few nodes are loyal. */
export const TOO_FEW_LOYAL = "fewer than two nodes are loyal";

export const leavesTooFewLoyal = (nodes: number, traitors: number): boolean =>
  traitors > 0 && nodes - traitors < MIN_LOYAL;

export const hasTooFewLoyal = ({ nodes, traitors }: Instance): boolean =>
  leavesTooFewLoyal(nodes.length, traitors);

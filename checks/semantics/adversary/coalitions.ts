/** Coalitions: the possible sets of traitors (Byzantine nodes). */
import type { Instance } from "../../model/instance.ts";

/** Lists every set of nodes that can be the traitors, in lexicographic order of node indices. */
export const coalitionsOf = ({
  nodes,
  traitors,
  confinement,
}: Pick<Instance, "nodes" | "traitors" | "confinement">): readonly ReadonlySet<number>[] => {
  const among = (role: string | null): readonly number[] =>
    nodes.flatMap((node) => (role === null || node.role === role ? [node.index] : []));
  let coalitions: readonly (readonly number[])[] = [[]];
  for (const [role, count] of confinement ?? [[null, traitors] as const]) {
    const more = choices(among(role), count);
    coalitions = coalitions.flatMap((some) => more.map((others) => [...some, ...others]));
  }
  return coalitions.map((members) => new Set(members));
};

const choices = (from: readonly number[], size: number): readonly (readonly number[])[] =>
  size === 0
    ? [[]]
    : from.flatMap((first, at) =>
        choices(from.slice(at + 1), size - 1).map((rest) => [first, ...rest]),
      );

/** The minimum number of loyal nodes for agreement to be meaningful. */
const MIN_LOYAL = 2;

/** The reason reported with the verdict `vacuous` when too few nodes are loyal. */
export const TOO_FEW_LOYAL = "fewer than two nodes are loyal";

export const leavesTooFewLoyal = (nodes: number, traitors: number): boolean =>
  traitors > 0 && nodes - traitors < MIN_LOYAL;

export const hasTooFewLoyal = ({ nodes, traitors }: Instance): boolean =>
  leavesTooFewLoyal(nodes.length, traitors);

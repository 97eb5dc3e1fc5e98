/** Coalitions: the possible sets of traitors (Byzantine nodes). */
import type { Instance } from "../../model/instance.ts";

/** Lists every set of `traitors` nodes, in lexicographic order of node indices. */
export const coalitionsOf = ({
  nodes,
  traitors,
}: Pick<Instance, "nodes" | "traitors">): readonly ReadonlySet<number>[] =>
  choices(
    nodes.map(({ index }) => index),
    traitors,
  ).map((members) => new Set(members));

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

/** The symmetry group of a scenario: permutations of interchangeable nodes. */
import type { Instance, Node } from "../instance.ts";
import { refuserIn } from "../validation/assertions.ts";

/** A permutation of nodes: maps each node's index to the index of its image. */
export type Permutation = readonly number[];

/**
 * Validates a scenario that declares `symmetric: true`.
 * @throws UsageError if the scenario's network partitions treat interchangeable nodes differently,
 * or if no two nodes are interchangeable. The latter is tolerated if the user has overridden
 * parameters, for example to try a single node.
 */
export const expectSymmetric = (instance: Instance): void => {
  const { partitions, scenarioName, scenario, parameters } = instance;
  const refuse = refuserIn(`scenario ${scenarioName}: symmetric`);
  const generators = generatorsOf(instance);

  const isAsWritten = Object.entries(scenario.parameters ?? {}).every(
    ([name, value]) => parameters[name] === value,
  );
  if (generators.length === 0 && isAsWritten) refuse("no two nodes are interchangeable");

  const cuts = new Set(partitions.map(({ kind, links }) => keyOfCut(kind, links)));
  const breaksSymmetry = generators.some((permutation) =>
    partitions.some(({ kind, links }) => {
      const moved = links.map((link) => permutedLink(link, permutation));
      return !cuts.has(keyOfCut(kind, moved));
    }),
  );
  if (breaksSymmetry) refuse("its partitions name their sides");
};

/** The classes of interchangeable nodes: one per role that is not `ordered`. */
export const symmetryClasses = ({
  model,
  nodes,
}: Pick<Instance, "model" | "nodes">): readonly (readonly Node[])[] =>
  Object.entries(model.vocabulary.roles).flatMap(([role, { ordered }]) =>
    ordered === undefined ? [nodes.filter((node) => node.role === role)] : [],
  );

/** Generators of the symmetry group: at most one transposition and one rotation per role. */
export const generatorsOf = (instance: Pick<Instance, "model" | "nodes">): readonly Permutation[] =>
  symmetryClasses(instance).flatMap((group) =>
    [...new Set([2, group.length])]
      .filter((size) => size >= 2 && size <= group.length)
      .map((size) =>
        instance.nodes.map((node) => {
          const at = group.indexOf(node);
          return at >= 0 && at < size ? group[(at + 1) % size]!.index : node.index;
        }),
      ),
  );

/** The order of the symmetry group: the product of the factorials of the class sizes. */
export const countPermutations = (groups: readonly (readonly unknown[])[]): number =>
  groups.reduce((product, { length }) => product * factorial(length), 1);

/**
 * Colours the nodes so that two have the same colour if and only if they are interchangeable. The
 * colour is the lowest node index in the node's symmetry class.
 */
export const colouringOf = (instance: Pick<Instance, "model" | "nodes">): readonly number[] => {
  const classes = symmetryClasses(instance);
  return instance.nodes.map(
    (node) => (classes.find((members) => members.includes(node))?.[0] ?? node).index,
  );
};

const keyOfCut = (kind: string, links: readonly number[]): string =>
  [kind, ...links.toSorted((a, b) => a - b)].join(" ");

/** Applies a node permutation to both ends of a link encoded as `from * nodes + to`. */
export const permutedLink = (link: number, permutation: Permutation): number => {
  const { length } = permutation;
  return permutation[Math.floor(link / length)]! * length + permutation[link % length]!;
};

const factorial = (n: number): number => (n < 2 ? 1 : n * factorial(n - 1));

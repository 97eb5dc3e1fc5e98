/** The symmetry group of a scenario: permutations of interchangeable nodes. */
import { UsageError } from "../base/errors.ts";
import type { Instance, Node } from "./instance.ts";

/** The largest symmetry group allowed. Beyond it, canonicalization costs more than it saves. */
export const MAX_PERMUTATIONS = 720;

/** A permutation of nodes: maps each node's index to the index of its image. */
export type Permutation = readonly number[];

type Permutable = Pick<
  Instance,
  "model" | "nodes" | "partitions" | "scenarioName" | "scenario" | "parameters"
>;

/**
 * All permutations of nodes within each role that is symmetric (not marked `ordered`); the identity
 * comes first.
 * @throws UsageError if the group is too large, is trivial with the scenario's own parameters, or
 * does not preserve the scenario's partitions.
 */
export const permutationsOf = (instance: Permutable): readonly Permutation[] => {
  const { nodes, partitions, scenarioName, scenario, parameters } = instance;
  const refuse = (why: string): never => {
    throw new UsageError(`scenario ${scenarioName}: symmetric: ${why}`);
  };
  const classes = symmetryClasses(instance);
  const count = countPermutations(classes);
  const isAsWritten = Object.entries(scenario.parameters).every(
    ([name, value]) => parameters[name] === value,
  );
  if (count === 1 && isAsWritten) refuse("no two nodes are interchangeable");
  if (count > MAX_PERMUTATIONS)
    refuse(`${count} node permutations are too many (at most ${MAX_PERMUTATIONS})`);
  const permutations = permutationsAmong(classes, nodes.length);
  const cuts = new Set(partitions.map(({ kind, links }) => textOfCut(kind, links)));
  const areNamed = permutations.some((permutation) =>
    partitions.some(({ kind, links }) => {
      const moved = links.map((link) => permutedLink(link, permutation));
      return !cuts.has(textOfCut(kind, moved));
    }),
  );
  return areNamed ? refuse("its partitions name their sides") : permutations;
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

/** All permutations of nodes within their symmetry classes; the identity comes first. */
const permutationsAmong = (
  groups: readonly (readonly Node[])[],
  nodes: number,
): readonly Permutation[] =>
  groups.reduce<readonly Permutation[]>(
    (known, group) => known.flatMap((one) => permutersOf(group).map((other) => other(one))),
    [[...Array(nodes).keys()]],
  );

const textOfCut = (kind: string, links: readonly number[]): string =>
  [kind, ...links.toSorted((a, b) => a - b)].join(" ");

/** Applies a node permutation to both ends of a link encoded as `from * nodes + to`. */
export const permutedLink = (link: number, permutation: Permutation): number => {
  const { length } = permutation;
  return permutation[Math.floor(link / length)]! * length + permutation[link % length]!;
};

/** For each set of nodes in a list, the index of its image under a permutation. */
export const imagesOfSets = (
  sets: readonly ReadonlySet<number>[],
  permutation: Permutation,
): readonly number[] =>
  sets.map((set) => {
    const moved = new Set([...set].map((node) => permutation[node]!));
    return sets.findIndex((other) => [...other].every((node) => moved.has(node)));
  });

/** The group's multiplication table: `[a][b]` is the index of permutation a followed by b. */
export const productsOf = (permutations: readonly Permutation[]): readonly Int32Array[] => {
  const numbers = new Map(permutations.map((permutation, at) => [permutation.join(), at]));
  return permutations.map((one) =>
    Int32Array.from(permutations, (other) => numbers.get(one.map((to) => other[to]!).join())!),
  );
};

const factorial = (n: number): number => (n < 2 ? 1 : n * factorial(n - 1));

/**
 * For each permutation of one class of interchangeable nodes, a function that merges it into a
 * permutation of all nodes.
 */
const permutersOf = (group: readonly Node[]): readonly ((one: Permutation) => Permutation)[] => {
  const places = group.map(({ index }) => index);
  return orders(places).map((order) => (one) => {
    const moved = [...one];
    places.forEach((place, at) => {
      moved[place] = order[at]!;
    });
    return moved;
  });
};

/** All permutations of a list, starting with the given order. */
export const orders = <T>(items: readonly T[]): readonly (readonly T[])[] =>
  items.length === 0
    ? [[]]
    : items.flatMap((first) =>
        orders(items.filter((item) => item !== first)).map((rest) => [first, ...rest]),
      );

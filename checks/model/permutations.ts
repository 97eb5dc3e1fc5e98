/** The ways in which the nodes of a scenario can be exchanged without a difference. */
import { UsageError } from "../base/errors.ts";
import type { Instance, Node } from "./instance.ts";

/** Above this number the bookkeeping costs more than fewer states save. */
export const MAX_PERMUTATIONS = 720;

/** For each node, the index of the node whose place it takes. */
export type Permutation = readonly number[];

type Exchangeable = Pick<
  Instance,
  "model" | "nodes" | "partitions" | "scenarioName" | "scenario" | "parameters"
>;

/**
 * All exchanges of nodes within the roles that are not `ordered`; the first changes nothing.
 * @throws UsageError if a scenario with its own parameters has none, if there are too many, or if
 * the scenario names nodes.
 */
export const permutationsOf = (instance: Exchangeable): readonly Permutation[] => {
  const { nodes, partitions, scenarioName, scenario, parameters } = instance;
  const refuse = (why: string): never => {
    throw new UsageError(`scenario ${scenarioName}: symmetric: ${why}`);
  };
  const alike = alikeIn(instance);
  const count = exchangesAmong(alike);
  const isAsWritten = Object.entries(scenario.parameters).every(
    ([name, value]) => parameters[name] === value,
  );
  if (count === 1 && isAsWritten) refuse("no two nodes are interchangeable");
  if (count > MAX_PERMUTATIONS)
    refuse(`${count} ways to exchange nodes are too many (at most ${MAX_PERMUTATIONS})`);
  const permutations = permutationsAmong(alike, nodes.length);
  const cuts = new Set(partitions.map(({ kind, links }) => textOfCut(kind, links)));
  const areNamed = permutations.some((permutation) =>
    partitions.some(({ kind, links }) => {
      const moved = links.map((link) => movedLink(link, permutation));
      return !cuts.has(textOfCut(kind, moved));
    }),
  );
  return areNamed ? refuse("its partitions name their sides") : permutations;
};

/** The nodes that can be exchanged for one another, a group for each role. */
export const alikeIn = ({
  model,
  nodes,
}: Pick<Instance, "model" | "nodes">): readonly (readonly Node[])[] =>
  Object.entries(model.vocabulary.roles).flatMap(([role, { ordered }]) =>
    ordered === undefined ? [nodes.filter((node) => node.role === role)] : [],
  );

/** At most two permutations for each role, whose products are all: a swap and a rotation. */
export const generatorsOf = (instance: Pick<Instance, "model" | "nodes">): readonly Permutation[] =>
  alikeIn(instance).flatMap((group) =>
    [...new Set([2, group.length])]
      .filter((size) => size >= 2 && size <= group.length)
      .map((size) =>
        instance.nodes.map((node) => {
          const at = group.indexOf(node);
          return at >= 0 && at < size ? group[(at + 1) % size]!.index : node.index;
        }),
      ),
  );

/** The number of ways to exchange members within their groups. */
export const exchangesAmong = (groups: readonly (readonly unknown[])[]): number =>
  groups.reduce((product, { length }) => product * factorial(length), 1);

/** All exchanges of nodes within their groups, the first of which changes nothing. */
const permutationsAmong = (
  groups: readonly (readonly Node[])[],
  nodes: number,
): readonly Permutation[] =>
  groups.reduce<readonly Permutation[]>(
    (known, group) => known.flatMap((one) => exchangesOf(group).map((other) => other(one))),
    [[...Array(nodes).keys()]],
  );

const textOfCut = (kind: string, links: readonly number[]): string =>
  [kind, ...links.toSorted((a, b) => a - b)].join(" ");

/** A link, given as `from * nodes + to`, between the nodes that take the places of its ends. */
export const movedLink = (link: number, permutation: Permutation): number => {
  const { length } = permutation;
  return permutation[Math.floor(link / length)]! * length + permutation[link % length]!;
};

/** For each set of nodes, the number of the one in which its members have moved. */
export const imagesOfSets = (
  sets: readonly ReadonlySet<number>[],
  permutation: Permutation,
): readonly number[] =>
  sets.map((set) => {
    const moved = new Set([...set].map((node) => permutation[node]!));
    return sets.findIndex((other) => [...other].every((node) => moved.has(node)));
  });

/** By two permutations, the number of the one that does the first and then the second. */
export const productsOf = (permutations: readonly Permutation[]): readonly Int32Array[] => {
  const numbers = new Map(permutations.map((permutation, at) => [permutation.join(), at]));
  return permutations.map((one) =>
    Int32Array.from(permutations, (other) => numbers.get(one.map((to) => other[to]!).join())!),
  );
};

const factorial = (n: number): number => (n < 2 ? 1 : n * factorial(n - 1));

/** Functions that apply each permutation of some nodes to one of all nodes. */
const exchangesOf = (group: readonly Node[]): readonly ((one: Permutation) => Permutation)[] => {
  const places = group.map(({ index }) => index);
  return orders(places).map((order) => (one) => {
    const moved = [...one];
    places.forEach((place, at) => {
      moved[place] = order[at]!;
    });
    return moved;
  });
};

/** All orders of a list, the given one first. */
export const orders = <T>(items: readonly T[]): readonly (readonly T[])[] =>
  items.length === 0
    ? [[]]
    : items.flatMap((first) =>
        orders(items.filter((item) => item !== first)).map((rest) => [first, ...rest]),
      );

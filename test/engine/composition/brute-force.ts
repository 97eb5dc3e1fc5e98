/**
 * A brute-force oracle for OM(m): enumerates every relay path and every message of a traitor, and
 * evaluates each assignment of orders to these messages. Shares no code with the implementation.
 */
export interface Tree {
  /** The number of nodes. Node 0 is the commander; the last of the others are the traitors. */
  readonly nodes: number;
  readonly traitors: number;
  readonly commanderLies: boolean;
  readonly relays: number;
  /** The index of the commander's order, and the number of distinct orders. */
  readonly order: number;
  readonly orders: number;
  /** The voting function; `said` holds the relayed orders, sorted. */
  readonly vote: (own: number, said: readonly number[]) => number;
}

export type Assignment = ReadonlyMap<string, number>;

export const slotOf = (path: readonly number[], to: number): string => `${path.join(">")}:${to}`;

const lieutenantsOf = ({ nodes }: Tree): readonly number[] =>
  Array.from({ length: nodes - 1 }, (_, at) => at + 1);

const traitorsBelow = ({ traitors, commanderLies }: Tree): number =>
  traitors - (commanderLies ? 1 : 0);

const isTraitor = (tree: Tree, node: number): boolean =>
  node === 0 ? tree.commanderLies : node >= tree.nodes - traitorsBelow(tree);

export const loyalOf = (tree: Tree): readonly number[] =>
  lieutenantsOf(tree).filter((node) => !isTraitor(tree, node));

const pathsOf = (tree: Tree, relays: number): readonly (readonly number[])[] => {
  const longer = (path: readonly number[]): readonly (readonly number[])[] =>
    path.length === relays
      ? [path]
      : [
          path,
          ...lieutenantsOf(tree)
            .filter((node) => !path.includes(node))
            .flatMap((node) => longer([...path, node])),
        ];
  return longer([]);
};

const speakerOf = (path: readonly number[]): number => path.at(-1) ?? 0;

/** Lists every message from a traitor to a loyal node, as a relay path and a receiver. */
export const slotsOf = (tree: Tree): readonly { path: readonly number[]; to: number }[] =>
  pathsOf(tree, tree.relays)
    .filter((path) => isTraitor(tree, speakerOf(path)))
    .flatMap((path) =>
      loyalOf(tree)
        .filter((to) => !path.includes(to))
        .map((to) => ({ path, to })),
    );

/** Returns the order that a node receives along a relay path. Traitors do not lie to traitors. */
const receivedAlong = (
  tree: Tree,
  said: Assignment,
  path: readonly number[],
  to: number,
): number => {
  const speaker = speakerOf(path);
  if (isTraitor(tree, speaker) && !isTraitor(tree, to)) return said.get(slotOf(path, to))!;
  return path.length === 0 ? tree.order : receivedAlong(tree, said, path.slice(0, -1), speaker);
};

const resolve = (tree: Tree, said: Assignment, path: readonly number[], node: number): number => {
  const own = receivedAlong(tree, said, path, node);
  if (path.length === tree.relays) return own;
  const others = lieutenantsOf(tree).filter((other) => other !== node && !path.includes(other));
  const heard = others.map((other) => resolve(tree, said, [...path, other], node));
  return tree.vote(
    own,
    heard.toSorted((a, b) => a - b),
  );
};

/** Returns the decisions of the loyal nodes, in node order. */
export const outcomeOf = (tree: Tree, said: Assignment): readonly number[] =>
  loyalOf(tree).map((node) => resolve(tree, said, [], node));

export const liesOf = (tree: Tree, said: Assignment): number =>
  slotsOf(tree).filter(({ path, to }) => {
    const before = path.slice(0, -1);
    const truth =
      path.length === 0 ? tree.order : receivedAlong(tree, said, before, speakerOf(path));
    return said.get(slotOf(path, to)) !== truth;
  }).length;

/** Returns the minimal number of lies for every reachable tuple of decisions. */
export const fewestLies = (tree: Tree): ReadonlyMap<string, number> => {
  const slots = slotsOf(tree).map(({ path, to }) => slotOf(path, to));
  const best = new Map<string, number>();
  for (let number = 0; number < tree.orders ** slots.length; number++) {
    const said = new Map(
      slots.map((slot, at) => [slot, Math.floor(number / tree.orders ** at) % tree.orders]),
    );
    const key = outcomeOf(tree, said).join();
    best.set(key, Math.min(best.get(key) ?? Infinity, liesOf(tree, said)));
  }
  return best;
};

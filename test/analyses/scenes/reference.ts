/**
 * Test oracle that enumerates the final states of Lamport's OM(1) without the engine: the traitors,
 * the order that each lieutenant receives, and the orders relayed to it.
 */
interface Counts {
  readonly scenes: number;
  readonly views: number;
  /**
   * The length of the shortest chain of runs from the order "attack" to "retreat" in which some
   * loyal node cannot distinguish each run from the next; null if there is none.
   */
  readonly chain: number | null;
}

type Order = "attack" | "retreat";
const ORDERS: readonly Order[] = ["attack", "retreat"];

interface Scene {
  readonly order: Order | null;
  readonly views: readonly string[];
}

/** Counts OM(1)'s distinct final states, and its nodes' local views. Node 0 is the commander. */
export const referenceCounts = (nodes: number, traitors: number): Counts => {
  const scenes = subsets(nodes, traitors).flatMap((liars) =>
    (liars.has(0) ? [null] : ORDERS).flatMap((order) => scenesOf(nodes, liars, order)),
  );
  const views = new Set(scenes.flatMap((scene) => scene.views));
  return { scenes: scenes.length, views: views.size, chain: chainIn(scenes) };
};

const subsets = (nodes: number, size: number): readonly ReadonlySet<number>[] =>
  Array.from({ length: 2 ** nodes }, (_, bits) =>
    Array.from({ length: nodes }, (_, node) => node).filter((node) => (bits >> node) & 1),
  )
    .filter((members) => members.length === size)
    .map((members) => new Set(members));

const scenesOf = (
  nodes: number,
  liars: ReadonlySet<number>,
  order: Order | null,
): readonly Scene[] => {
  const lieutenants = Array.from({ length: nodes - 1 }, (_, index) => index + 1);
  const loyal = lieutenants.filter((node) => !liars.has(node));
  // Each message from a traitor to a loyal lieutenant is an independent binary choice.
  const choices = loyal.flatMap((to) =>
    [0, ...lieutenants]
      .filter((from) => liars.has(from) && from !== to)
      .map((from) => `${from}>${to}`),
  );
  return Array.from({ length: 2 ** choices.length }, (_, bits) => {
    const said = new Map(choices.map((choice, at) => [choice, ORDERS[(bits >> at) & 1]!]));
    const received = (to: number): Order => order ?? said.get(`0>${to}`)!;
    const views = loyal.map((to) => {
      const relayed = lieutenants
        .filter((from) => from !== to)
        .map(
          (from) => `${from} says ${liars.has(from) ? said.get(`${from}>${to}`)! : received(from)}`,
        );
      return [`${to} is told ${received(to)}`, ...relayed].join(", ");
    });
    return { order, views };
  });
};

const chainIn = (scenes: readonly Scene[]): number | null => {
  let reached = scenes.filter(({ order }) => order === "attack");
  const passed = new Set(reached);
  for (let length = 1; reached.length > 0; length++) {
    if (reached.some(({ order }) => order === "retreat")) return length;
    const views = new Set(reached.flatMap((scene) => scene.views));
    reached = scenes.filter(
      (scene) => !passed.has(scene) && scene.views.some((view) => views.has(view)),
    );
    for (const scene of reached) passed.add(scene);
  }
  return null;
};

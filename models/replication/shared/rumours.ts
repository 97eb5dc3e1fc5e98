/**
 * Computes the outcome of rumour mongering exactly, as a Markov chain. Every contact between an
 * infective node and another node is equally likely, and nodes are symmetric, so a state is just
 * the number of nodes in each phase.
 */

/** The paper's variants of rumour mongering, which differ in when a node loses interest. */
export interface Rumour {
  readonly nodes: number;
  readonly k: number;
  readonly stops: "coin" | "counter";
  readonly notices: "feedback" | "blind";
}

interface Population {
  readonly susceptible: number;
  /** The number of infective nodes, indexed by the value of their contact counter. */
  readonly infective: readonly number[];
}

/**
 * Increments one infective node's contact counter; at the limit, the node stops being infective.
 */
const countContact = (infective: readonly number[], counted: number): readonly number[] =>
  infective.map((count, at) => count - Number(at === counted) + Number(at === counted + 1));

const infect = (
  { susceptible }: Population,
  [first, ...others]: readonly number[],
): Population => ({
  susceptible: susceptible - 1,
  infective: [first! + 1, ...others],
});

const total = (numbers: readonly number[]): number => numbers.reduce((sum, one) => sum + one, 0);

/** The successor states of the Markov chain with their weights, without self-loops. */
const nextOf = (crowd: Population, { nodes, k, stops, notices }: Rumour) => {
  const { susceptible, infective } = crowd;
  const countChance = stops === "coin" ? 1 / k : 1;
  const countChanceWithNews = notices === "blind" ? countChance : 0;
  return infective.flatMap((count, counted) => {
    const afterContact = countContact(infective, counted);
    const [withNews, without] = [count * susceptible, count * (nodes - 1 - susceptible)];
    return [
      { weight: withNews * countChanceWithNews, crowd: infect(crowd, afterContact) },
      { weight: withNews * (1 - countChanceWithNews), crowd: infect(crowd, infective) },
      { weight: without * countChance, crowd: { susceptible, infective: afterContact } },
    ].filter(({ weight }) => weight > 0);
  });
};

/**
 * Returns the expected value of `valueOf` at the end of a rumour that starts at a single node.
 * @param valueOf maps the number of nodes that missed the rumour to the quantity to average.
 */
export const expected = (rumour: Rumour, valueOf: (missed: number) => number): number => {
  const known = new Map<string, number>();
  const valueFrom = (crowd: Population): number => {
    if (total(crowd.infective) === 0) return valueOf(crowd.susceptible);
    const key = `${crowd.susceptible} ${crowd.infective.join(" ")}`;
    if (!known.has(key)) {
      const next = nextOf(crowd, rumour);
      const values = next.map(({ weight, crowd: after }) => weight * valueFrom(after));
      known.set(key, total(values) / total(next.map(({ weight }) => weight)));
    }
    return known.get(key)!;
  };
  const levels = rumour.stops === "coin" ? 1 : rumour.k;
  return valueFrom({
    susceptible: rumour.nodes - 1,
    infective: Array.from({ length: levels }, (_, at) => (at === 0 ? 1 : 0)),
  });
};

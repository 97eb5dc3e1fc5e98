/** The reachable states of a transition system over plain values, with a limit on work. */

/** Thrown when an exploration has used up its work. */
export class TooMuchWork extends Error {}

/** The number of transitions that an exploration may still take. */
export interface Work {
  left: number;
}

export interface Step<State> {
  readonly state: State;
  /** Whether a traitor has sent something in this step. */
  readonly needsTraitor: boolean;
}

export interface Graph<State> {
  /** The first `initial` of these are the initial states. */
  readonly states: readonly State[];
  readonly initial: number;
  readonly edges: readonly { from: number; to: number; needsTraitor: boolean }[];
}

/** A text that is equal for equal values, whatever the order of their fields or members. */
export const keyOf = (value: unknown): string => {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(keyOf).join()}]`;
  if (value instanceof Set || value instanceof Map)
    return `<${[...value].map(keyOf).toSorted().join()}>`;
  const fields = Object.entries(value).map(([name, field]) => `${name}:${keyOf(field)}`);
  return `{${fields.toSorted().join()}}`;
};

export const closure = <State>(
  starts: readonly State[],
  stepsOf: (state: State) => readonly Step<State>[],
  work: Work,
): Graph<State> => {
  const states: State[] = [];
  const numbers = new Map<string, number>();
  const numberOf = (state: State): number => {
    if (--work.left < 0) throw new TooMuchWork();
    const key = keyOf(state);
    if (!numbers.has(key)) numbers.set(key, states.push(state) - 1);
    return numbers.get(key)!;
  };

  for (const start of starts) numberOf(start);
  const initial = states.length;

  const edges = [];
  for (let from = 0; from < states.length; from++)
    for (const { state, needsTraitor } of stepsOf(states[from]!))
      edges.push({ from, to: numberOf(state), needsTraitor });
  return { states, initial, edges };
};

/** Every way to take one item from each list, with the first list varying most slowly. */
export const product = <T>(lists: readonly (readonly T[])[]): T[][] =>
  lists.reduce<T[][]>(
    (rows, list) => rows.flatMap((row) => list.map((item) => [...row, item])),
    [[]],
  );

export const subsets = <T>(items: readonly T[]): T[][] =>
  product(items.map((item) => [[], [item]])).map((parts) => parts.flat());

/**
 * Projects the local graphs of a role's nodes onto some fields, which gives a state diagram. Each
 * transition of the diagram occurs in some run. A path through the diagram need not, since the
 * other fields may rule it out.
 */
import { cached } from "../../base/collections.ts";
import type { StateDiagram } from "../../results/state-diagram.ts";
import { NO_VALUE, type DrawableField } from "./fields.ts";
import type { LocalGraphs } from "./local-graphs.ts";

/** A larger diagram would be unreadable, and slow to lay out. */
export const MAX_DRAWN_STATES = 24;

/** A state of a diagram: the JSON text of its fields' values. */
type StateKey = string;

interface Edge {
  readonly from: StateKey;
  readonly to: StateKey;
  readonly event: string;
  readonly sends: Map<string, readonly string[]>;
}

type Projection = Pick<StateDiagram, "states" | "omitted" | "transitions">;

/** @param fields at least one field. All must belong to the same collection, or to none. */
export const projectOnto = (
  graphs: LocalGraphs,
  role: string,
  fields: readonly DrawableField[],
): Projection => {
  const { instance, steps } = graphs.tables;
  const followsEntries = fields[0]!.collection !== null;
  const absent = JSON.stringify(fields.map(() => NO_VALUE));
  const initial = new Set<StateKey>();
  const edges = new Map<string, Edge>();

  for (const { index } of instance.nodes.filter((node) => node.role === role)) {
    const graph = graphs.ofNodes[index]!;
    const statesIn = cached((local: number) => statesByEntry(steps.state(index, local), fields));
    const entries = new Set([...graph.initial].flatMap((local) => [...statesIn(local).keys()]));

    for (const { before, after, event, sends, isRule } of graph.transitions.values())
      for (const entry of new Set([...statesIn(before).keys(), ...statesIn(after).keys()])) {
        entries.add(entry);
        const from = statesIn(before).get(entry) ?? absent;
        const to = statesIn(after).get(entry) ?? absent;
        // A step that leaves an entry as it is may have been about another entry.
        const hasEffect = isRule && !followsEntries && (before !== after || sends.length > 0);
        if (from === to && !hasEffect) continue;

        const newEdge = (): Edge => ({ from, to, event, sends: new Map() });
        const edge = edges.getOrInsertComputed(`${event} ${from} ${to}`, newEdge);
        edge.sends.set(sends.join(), sends);
      }

    for (const local of graph.initial)
      for (const entry of entries) initial.add(statesIn(local).get(entry) ?? absent);
  }

  const sortedEdges = [...edges.keys()].toSorted().map((key) => edges.get(key)!);
  return numberStates(initial, sortedEdges);
};

const statesByEntry = (
  state: object,
  fields: readonly DrawableField[],
): ReadonlyMap<string, StateKey> => {
  const values = fields.map(({ read }) => read(state));
  const keyOf = (entry: string) => JSON.stringify(values.map((byEntry) => byEntry.get(entry)));
  return new Map([...values[0]!.keys()].map((entry) => [entry, keyOf(entry)]));
};

/** Numbers the states in breadth-first order, and keeps the first `MAX_DRAWN_STATES`. */
const numberStates = (initial: ReadonlySet<StateKey>, edges: readonly Edge[]): Projection => {
  const outgoing = Map.groupBy(edges, ({ from }) => from);
  const reached = new Set(initial);
  for (const state of reached) for (const { to } of outgoing.get(state) ?? []) reached.add(to);

  const drawn = [...reached].slice(0, MAX_DRAWN_STATES);
  const states = drawn.map((key) => ({
    values: JSON.parse(key) as readonly string[],
    isInitial: initial.has(key),
  }));
  const transitions = drawn.flatMap((state, from) =>
    (outgoing.get(state) ?? [])
      .filter(({ to }) => drawn.includes(to))
      .map(({ to, event, sends }) => ({
        from,
        to: drawn.indexOf(to),
        event,
        sends: [...sends.keys()].toSorted().map((key) => sends.get(key)!),
      })),
  );
  return { states, omitted: reached.size - drawn.length, transitions };
};

/** Counts the states of the diagram over some fields, but stops at `limit`. */
export const countStatesOver = (
  graphs: LocalGraphs,
  role: string,
  fields: readonly DrawableField[],
  limit: number,
): number => {
  const { instance, steps } = graphs.tables;
  const states = new Set<StateKey>();

  for (const { index } of instance.nodes.filter((node) => node.role === role))
    for (const local of graphs.ofNodes[index]!.reached) {
      for (const key of statesByEntry(steps.state(index, local), fields).values()) states.add(key);
      if (states.size >= limit) return limit;
    }
  return states.size;
};

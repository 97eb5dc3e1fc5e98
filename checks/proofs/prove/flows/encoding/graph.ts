/**
 * Reduces the automaton to a small graph for the solver. An edge keeps only a step's guard and the
 * counters that it raises, and locations with the same future become one vertex (bisimulation).
 * Every path of a node through the automaton remains a path through the graph.
 */
import { reachableFrom } from "../../../../base/collections.ts";
import { FALSE, type Formula } from "../../../solver/formula.ts";
import type { FlowLocation } from "../automaton.ts";

export interface FlowEdge {
  /** Null for an edge by which nodes start. A vertex is represented by one of its locations. */
  readonly from: FlowLocation | null;
  readonly to: FlowLocation;
  /** A bit for each sum of flows that includes this edge. */
  readonly label: bigint;
  /** A node can take the edge only if all conditions of one of these lists hold. */
  readonly guards: readonly (readonly Formula[])[];
}

interface Arrow {
  readonly from: object | null;
  readonly to: object;
}

/**
 * Returns a function from a step to a bit mask of its groups. A bit is set if the step may be, or
 * surely is, the first of that group that its node takes. A node that sends a message again is thus
 * not counted as a second sender.
 */
export const firstStepsOf = <Step extends Arrow>(
  steps: readonly Step[],
  groups: readonly (readonly Step[])[],
  certainty: "maybe" | "surely",
): ((step: Step) => bigint) => {
  const { masks, taken } = groupsBefore(steps, groups, certainty === "maybe" ? "every" : "some");
  return (step) => (masks.get(step) ?? 0n) & ~taken.get(step.from)!;
};

/**
 * Returns a set of edges such that every node that takes an edge of `counted` also takes an edge of
 * the set; null if no path has two counted edges. The flow through the set bounds the number of such
 * nodes, where the flow through `counted` would count a node twice if it resends a vote.
 */
export const entrancesOf = <Vertex, Edge extends { readonly from: Vertex; readonly to: Vertex }>(
  edges: readonly Edge[],
): ((counted: readonly Edge[]) => readonly Edge[] | null) => {
  const outgoing = Map.groupBy(edges, ({ from }) => from);
  const incoming = Map.groupBy(edges, ({ to }) => to);
  return (counted) => {
    const after = reachableFrom<Vertex>(
      counted.map(({ to }) => to),
      (vertex) => (outgoing.get(vertex) ?? []).map(({ to }) => to),
    );
    const again = counted.filter(({ from }) => after.has(from));
    if (again.length === 0) return null;

    // A node takes its first counted edge either from outside this region, or after entering it.
    const region = reachableFrom<Vertex>(
      again.map(({ from }) => from),
      (vertex) =>
        (incoming.get(vertex) ?? []).flatMap(({ from }) => (after.has(from) ? [from] : [])),
    );
    const isCounted = new Set(counted);
    return edges.filter(
      (edge) => !region.has(edge.from) && (region.has(edge.to) || isCounted.has(edge)),
    );
  };
};

/**
 * A data-flow analysis with a bit for each group of steps. `masks` has the groups of each step, and
 * `taken` those of which a node in a location has taken a step: on every path, or on some path.
 */
export const groupsBefore = <Step extends Arrow>(
  steps: readonly Step[],
  groups: readonly (readonly Step[])[],
  paths: "every" | "some",
) => {
  const masks = new Map<Step, bigint>();
  for (const [at, group] of groups.entries())
    for (const step of group) masks.set(step, (masks.get(step) ?? 0n) | (1n << BigInt(at)));

  const taken = new Map<object | null, bigint>([[null, 0n]]);
  for (let hasChanged = true; hasChanged;) {
    hasChanged = false;
    for (const step of steps) {
      if (!taken.has(step.from)) continue;
      const after = taken.get(step.from)! | (masks.get(step) ?? 0n);
      const known = taken.get(step.to) ?? after;
      const merged = paths === "every" ? known & after : known | after;
      hasChanged ||= merged !== taken.get(step.to);
      taken.set(step.to, merged);
    }
  }
  return { masks, taken };
};

/**
 * Merges bisimilar locations, and returns the edges between the remaining ones.
 * @param colourOf distinguishes the locations that must stay apart.
 */
export const minimiseGraph = (
  all: readonly FlowEdge[],
  colourOf: (location: FlowLocation) => string,
): readonly FlowEdge[] => {
  const ids = new Map<Formula, number>();
  const textOf = ({ to, label, guards }: FlowEdge): string => {
    const texts = guards.map((guard) =>
      guard
        .map((condition) => ids.getOrInsertComputed(condition, () => ids.size))
        .toSorted((a, b) => a - b)
        .join(),
    );
    return `${to.index} ${label} ${texts.toSorted().join("|")}`;
  };

  // Each pass merges the locations that have equal edges, which can make their predecessors equal.
  for (let edges = mergeParallel(reachableEdges(all)); ;) {
    const outgoing = Map.groupBy(edges, ({ from }) => from);
    const vertices = new Set(edges.map(({ to }) => to));
    const classes = Map.groupBy(vertices, (vertex) =>
      [colourOf(vertex), ...(outgoing.get(vertex) ?? []).map(textOf).toSorted()].join("\n"),
    );
    if (classes.size === vertices.size) return edges;

    const first = new Map(
      [...classes.values()].flatMap((members) => members.map((member) => [member, members[0]!])),
    );
    edges = mergeParallel(
      edges.map((edge) => ({
        ...edge,
        from: edge.from && first.get(edge.from)!,
        to: first.get(edge.to)!,
      })),
    );
  }
};

const reachableEdges = (edges: readonly FlowEdge[]): readonly FlowEdge[] => {
  const possible = edges.filter(({ guards }) => guards.some((guard) => !guard.includes(FALSE)));
  const outgoing = Map.groupBy(possible, ({ from }) => from);
  const reached = reachableFrom<FlowLocation | null>([null], (vertex) =>
    (outgoing.get(vertex) ?? []).map(({ to }) => to),
  );
  return possible.filter(({ from }) => reached.has(from));
};

/** Joins the edges that differ only in their guards, and drops loops without an effect. */
const mergeParallel = (edges: readonly FlowEdge[]): readonly FlowEdge[] => {
  const effective = edges.filter(({ from, to, label }) => from !== to || label !== 0n);
  const parallel = Map.groupBy(
    effective,
    ({ from, to, label }) => `${from?.index} ${to.index} ${label}`,
  );
  return [...parallel.values()].map((group) => ({
    ...group[0]!,
    guards: weakestOf(group.flatMap(({ guards }) => guards)),
  }));
};

/** Removes each list of conditions that contains another. */
const weakestOf = (guards: FlowEdge["guards"]): FlowEdge["guards"] => {
  const kept: (readonly Formula[])[] = [];
  for (const guard of guards.toSorted((one, other) => one.length - other.length))
    if (!kept.some((weaker) => weaker.every((condition) => guard.includes(condition))))
      kept.push(guard);
  return kept;
};

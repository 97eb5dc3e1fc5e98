/**
 * Finds the minimal counterexample among the shortest ones: by number of faults, then of nodes, of
 * distinct values, and of context switches between nodes; ties follow the order of actions.
 *
 * The first path that BFS finds often interleaves nodes needlessly, or has a crash where a slow
 * message would do. So a backward pass builds the DAG of all shortest paths (`shortest-graph.ts`),
 * which under symmetry is expanded to concrete states (`unfold-orbits.ts`). A forward pass then
 * selects the cheapest paths in it (`partial-paths.ts`).
 */
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { PropertyChecker } from "../evaluation/property-checker.ts";
import type { IsOver } from "../search/budget.ts";
import type { Search } from "../search/search.ts";
import { type Path, pathFrom } from "../states/path.ts";
import { realSteps } from "../states/real-steps.ts";
import { settlingPaths, type PartialPath } from "./partial-paths.ts";
import { MAX_COMPARED, shortestGraph } from "./shortest-graph.ts";
import { unfoldOrbits } from "./unfold-orbits.ts";

/**
 * Yields the paths that violate the property (or reach a `sometimes` goal), simplest first. Paths
 * are ranked by their numbers of steps, then faults, nodes involved, distinct values, and switches
 * from one acting node to another. A path is skipped if it only reorders an earlier path and ends
 * in the same state.
 *
 * Yields nothing if the search has over `MAX_COMPARED` transitions, or if it used symmetry
 * reduction and started from the end of a given trace.
 * @param depth the last BFS level to consider.
 * @throws Interrupted if `isOver` returns true.
 */
export async function* minimalPaths(
  search: Search,
  property: CheckedProperty,
  depth: number,
  isOver: IsOver,
): AsyncGenerator<Path> {
  const isSymmetric = search.tables.symmetry !== null;
  if (search.generated > MAX_COMPARED || (isSymmetric && search.continuesTrace)) return;

  const checker = new PropertyChecker(search.tables, property);
  const levels = await shortestGraph(search, checker, depth, isOver);
  const { starts } = search.found;
  const graph = isSymmetric
    ? await unfoldOrbits(search, checker, levels, isOver)
    : { levels, starts };
  if (graph === null) return;

  const yielded = new Set<string>();
  for await (const paths of settlingPaths(search.tables, graph.levels, isOver))
    for (const partial of paths) {
      // Among reorderings of the same actions, keep the first: it has the fewest context switches.
      const key = `${partial.row} ${partial.actions.number}`;
      if (yielded.has(key)) continue;
      yielded.add(key);
      const { initial, edges } = unwind(partial);
      const start = graph.starts.at(initial)!;
      // Unfolding has already followed the real runs.
      const steps = isSymmetric ? edges : realSteps(search.tables, start.columns, edges);
      yield pathFrom(start, initial, steps);
    }
}

/** Returns the edges of a path in order, and the index of its initial state. */
const unwind = (last: PartialPath) => {
  const edges = [];
  let prefix = last;
  for (; prefix.from !== null; prefix = prefix.from)
    if (prefix.edge !== null) edges.unshift(prefix.edge);
  return { initial: prefix.row, edges };
};
